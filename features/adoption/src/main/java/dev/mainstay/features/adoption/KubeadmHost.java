package dev.mainstay.features.adoption;

import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.certificates.KubeadmCertificate;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.observe.ClusterAnswers;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.model.NodeSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What {@code inspect.sh} reports about a node. It contains secrets.
 *
 * @param login how the host was reached; its name may be a placeholder
 * @param files the content of configuration files, by path
 * @param texts the output of commands, by the names in the script
 * @param units {@code UNIT PATH} for each file of the kubelet's and containerd's units
 */
record KubeadmHost(
    NodeSpec login,
    Map<String, String> files,
    Map<String, String> texts,
    List<String> units,
    HostCertificates certificates) {
  private static final Pattern NODE = Pattern.compile("CN=system:node:([^,]+)");

  /** Throws {@link IllegalArgumentException} if the output is truncated. */
  static KubeadmHost parse(NodeSpec login, String output) {
    Map<String, List<String>> lines = KeyedLines.parse(output);
    return new KubeadmHost(
        login,
        contents(lines.getOrDefault("file", List.of()), KeyedLines::decode),
        contents(lines.getOrDefault("text", List.of()), name -> name),
        lines.getOrDefault("unit", List.of()),
        HostCertificates.parse(output));
  }

  private static Map<String, String> contents(List<String> lines, UnaryOperator<String> name) {
    Map<String, String> contents = new TreeMap<>();
    for (String line : lines) {
      String[] words = line.split(" ", 2);
      contents.put(name.apply(words[0]), words.length == 2 ? KeyedLines.decode(words[1]) : "");
    }
    return contents;
  }

  /** Empty if the file does not exist. */
  String file(String path) {
    return files.getOrDefault(path, "");
  }

  /** The paths of the reported files under {@code directory}. */
  List<String> filesIn(String directory) {
    return files.keySet().stream().filter(path -> path.startsWith(directory + "/")).toList();
  }

  /**
   * Whether containerd already has Mainstay's configuration, after a release or an interrupted
   * adoption.
   */
  boolean hasManagedRuntime() {
    return text("containerd-config-path").startsWith("/etc/mainstay/");
  }

  /** Empty if the script did not print it. */
  String text(String name) {
    return texts.getOrDefault(name, "").strip();
  }

  /** The name of its Node; empty if the host is not a node. */
  String name() {
    return kubeletCertificate()
        .flatMap(certificate -> NODE.matcher(certificate.subject()).results().findFirst())
        .map(match -> match.group(1))
        .orElse("");
  }

  private Optional<Certificate> kubeletCertificate() {
    return certificate("/etc/kubernetes/kubelet.conf")
        .or(() -> certificate(HostCertificates.KUBELET_CLIENT));
  }

  Optional<Certificate> certificate(String file) {
    return Optional.ofNullable(certificates.onDisk().get(file));
  }

  boolean hasExpiredKubelet(Instant now) {
    return kubeletCertificate().filter(certificate -> certificate.hasEnded(now)).isPresent();
  }

  boolean hasExpiredControlPlane(Instant now) {
    return isMaster()
        && Stream.of(KubeadmCertificate.values())
            .flatMap(name -> certificate(name.file()).stream())
            .anyMatch(certificate -> certificate.hasEnded(now));
  }

  boolean isMaster() {
    return files.containsKey(StaticPod.path(PodManifest.API_SERVER));
  }

  boolean hasEtcd() {
    return files.containsKey(StaticPod.path(PodManifest.ETCD));
  }

  /** Whether both the manifest of {@code component} and kubeadm's default for it are known. */
  boolean isComparable(String component) {
    return !manifest(component).pod().isMissingNode()
        && !defaultManifest(component).pod().isMissingNode();
  }

  /** Whether the cluster is known to have another DNS server than kubeadm's CoreDNS. */
  boolean hasOwnDns() {
    JsonNode deployment = object("Deployment", "coredns");
    return servesApi()
        && (deployment.isMissingNode()
            || deployment.at("/metadata/labels").has("app.kubernetes.io/managed-by")
            || object("Service", "kube-dns").isMissingNode()
            || clusterConfiguration().at("/dns/disabled").asBoolean(false));
  }

  PodManifest manifest(String component) {
    return new PodManifest(Manifests.first(file(StaticPod.path(component))));
  }

  /** The address that this master's API server advertises. */
  String advertisedAddress() {
    return manifest(PodManifest.API_SERVER).flag("advertise-address");
  }

  /** What kubeadm generates for this master without custom settings. */
  PodManifest defaultManifest(String component) {
    return new PodManifest(Manifests.first(text("default-" + component)));
  }

  JsonNode kubeletConfiguration() {
    return Manifests.first(file("/var/lib/kubelet/config.yaml"));
  }

  boolean servesApi() {
    return texts.containsKey("nodes");
  }

  /** All Nodes by name; empty unless it {@link #servesApi}. */
  Map<String, ClusterApi.KubeNode> nodes() {
    Map<String, ClusterApi.KubeNode> nodes = new TreeMap<>();
    ClusterAnswers.nodes(text("nodes")).forEach(node -> nodes.put(node.name(), node));
    return nodes;
  }

  /** One of kubeadm's objects in kube-system; a missing node if it does not exist. */
  JsonNode object(String kind, String name) {
    return JsonMapper.shared()
        .readTree(text("objects"))
        .path("items")
        .valueStream()
        .filter(item ->
            item.path("kind").asString("").equals(kind)
                && item.at("/metadata/name").asString("").equals(name))
        .findFirst()
        .orElseGet(JsonMapper.shared()::missingNode);
  }

  JsonNode clusterConfiguration() {
    return Manifests.first(
        object("ConfigMap", "kubeadm-config").at("/data/ClusterConfiguration").asString(""));
  }

  @Override
  public String toString() {
    return name();
  }
}
