package dev.mainstay.cluster.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ApiServerVolumesTest {
  private static ClusterFile.Decoded file(String volumes) {
    Path path = Path.of("cluster.yaml");
    return ClusterFile.decode(
        "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.1}\napiServerVolumes: " + volumes,
        path,
        path);
  }

  private static Optional<String> amended(String manifest, String volumes) {
    return StaticPod.apiserver(
        manifest,
        new Address("192.0.2.1"),
        ApiServerSettings.of(file(volumes).spec().orElseThrow(), Set.of()));
  }

  @Test
  void aVolumeIsMountedOnlyWhileTheFileListsIt() {
    String volumes = "[{hostPath: /run/kms, mountPath: /kms}]";
    String mounted =
        amended(
                "spec: {volumes: [{name: own}], containers: [{command: [kube-apiserver]}]}",
                volumes)
            .orElseThrow();

    assertThat(mounted).contains("path: /run/kms", "mountPath: /kms");
    assertThat(amended(mounted, volumes)).isEmpty();
    assertThat(amended(mounted, "[]").orElseThrow()).contains("name: own").doesNotContain("kms");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{mountPath: /a}]",
        "[{hostPath: a}]",
        "[{hostPath: /a}, {hostPath: /a}]",
        "[{hostPath: /etc/ssl/certs}]"
      })
  void anInvalidVolumeIsReportedAtItsLine(String volumes) {
    assertThat(file(volumes).problems())
        .filteredOn(Problem::isError)
        .singleElement()
        .matches(problem -> problem.where().startsWith("cluster.yaml:4:"));
  }
}
