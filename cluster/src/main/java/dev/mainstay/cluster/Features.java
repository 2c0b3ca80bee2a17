package dev.mainstay.cluster;

import dev.mainstay.cluster.certificates.CertificatesFeature;
import dev.mainstay.cluster.certificates.serving.ServingFeature;
import dev.mainstay.cluster.checks.pods.OutcomesFeature;
import dev.mainstay.cluster.encryption.EncryptionFeature;
import dev.mainstay.cluster.etcd.BackupsFeature;
import dev.mainstay.cluster.failover.FailoverFeature;
import dev.mainstay.cluster.hosts.containerd.ContainerdFeature;
import dev.mainstay.cluster.network.dns.DnsFeature;
import dev.mainstay.cluster.network.firewall.FirewallFeature;
import dev.mainstay.cluster.network.pods.PodNetworkFeature;
import dev.mainstay.cluster.network.policies.PoliciesFeature;
import dev.mainstay.cluster.network.virtualip.VirtualIpFeature;
import dev.mainstay.cluster.network.wireguard.WireGuardFeature;
import dev.mainstay.cluster.nodes.cloud.CloudFeature;
import dev.mainstay.cluster.nodes.labels.LabelsFeature;
import dev.mainstay.cluster.nodes.lifecycle.NodesFeature;
import dev.mainstay.cluster.nodes.preparation.PreparationFeature;
import dev.mainstay.cluster.nodes.repair.NodeRepairFeature;
import dev.mainstay.cluster.nodes.settings.KubeProxyFeature;
import dev.mainstay.cluster.nodes.shutdown.ShutdownFeature;
import dev.mainstay.cluster.objects.ObjectHealth;
import dev.mainstay.cluster.objects.PlanObjects;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.spares.SparesFeature;
import dev.mainstay.cluster.stored.StoredFeature;
import dev.mainstay.cluster.upkeep.UpkeepFeature;
import dev.mainstay.cluster.verify.VerifyFeature;
import dev.mainstay.model.ClusterSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * The features of the core, and those that the modules under {@code features/} provide as services.
 */
public final class Features {
  private static final List<Feature> CORE =
      List.of(
          new NodesFeature(),
          new PreparationFeature(),
          new VirtualIpFeature(),
          new StoredFeature(),
          new DnsFeature(),
          new PodNetworkFeature(),
          new LabelsFeature(),
          new FailoverFeature(),
          new ShutdownFeature(),
          new KubeProxyFeature(),
          new ContainerdFeature(),
          new PoliciesFeature(),
          new FirewallFeature(),
          new ServingFeature(),
          new EncryptionFeature(),
          new CertificatesFeature(),
          new CloudFeature(),
          new BackupsFeature(),
          new UpkeepFeature(),
          new OutcomesFeature(),
          new VerifyFeature(),
          new SparesFeature(),
          new NodeRepairFeature(),
          new WireGuardFeature());

  /** Within a section of a plan, their tasks are planned and shown in this order. */
  public static final List<Feature> ALL = load();

  private Features() {}

  private static List<Feature> load() {
    List<Feature> all = new ArrayList<>(CORE);
    // The order must not depend on the class path.
    ServiceLoader.load(Feature.class, Feature.class.getClassLoader()).stream()
        .map(ServiceLoader.Provider::get)
        .sorted(Comparator.comparing(feature -> feature.getClass().getName()))
        .forEach(feature ->
            all.add(
                feature
                    .precedes()
                    .map(
                        next -> all.stream().<Class<?>>map(Object::getClass).toList().indexOf(next))
                    .orElse(all.size()),
                feature));
    return List.copyOf(all);
  }

  /** Without a module, a plan would ignore add-ons, or not know which data a removal loses. */
  public static void requireModules() {
    for (String module :
        List.of("addons", "adoption", "autopilot", "ingress", "servers", "volumes")) {
      String prefix = "dev.mainstay.features." + module + ".";
      if (ALL.stream().noneMatch(feature -> feature.getClass().getName().startsWith(prefix))) {
        throw new IllegalStateException(
            "Mainstay's feature %s is not on the class path. Depend on the artifact mainstay-operations."
                .formatted(module));
      }
    }
  }

  /** {@link #ALL}, in which each of {@code instances} replaces the feature of its class. */
  public static List<Feature> with(List<Feature> instances) {
    return ALL.stream()
        .map(feature ->
            instances.stream().filter(feature.getClass()::isInstance).findFirst().orElse(feature))
        .toList();
  }

  /** The paths that an inspection of a host must include. */
  public static List<String> paths() {
    return ALL.stream().flatMap(feature -> feature.paths().stream()).toList();
  }

  /** The API objects of all features. */
  public static List<ObjectGroup> objects(ClusterSpec spec) {
    return ALL.stream().flatMap(feature -> feature.objects(spec).stream()).toList();
  }

  /**
   * {@code observe} with the files and objects that the features need. The defaults of the cluster
   * are not known yet, so it also reads the objects that only a new cluster has.
   */
  public static Observe snapshot(Observe observe) {
    return observe.including(
        paths(),
        file ->
            objects(EffectiveSpec.ofNewCluster(file)).stream()
                .flatMap(ObjectHealth::reads)
                .toList());
  }

  /** The files of all features. */
  public static NodeFiles files(ClusterSpec spec) {
    List<NodeFiles> all = ALL.stream().map(feature -> feature.files(spec)).toList();
    return (node, host) -> all.stream().flatMap(files -> files.of(node, host).stream()).toList();
  }

  /** The tasks of all features, in the order of a plan. */
  public static List<PlanTask> tasks() {
    return tasks(ALL);
  }

  /** The same for some {@code features}. */
  public static List<PlanTask> tasks(List<Feature> features) {
    return Stream.concat(
            features.stream().flatMap(feature -> feature.tasks().stream()),
            Stream.of(PlanObjects.task(Features::objects)))
        .sorted(Comparator.comparing(PlanTask::section))
        .toList();
  }
}
