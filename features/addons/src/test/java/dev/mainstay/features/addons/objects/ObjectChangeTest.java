package dev.mainstay.features.addons.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.ObjectId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ObjectChangeTest {
  private static List<ObjectChange> create(String kind, String name) {
    return List.of(
        new ObjectChange(ObjectChange.Effect.CREATE, new ObjectId("", kind, "", name), ""));
  }

  @Test
  void onlyATemplateMayRenameANewObject() {
    List<ObjectChange> planned = create("ConfigMap", "one");
    List<ObjectChange> actual = create("ConfigMap", "two");
    assertThat(ObjectChange.unplanned(actual, planned, true)).isEmpty();
    assertThat(ObjectChange.unplanned(actual, planned, false)).isEqualTo(actual);
  }

  @Test
  void aPrerequisiteKeepsItsPlannedName() {
    assertThat(ObjectChange.unplanned(create("Namespace", "two"), create("Namespace", "one"), true))
        .hasSize(1);
  }
}
