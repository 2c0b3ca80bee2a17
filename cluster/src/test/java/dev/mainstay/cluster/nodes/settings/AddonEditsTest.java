package dev.mainstay.cluster.nodes.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AddonEditsTest {
  private static final String GENERATED =
      """
      kind: Deployment
      metadata: {name: coredns}
      spec:
        replicas: 2
        containers:
        - {name: coredns, limits: {memory: 170Mi}, stdin: false}
      ---
      kind: ConfigMap
      metadata: {name: kube-proxy}
      data:
        config.conf: "{mode: iptables, ipvs: {strictARP: false}}"
      """;

  private static Map<String, List<String>> edits(String object, Map<String, Object> settings) {
    Base64.Encoder base64 = Base64.getEncoder();
    return AddonEdits.find(
        "live %s\ngenerated %s\nsame-kubeadm -\n"
            .formatted(
                base64.encodeToString(
                    ("{\"items\": [" + object + "]}").getBytes(StandardCharsets.UTF_8)),
                base64.encodeToString(GENERATED.getBytes(StandardCharsets.UTF_8))),
        settings);
  }

  private static Map<String, List<String>> coredns(
      String manager, String fields, String containers) {
    return edits(
        """
        {"kind": "Deployment", "spec": {"replicas": 5, "containers": [%s]}, "metadata": {"name": "coredns",
         "managedFields": [{"manager": "%s", "fieldsV1": {"f:spec": {"f:replicas": {}, "f:containers": {%s}}}}]}}
        """
            .formatted(containers, manager, fields),
        Map.of());
  }

  private static final String MEMORY =
      "\"k:{\\\"name\\\":\\\"coredns\\\"}\": {\"f:limits\": {\"f:memory\": {}}}";
  private static final String CONTAINER =
      "{\"name\": \"coredns\", \"limits\": {\"memory\": \"170Mi\"}}";

  @Test
  void showsAChangedFieldButNotTheReplicasWhichKubeadmKeeps() {
    assertThat(coredns("kubectl-set", MEMORY, CONTAINER.replace("170", "512")))
        .isEqualTo(
            Map.of("Deployment coredns", List.of("spec.containers[coredns].limits.memory: 512Mi")));
  }

  @Test
  void anEditThatWasUndoneAndKubeadmsOwnFieldsAreNotEdits() {
    assertThat(coredns("kubectl-set", MEMORY, CONTAINER)).isEmpty();
    assertThat(coredns("kubeadm", MEMORY, CONTAINER.replace("170", "512"))).isEmpty();
  }

  @Test
  void showsAddedListItemsAndRemovedFields() {
    assertThat(
            coredns(
                "helm",
                "\"k:{\\\"name\\\":\\\"extra\\\"}\": {\".\": {}, \"f:name\": {}}",
                "{\"name\": \"coredns\"}, {\"name\": \"extra\"}"))
        .isEqualTo(
            Map.of(
                "Deployment coredns",
                List.of(
                    "spec.containers[extra]: {\"name\":\"extra\"}",
                    "spec.containers[coredns].limits was removed")));
  }

  @Test
  void showsSettingsOfKubeProxyUnlessTheClusterFileRepeatsThem() {
    String configMap =
        """
        {"kind": "ConfigMap", "data": {"config.conf": "{mode: iptables, ipvs: {strictARP: true}}"}, "metadata": {"name": "kube-proxy",
         "managedFields": [{"manager": "kubectl-edit", "fieldsV1": {"f:data": {"f:config.conf": {}}}}]}}
        """;
    assertThat(edits(configMap, Map.of("mode", "nftables")))
        .isEqualTo(Map.of("ConfigMap kube-proxy", List.of("ipvs.strictARP: true")));
    assertThat(edits(configMap, Map.of("ipvs", Map.of("strictARP", true)))).isEmpty();
  }
}
