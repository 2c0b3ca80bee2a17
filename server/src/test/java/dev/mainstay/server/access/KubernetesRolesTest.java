package dev.mainstay.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.clusters.FileSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KubernetesRolesTest {
  private static final KubernetesRoles NONE =
      new KubernetesRoles(Optional.empty(), Optional.empty());

  @ParameterizedTest
  @ValueSource(strings = {"", "addons:\n  ingress: {} # ours\n", "addons: {ingress: {}}\n"})
  void setsChangesAndRemovesRolesWithoutTouchingTheRest(String addons) {
    FileSet original =
        FileSet.EMPTY.withClusterFile("name: demo\n" + addons + "masters: {m1: 192.0.2.1}\n");
    FileSet files = original;
    for (KubernetesRoles roles :
        List.of(
            new KubernetesRoles(Optional.of("view"), Optional.of("edit")),
            new KubernetesRoles(Optional.empty(), Optional.of("team:deploy")),
            NONE)) {
      files = roles.writeTo(files).orElseThrow();
      assertThat(KubernetesRoles.in(files)).isEqualTo(roles);
    }
    assertThat(files).isEqualTo(original);
  }

  @Test
  void bindingsThatNoAddonInstallsAreNoRoles() {
    String text = "name: demo\n";
    FileSet files =
        new KubernetesRoles(Optional.of("view"), Optional.empty())
            .writeTo(FileSet.EMPTY.withClusterFile(text))
            .orElseThrow();
    assertThat(KubernetesRoles.in(files.withClusterFile(text))).isEqualTo(NONE);
  }
}
