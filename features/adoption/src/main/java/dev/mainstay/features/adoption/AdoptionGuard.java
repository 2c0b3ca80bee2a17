package dev.mainstay.features.adoption;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.kubeadm.ApiServerSettings;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.components.EtcdMetricsUrls;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Inspects a kubeadm cluster again before it is adopted, and refuses unless the cluster file still
 * describes it. The file may have more nodes, labels, mirrors and certificate names, and keys that
 * do not concern the running components.
 */
public record AdoptionGuard(Hosts hosts, Clock clock) {

  /**
   * What the plan needs from the inspection.
   *
   * @param formerId the ID of a released cluster, which its backups contain
   * @param dropIns the containerd and unit settings to keep on each node. They may contain
   *     passwords
   * @param images the names of the complete images on each node
   * @param expiredMasters the masters with an expired control plane certificate
   * @param expiredKubelets the nodes with an expired kubelet client certificate
   */
  public record Inspection(
      Optional<String> formerId,
      Map<NodeName, List<HostFile>> dropIns,
      Map<NodeName, List<String>> images,
      Map<NodeName, String> containerdVersions,
      Set<NodeName> expiredMasters,
      Set<NodeName> expiredKubelets,
      List<Problem> warnings) {}

  /** Throws {@link Failure.Refused} with everything that prevents the adoption. */
  public Inspection check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    KubeadmCluster cluster =
        new KubeadmCluster(
            new InspectHosts(hosts).all(PlanAdoption.runningNodes(spec, facts), ""),
            clock.instant());
    return check(spec, cluster);
  }

  static Inspection check(ClusterSpec spec, KubeadmCluster cluster) {
    Findings findings = new Findings();
    checkNodes(spec, cluster, findings);
    findings.require();
    DescribeCluster description = new DescribeCluster(cluster, findings);
    ClusterSpec actual =
        DiscoverCluster.decode(
            description.text(spec.name(), spec.domain().value(), Map.of()), findings);
    List<String> keys = differences(spec, actual, description.files());
    if (!keys.isEmpty()) {
      findings.add(
          differs(
              "cluster",
              "the cluster file differs from the running cluster in " + String.join(", ", keys)));
    }
    AdoptionReport.addNotes(spec, cluster, findings);
    return new Inspection(
        Optional.of(cluster.master().text("released")).filter(id -> !id.isEmpty()),
        description.dropIns(),
        byNode(cluster, host -> host.text("complete-images").lines().toList()),
        byNode(cluster, host -> host.text("containerd-version")),
        names(cluster, host -> host.hasExpiredControlPlane(cluster.now())),
        names(cluster, host -> host.hasExpiredKubelet(cluster.now())),
        findings.require());
  }

  /** Throws {@link Failure.Refused} if {@code bundle} has an older containerd than a node. */
  public static void refuseDowngrade(Inspection inspection, Bundle bundle) {
    bundle.manifest().artifacts().stream()
        .filter(artifact -> artifact.name().equals("containerd"))
        .forEach(artifact -> refuseDowngrade(inspection, artifact.version()));
  }

  public static void refuseDowngrade(Inspection inspection, String containerd) {
    Findings findings = new Findings();
    new TreeMap<>(inspection.containerdVersions())
        .forEach((node, version) -> {
          if (release(version) > release(containerd)) {
            findings.refuse(
                node.value(),
                "has a newer containerd than the %s that Mainstay would install"
                    .formatted(containerd),
                "Set `upstream.versions.containerd` in the cluster file to the version on the"
                    + " host.");
          }
        });
    findings.require();
  }

  private static <T> Map<NodeName, T> byNode(
      KubeadmCluster cluster, Function<KubeadmHost, T> value) {
    return cluster.hosts().stream().collect(Collectors.toMap(host -> host.login().name(), value));
  }

  private static Set<NodeName> names(KubeadmCluster cluster, Predicate<KubeadmHost> filter) {
    return cluster.hosts().stream()
        .filter(filter)
        .map(host -> host.login().name())
        .collect(Collectors.toSet());
  }

  /** The major and minor version in {@code text}, as one comparable number. */
  private static int release(String text) {
    Matcher version = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.\\d").matcher(text);
    return version.find()
        ? Integer.parseInt(version.group(1)) * 1000 + Integer.parseInt(version.group(2))
        : 0;
  }

  private static void checkNodes(ClusterSpec spec, KubeadmCluster cluster, Findings findings) {
    Set<String> unlisted = new TreeSet<>(cluster.master().nodes().keySet());
    for (KubeadmHost host : cluster.hosts()) {
      NodeSpec node = host.login();
      unlisted.remove(host.name());
      String endpoint = host.text("endpoint");
      if (host.hasManagedRuntime()
          && endpoint.matches("https://api\\..*:" + ClusterSpec.ENDPOINT_PORT)
          && !endpoint.equals("https://" + spec.endpoint())) {
        findings.add(
            differs(
                node.label(),
                "already uses the endpoint %s, but the cluster file specifies the domain %s"
                    .formatted(endpoint, spec.domain())));
      }
      if (!host.name().equals(spec.kubernetesName(node).value())
          || host.isMaster() != node.isMaster()) {
        findings.add(
            differs(
                node.label(),
                "this host is the %s %s, but the cluster file specifies the %s %s"
                    .formatted(
                        host.isMaster() ? "master" : "worker",
                        host.name(),
                        node.role().word(),
                        spec.kubernetesName(node))));
      }
    }
    unlisted.forEach(name ->
        findings.add(
            differs(
                name, "the cluster has this Node, but the cluster file does not list its host")));
    if (cluster.masters().isEmpty()) {
      findings.add(differs("masters", "the cluster file lists no master of the running cluster"));
    }
  }

  private static Problem differs(String where, String what) {
    return Problem.error(
        AdoptError.ADOPTION_FILE_DIFFERS,
        where,
        what,
        Message.of(
            "Adopt the cluster as it is, and change it afterwards. To describe it again, move the"
                + " cluster file and run %s.",
            mainstay("adopt ADDRESS")));
  }

  private static List<String> differences(
      ClusterSpec file, ClusterSpec actual, Map<String, String> apiServerFiles) {
    List<String> keys = new ArrayList<>();
    ControlPlaneSettings.differingKeys(
            fixedValues(file, file.settings().apiServerFiles()),
            fixedValues(actual, apiServerFiles))
        .forEach(keys::add);
    if (file.network().dns().managed() && !actual.network().dns().managed()) {
      keys.add("dns.managed");
    }
    List<String> missing = new ArrayList<>(actual.certSANs());
    missing.removeAll(file.certSANs());
    if (!missing.isEmpty()) {
      keys.add("certificates.certSANs (missing: %s)".formatted(String.join(", ", missing)));
    }
    for (NodeSpec node : actual.nodes()) {
      NodeSettings wanted = file.settingsOf(node.name());
      NodeSettings running = actual.settingsOf(node);
      ControlPlaneSettings.differingKeys(wanted.kubelet(), running.kubelet())
          .forEach(field -> keys.add("kubelet." + field));
      if (!wanted
          .containerd()
          .registryMirrors()
          .keySet()
          .containsAll(running.containerd().registryMirrors().keySet())) {
        keys.add("containerd.registryMirrors");
      }
      if (!file.node(node.name()).orElseThrow().address().equals(node.address())) {
        keys.add("the address of " + node.name());
      }
    }
    return keys.stream().distinct().toList();
  }

  /** The values that an adoption cannot change, by their keys in the cluster file. */
  private static Map<String, Object> fixedValues(
      ClusterSpec spec, Map<String, String> apiServerFiles) {
    ComponentSettings settings = spec.settings();
    Map<String, Object> values = new HashMap<>();
    values.put("kubernetes", spec.kubernetes());
    values.put("network.plugin", spec.network().plugin());
    values.put("network.pods", spec.network().pods());
    values.put("network.services", spec.network().services());
    values.put("network.dnsDomain", spec.network().dnsDomain());
    values.put("kubeProxy", spec.network().hasKubeProxy());
    values.put("cloudProvider", spec.cloudProvider());
    values.put("profile or secrets", spec.security());
    values.put("apiServerVolumes", Set.copyOf(settings.apiServerVolumes()));
    settings.staticPods().forEach((pod, additions) -> values.put("staticPods." + pod, additions));
    settings.kubeProxy().forEach((field, value) -> values.put("kubeProxy." + field, value));
    // kubeadm leaves this default out, but a released cluster may specify it.
    values.remove("kubeProxy.mode", KubeadmConfig.KUBE_PROXY_MODE);
    // A released cluster has this default, although its earlier cluster file does not specify it.
    settings.apiServer().entrySet().stream()
        .filter(flag -> !flag.equals(ApiServerSettings.SHUTDOWN_DELAY))
        .forEach(flag -> values.put("apiServer." + flag.getKey(), flag.getValue()));
    settings.etcd().forEach((flag, value) -> values.put("etcd.flags." + flag, value));
    // This is Mainstay's default, but not kubeadm's in an IPv6 cluster.
    values.remove("etcd.flags." + EtcdMetricsUrls.FLAG, EtcdMetricsUrls.DEFAULT);
    settings
        .controllers()
        .forEach((controller, flags) ->
            flags.forEach((flag, value) -> values.put(controller.key() + "." + flag, value)));
    // a checkout or an editor may have changed the line endings and the byte order mark
    apiServerFiles.forEach((flag, content) ->
        values.put(
            "the file of apiServer." + flag, content.replace("\uFEFF", "").lines().toList()));
    return values;
  }
}
