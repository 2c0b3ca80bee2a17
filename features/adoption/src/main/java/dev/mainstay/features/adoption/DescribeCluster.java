package dev.mainstay.features.adoption;

import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.certificates.KubeadmCertificate;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.Address;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Controller;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeNaming;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.yaml.KubernetesYaml;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Describes an inspected kubeadm cluster as a cluster file. A pure function. */
final class DescribeCluster {
  private static final String MASTER_TAINT = "node-role.kubernetes.io/control-plane:NoSchedule";

  /** The kubelet, kubeadm or a controller maintains labels and taints with these prefixes. */
  private static final Pattern AUTOMATIC =
      Pattern.compile(
          "((beta\\.)?kubernetes|(.*\\.)?node\\.(cloudprovider\\.)?kubernetes|node\\.cilium)\\.io/.*|node-role\\.kubernetes\\.io/control-plane"
              + "|nvidia\\.com/[^:]*|weave\\.works/.*|\\w+ClusterAutoscaler.*");

  private final KubeadmCluster cluster;
  private final KubeadmHost master;
  private final Findings findings;
  private final ControlPlaneSettings controlPlane;
  private final List<Map<String, List<String>>> mirrors = new ArrayList<>();
  private final Map<NodeName, List<HostFile>> dropIns = new HashMap<>();

  /** Adds every obstacle to {@code findings}, so that the owner gets them in one report. */
  DescribeCluster(KubeadmCluster cluster, Findings findings) {
    new Requirements(cluster, findings).check();
    this.cluster = cluster;
    this.master = cluster.master();
    this.findings = findings;
    this.controlPlane = ControlPlaneSettings.of(master, findings);
    for (KubeadmHost other : cluster.masters()) {
      Set<String> differences =
          ControlPlaneSettings.of(other, findings).differencesFrom(controlPlane);
      if (!differences.isEmpty()
          && master.isComparable(PodManifest.API_SERVER)
          && other.isComparable(PodManifest.API_SERVER)) {
        findings.refuse(
            other.name(),
            "has other settings than %s: %s"
                .formatted(master.name(), String.join(", ", differences)),
            "Give all masters the same settings.");
      }
    }
    for (KubeadmHost host : cluster.hosts()) {
      UnitFiles.check(host, findings);
      RuntimeSettings runtime = RuntimeSettings.of(host, findings);
      mirrors.add(runtime.mirrors());
      dropIns.put(
          host.login().name(),
          Stream.concat(runtime.dropIn().stream(), UnitFiles.dropIns(host, findings).stream())
              .toList());
    }
  }

  /** The files that keep the settings in effect that are not in the cluster file, by host. */
  Map<NodeName, List<HostFile>> dropIns() {
    return dropIns;
  }

  /** The content of the API server's configuration files, by flag. */
  Map<String, String> files() {
    return controlPlane.files();
  }

  /** The name that kubeadm was given, as a DNS label. */
  ClusterName kubeadmName() {
    String name =
        master
            .manifest(Controller.MANAGER.component())
            .flag("cluster-name")
            .toLowerCase(Locale.ROOT)
            .replaceAll("[^a-z0-9]+", "-");
    return new ClusterName(NodeName.isValid(name) ? name : "kubernetes");
  }

  /** The domain of the Nodes, or that of a released cluster, or else the default. */
  String domain(ClusterName name) {
    String ofNodes = KubeadmCluster.domainOf(master.name());
    Matcher released =
        Pattern.compile("https://api\\.(.+):" + ClusterSpec.ENDPOINT_PORT)
            .matcher(master.text("endpoint"));
    return !ofNodes.isEmpty()
        ? ofNodes
        : released.matches() ? released.group(1) : name.defaultDomain().value();
  }

