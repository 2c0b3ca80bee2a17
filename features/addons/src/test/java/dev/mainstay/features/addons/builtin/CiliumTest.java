package dev.mainstay.features.addons.builtin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.file.PodEncryptionKey;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class CiliumTest {
  private static ClusterSpec spec(String keys) {
    return ClusterFile.decode(
            "name: a\nkubernetes: 1.36.8\nmasters: {m1: 192.0.2.1}\nnetwork: {plugin: cilium}\n"
                + keys,
            Path.of("/cluster.yaml"),
            Path.of("/"))
        .spec()
        .orElseThrow();
  }

  private static JsonNode values(String keys) {
    return JsonMapper.shared().readTree(Cilium.values(spec(keys)));
  }

  @Test
  void encryptsOnlyIfTheClusterDoes() {
    assertThat(values("").has("encryption")).isFalse();
    assertThat(Cilium.values(PodEncryptionKey.asNewCluster(spec(""))))
        .contains("\"encryption\":{\"enabled\":true,\"type\":\"wireguard\"}");
  }

  @Test
  void anExposedIngressGetsHostPorts() {
    assertThat(values("addons: {ingress: {expose: nodes}}").at("/cni/chainingMode").asString())
        .isEqualTo("portmap");
    assertThat(values("addons: {ingress: {}}").has("cni")).isFalse();
  }

  private static String relayToleration(String keys) {
    return values(keys).at("/hubble/relay/tolerations/0/key").asString("");
  }

  @Test
  void hubbleRelayDoesNotWaitForTheCloudController() {
    assertThat(relayToleration("cloudProvider: external")).isEqualTo(CloudNodes.TAINT);
    assertThat(relayToleration("")).isEmpty();
  }
}
