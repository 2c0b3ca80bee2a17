package dev.mainstay.cluster.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ManifestsTest {
  @Test
  void readsFilesAsPeopleSaveThem() {
    String text =
        """
        # only a comment
        --- # a separator with a comment
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        ---
        ---
        apiVersion: v1
        kind: List
        items:
          - {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: other}}
        ---
        {
        \t"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "two"}, "stringData": {"a": "b"}
        }
        """
            .replace("\n", "\r\n");
    List<KubeObject> objects = Manifests.parse(text, "shop");
    assertThat(objects)
        .extracting(KubeObject::id)
        .containsExactly(
            new ObjectId("apps", "Deployment", "shop", "web"),
            new ObjectId("", "ConfigMap", "other", "one"),
            new ObjectId("", "Secret", "shop", "two"));
    assertThat(objects.getLast().tree().path("data").toString()).isEqualTo("{\"a\":\"Yg==\"}");
  }

  @Test
  void namesTheLineOfAMistakeWithoutQuotingIt() {
    String first = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\n---\n";
    assertThatThrownBy(() -> Manifests.parse(first + "kind: Secret\ndata:\n  a: b: hunter2\n", ""))
        .hasMessageStartingWith("line 7: invalid YAML")
        .hasMessageNotContaining("hunter2");
    assertThatThrownBy(() -> Manifests.parse(first + "apiVersion: v1\nkind: Secret\n", ""))
        .hasMessage("line 4: the Secret has no metadata.name");
    assertThatThrownBy(() -> Manifests.parse("just text", ""))
        .hasMessage("line 1: the document has no apiVersion");
    assertThatThrownBy(() -> Manifests.parse("a: &a [*a]", ""))
        .isInstanceOf(Manifests.Invalid.class);
  }

  @Test
  void joiningAndParsingAgainChangesNoObject() {
    List<String> values =
        List.of(
            "plain",
            "\"quoted\"",
            "|\n    ---\n    text",
            "|+\n    kept\n",
            "'{{ braces }}'",
            ">-\n    folded\n    line");
    Random random = new Random(39);
    for (int round = 0; round < 200; round++) {
      StringBuilder text = new StringBuilder(random.nextBoolean() ? "---\n" : "");
      int count = 1 + random.nextInt(4);
      for (int i = 0; i < count; i++) {
        text.append(i == 0 ? "" : "---\n")
            .append("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c")
            .append(i)
            .append("}\ndata:\n  key: ")
            .append(values.get(random.nextInt(values.size())))
            .append('\n');
      }
      List<KubeObject> objects = Manifests.parse(text.toString(), "default");
      assertThat(objects).as("seed 39: %s", text).hasSize(count);
      assertThat(Manifests.parse(Manifests.join(objects), "default"))
          .as("seed 39: %s", text)
          .isEqualTo(objects);
    }
  }
}
