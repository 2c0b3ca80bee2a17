package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.ObjectMapper;

/**
 * The CloudNativePG operator, and its Cluster {@code pg} in the namespace {@code default}. Each of
 * the three instances needs its own worker, and has the claims {@code pg-N} and {@code pg-N-wal}.
 */
final class CloudNativePg {
  private static final String VERSION = "1.31.0";
  private static final CachedImage OPERATOR =
      new CachedImage(
          "example.test/cloudnative-pg:" + VERSION,
          Postgres.IMAGE_SCRIPTS.resolve("operator-image.sh"));

  private static final String ON_MASTERS =
      """
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
      """;

  private final Cluster cluster;

  CloudNativePg(Cluster cluster) {
    this.cluster = cluster;
  }

  /** The entry under {@code addons} for the operator, which runs on a master. */
  String operatorAddon() throws IOException {
    Path archive = OPERATOR.archive();
    String text = Files.readString(Path.of(archive + ".yaml"));
    text = replace(text, "ghcr.io/cloudnative-pg/cloudnative-pg:" + VERSION, OPERATOR.name());
    text = replace(text, "imagePullPolicy: Always", "imagePullPolicy: IfNotPresent");
    // With a tenth of a core, the operator is slow to start and to react.
    text = replace(text, "limits:\n            cpu: 100m\n", "limits:\n");
    String account = "      serviceAccountName: cnpg-manager\n";
    text = replace(text, account, account + ON_MASTERS.indent(6));
    return "cnpg: {manifests: %s, namespace: cnpg-system, images: [%s]}"
        .formatted(write("cnpg.yaml", text), archive);
  }

  /**
   * The entry under {@code addons} for the Cluster. List it after {@code local-storage} and the
   * operator. An apply does not wait for the instances, so call {@link #awaitReadyInstances}.
   *
   * @param annotations the operator copies them to the claims, the pods and its other objects
   */
  String clusterAddon(Map<String, String> annotations) throws IOException {
    String json = new ObjectMapper().writeValueAsString(new TreeMap<>(annotations));
    String text =
        """
        apiVersion: postgresql.cnpg.io/v1
        kind: Cluster
        metadata: {name: pg}
        spec:
          instances: 3
          imageName: %s
          inheritedMetadata: {annotations: %s}
          affinity: {podAntiAffinityType: required, topologyKey: kubernetes.io/hostname}
          bootstrap: {initdb: {dataChecksums: true}}
          # By default, a shutdown waits three minutes for the writer to disconnect.
          smartShutdownTimeout: 1
          postgresql:
            synchronous: {method: any, number: 1}
            pg_hba: [host all postgres all trust]
          storage: {storageClass: local-path, size: 1Gi}
          walStorage: {storageClass: local-path, size: 1Gi}
        """
            .formatted(Postgres.IMAGE.name(), json);
    return "pg: {manifests: %s, images: [%s]}"
        .formatted(write("pg.yaml", text), Postgres.IMAGE.archive());
  }

  /** The current primary. Its writer connects to the Service {@code pg-rw}. */
  Postgres primary() {
    return new Postgres(cluster, "pg-rw", this::primaryPod);
  }

  String primaryPod() {
    return status("currentPrimary");
  }

  /** The name of the primary's Node. */
  String primaryNode() {
    return primary().node();
  }

  /** An instance on a dead node counts until Kubernetes marks its pod as not ready. */
  int readyInstances() {
    String ready = status("readyInstances");
    return ready.isEmpty() ? 0 : Integer.parseInt(ready);
  }

  void awaitReadyInstances(int count) {
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> assertThat(readyInstances()).as("ready instances").isEqualTo(count));
  }

  private String status(String field) {
    return cluster.kubectl(
        "get clusters.postgresql.cnpg.io pg -o jsonpath='{.status." + field + "}'");
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(cluster.playground.clusterFile().resolveSibling(name), text);
  }

  private static String replace(String text, String from, String to) {
    assertThat(text.contains(from)).as("the operator's manifests contain %s", from).isTrue();
    return text.replace(from, to);
  }
}