  /** The cluster file. {@code ssh} is the value of that key. */
  String text(ClusterName name, String domain, Map<String, Object> ssh) {
    new Requirements(cluster, findings).checkEndpoint("api." + domain);
    Map<String, Object> file = new LinkedHashMap<>();
    file.put("apiVersion", ClusterFile.API_VERSION);
    file.put("kind", "Cluster");
    file.put("name", name.value());
    file.put("domain", domain);
    file.put(
        "nodeNames", (master.name().contains(".") ? NodeNaming.FULL : NodeNaming.SHORT).word());
    file.put("adopt", "sha256:" + master.text("ca"));
    // An unsupported version is already an obstacle.
    file.put(
        "kubernetes",
        KubernetesVersion.parse(cluster.version())
            .filter(KubernetesVersion::isSupported)
            .orElse(KubernetesVersion.DEFAULT)
            .toString());
    file.put("ssh", ssh);
    addNodes(file);
    file.put("network", network());
    file.put("apiServer", controlPlane.flagsOf(PodManifest.API_SERVER));
    file.put(
        "apiServerVolumes",
        controlPlane.volumes().stream()
            .map(volume ->
                new TreeMap<>(
                    Map.of(
                        "hostPath",
                        volume.hostPath(),
                        "mountPath",
                        volume.mountPath(),
                        "readOnly",
                        volume.readOnly())))
            .toList());
    for (Controller controller : Controller.values()) {
      file.put(controller.key(), controlPlane.flagsOf(controller.component()));
    }
    file.put("etcd", withoutEmpty(Map.of("flags", controlPlane.flagsOf(PodManifest.ETCD))));
    file.put("staticPods", controlPlane.pods());
    if (master.hasOwnDns()) {
      file.put("dns", Map.of("managed", false));
      findings.note(
          "cluster",
          "does not use kubeadm's CoreDNS, so Mainstay leaves its DNS server alone",
          "Keep configuring and upgrading the DNS server yourself.");
    }
    file.put("kubeProxy", kubeProxy());
    file.put("certificates", certificates(domain));
    UnitFiles.describe(cluster.hosts(), file, findings);
    return KubernetesYaml.of(withoutEmpty(file));
  }

  /** Settings that all nodes share go to the top level, and the others to their nodes. */
  private void addNodes(Map<String, Object> file) {
    List<KubeadmHost> hosts = cluster.hosts();
    List<Map<String, Object>> kubelets = hosts.stream().map(this::kubelet).toList();

    Map<String, Object> sharedKubelet = shared(kubelets);
    Map<String, List<String>> sharedMirrors = shared(mirrors);
    Map<String, ClusterApi.KubeNode> known = master.nodes();
    Map<String, Object> masters = new LinkedHashMap<>();
    Map<String, Object> workers = new LinkedHashMap<>();
    for (int i = 0; i < hosts.size(); i++) {
      KubeadmHost host = hosts.get(i);
      Map<String, Object> entry = entry(host, Optional.ofNullable(known.get(host.name())));
      Optional.ofNullable(host.kubeletConfiguration().get(NodeSpec.PROVIDER_ID))
          .ifPresent(id -> entry.put(NodeSpec.PROVIDER_ID, id.asString("")));
      entry.putAll(
          nodeSettings(
              without(kubelets.get(i), sharedKubelet), without(mirrors.get(i), sharedMirrors)));
      (host.isMaster() ? masters : workers)
          .put(
              KubeadmCluster.shortName(host.name()),
              entry.size() == 1 ? entry.get("address") : entry);
    }
    file.put("masters", masters);
    file.put("workers", workers);
    file.putAll(nodeSettings(sharedKubelet, sharedMirrors));
  }

  private static Map<String, Object> nodeSettings(
      Map<String, Object> kubelet, Map<String, List<String>> mirrors) {
    return withoutEmpty(
        new TreeMap<>(
            Map.of(
                "kubelet",
                kubelet,
                "containerd",
                withoutEmpty(Map.of("registryMirrors", mirrors)))));
  }

  /** The entries that all of {@code maps} have. */
  private static <V> Map<String, V> shared(List<Map<String, V>> maps) {
    Map<String, V> shared = new TreeMap<>(maps.getFirst());
    maps.forEach(map -> shared.entrySet().retainAll(map.entrySet()));
    return shared;
  }

  private static <V> Map<String, V> without(Map<String, V> entries, Map<String, V> shared) {
    Map<String, V> own = new TreeMap<>(entries);
    own.keySet().removeAll(shared.keySet());
    return own;
  }

  private Map<String, Object> entry(KubeadmHost host, Optional<ClusterApi.KubeNode> node) {
    String login = host.login().ssh().destination().orElse(host.login().address().value());
    String address =
        host.isMaster()
            ? host.advertisedAddress()
            : node.map(ClusterApi.KubeNode::internalIp)
                .orElse(host.login().hasKnownAddress() ? host.login().address().value() : login);
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("address", address);
    if (!login.equals(address)) {
      entry.put("ssh", Map.of("address", login));
    }
    node.map(ClusterApi.KubeNode::marks)
        .ifPresent(marks -> {
          Map<String, String> labels = new TreeMap<>(marks.labels());
          labels.keySet().removeIf(AUTOMATIC.asMatchPredicate());
          entry.putAll(withoutEmpty(Map.of("labels", labels)));
          List<String> taints =
              marks.taints().orElse(List.of()).stream()
                  .filter(AUTOMATIC.asMatchPredicate().negate())
                  .toList();
          if (!taints.equals(host.isMaster() ? List.of(MASTER_TAINT) : List.of())) {
            entry.put("taints", taints);
          }
          taints.stream()
              .filter(taint -> !taint.equals(MASTER_TAINT))
              .forEach(taint ->
                  findings.note(
                      host.name(),
                      "every apply restores the taint %s while it is in the cluster file"
                          .formatted(taint),
                      "If the taint is temporary, remove it from the file."));
        });
    return entry;
  }

  private Map<String, Object> kubelet(KubeadmHost host) {
    Map<String, Object> fields =
        Documents.overrides(
            host.kubeletConfiguration(), Manifests.first(master.text("default-config")));
    // Mainstay derives these from each host
    fields
        .keySet()
        .removeAll(
            Set.of(
                "cgroupDriver", "containerRuntimeEndpoint", "failCgroupV1", NodeSpec.PROVIDER_ID));
    fields.remove("resolvConf", "/etc/resolv.conf");
    fields.remove("resolvConf", "/run/systemd/resolve/resolv.conf");
    fields.remove("resolvConf", HostPaths.POD_RESOLV_CONF);
    return fields;
  }

  private Map<String, Object> network() {
    Map<String, Object> network = new LinkedHashMap<>();
    network.put("plugin", NetworkSpec.Plugin.NONE.word());
    network.put(
        "pods", ranges(master.manifest(Controller.MANAGER.component()).flag("cluster-cidr")));
    network.put(
        "services",
        ranges(master.manifest(PodManifest.API_SERVER).flag("service-cluster-ip-range")));
    network.put("dnsDomain", dnsDomain());
    network.remove("pods", "");
    return network;
  }

  private static Object ranges(String flag) {
    return flag.contains(",") ? List.of(flag.split(",", -1)) : flag;
  }

  private String dnsDomain() {
    return master
        .kubeletConfiguration()
        .path("clusterDomain")
        .asString(NetworkSpec.DEFAULT_DNS_DOMAIN);
  }

  private Object kubeProxy() {
    String actual =
        master.object("DaemonSet", "kube-proxy").isMissingNode()
            ? master.text("kube-proxy")
            : proxyConfiguration(master.object("ConfigMap", "kube-proxy"));
    if (actual.isEmpty()) {
      return "none";
    }
    String defaults =
        Manifests.mappings(master.text("default-kube-proxy")).stream()
            .map(DescribeCluster::proxyConfiguration)
            .collect(Collectors.joining());
    Map<String, Object> fields =
        Documents.overrides(Manifests.first(actual), Manifests.first(defaults));
    // empty in a cluster that got its pod subnet later
    fields.remove("clusterCIDR", "");
    return fields;
  }

  private static String proxyConfiguration(JsonNode configMap) {
    return configMap.path("data").path("config.conf").asString("");
  }

  private Map<String, Object> certificates(String domain) {
    Set<String> names = new TreeSet<>();
    for (KubeadmHost host : cluster.masters()) {
      List<String> automatic =
          List.of(
              host.name(),
              host.advertisedAddress(),
              "127.0.0.1",
              "localhost",
              "api." + domain,
              "*." + domain,
              "kubernetes",
              "kubernetes.default",
              "kubernetes.default.svc",
              "kubernetes.default.svc." + dnsDomain());
      host.certificate(KubeadmCertificate.APISERVER.file()).stream()
          .flatMap(certificate -> certificate.names().stream())
          .map(name -> name.substring(name.indexOf(':') + 1))
          .map(
              name -> Address.parse(name).map(Address::value).orElse(name.toLowerCase(Locale.ROOT)))
          .filter(name -> !automatic.contains(name) && !isApiService(name))
          .forEach(names::add);
    }
    Map<String, Object> certificates = new TreeMap<>(Map.of("certSANs", List.copyOf(names)));
    validity("certificateValidityPeriod", CertificateSpec.DEFAULT.validity())
        .ifPresent(period -> certificates.put("validity", period));
    validity("caCertificateValidityPeriod", CertificateSpec.DEFAULT.caValidity())
        .ifPresent(period -> certificates.put("caValidity", period));
    return withoutEmpty(certificates);
  }

  private boolean isApiService(String name) {
    return Cidr.parse(
            master
                .manifest(PodManifest.API_SERVER)
                .flag("service-cluster-ip-range")
                .replaceFirst(",.*", ""))
        .filter(services -> services.address(1).value().equals(name))
        .isPresent();
  }

  private Optional<String> validity(String field, Duration usual) {
    return GoDuration.parse(master.clusterConfiguration().path(field).asString(""))
        .filter(period -> !period.equals(usual))
        .map(GoDuration::text);
  }

  private static Map<String, Object> withoutEmpty(Map<String, ?> entries) {
    Map<String, Object> kept = new LinkedHashMap<>(entries);
    kept.values().removeIf(value -> value.equals(Map.of()) || value.equals(List.of()));
    return kept;
  }
}
