package dev.mainstay.cluster;

import dev.mainstay.cluster.addons.AddonsFeature;
import dev.mainstay.cluster.autopilot.AutopilotFeature;
import dev.mainstay.cluster.certificates.CertificatesFeature;
import dev.mainstay.cluster.certificates.serving.ServingFeature;
import dev.mainstay.cluster.checks.pods.OutcomesFeature;
import dev.mainstay.cluster.encryption.EncryptionFeature;
import dev.mainstay.cluster.etcd.BackupsFeature;
import dev.mainstay.cluster.failover.FailoverFeature;
import dev.mainstay.cluster.hosts.containerd.ContainerdFeature;
import dev.mainstay.cluster.hosts.preparation.PreparationFeature;
import dev.mainstay.cluster.ingress.IngressFeature;
import dev.mainstay.cluster.logins.KeysFeature;
import dev.mainstay.cluster.network.dns.DnsFeature;
import dev.mainstay.cluster.network.firewall.FirewallFeature;
import dev.mainstay.cluster.network.pods.PodNetworkFeature;
import dev.mainstay.cluster.network.policies.PoliciesFeature;
import dev.mainstay.cluster.network.virtualip.VirtualIpFeature;
import dev.mainstay.cluster.network.wireguard.WireGuardFeature;
import dev.mainstay.cluster.nodes.cloud.CloudFeature;
import dev.mainstay.cluster.nodes.data.NodeDataFeature;
import dev.mainstay.cluster.nodes.labels.LabelsFeature;
import dev.mainstay.cluster.nodes.lifecycle.NodesFeature;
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
import dev.mainstay.cluster.servers.ServersFeature;
import dev.mainstay.cluster.servers.removal.ServerRemovalFeature;
import dev.mainstay.cluster.spares.SparesFeature;
import dev.mainstay.cluster.stored.StoredFeature;
import dev.mainstay.cluster.upkeep.UpkeepFeature;
import dev.mainstay.cluster.verify.VerifyFeature;
import dev.mainstay.cluster.volumes.backup.VolumeBackupsFeature;
import dev.mainstay.cluster.volumes.disks.VolumeCleanupFeature;
import dev.mainstay.cluster.volumes.removal.VolumesFeature;
import dev.mainstay.model.ClusterSpec;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The one list of features. */
public final class Features {
  /** Within a section of a plan, their tasks are planned and shown in this order. */
  public static final List<Feature> ALL =
      List.of(
          new VolumesFeature(),
          new NodesFeature(),
          new NodeDataFeature(),
          new PreparationFeature(),
          new VirtualIpFeature(),
          new StoredFeature(),
          new AutopilotFeature(),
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
          new AddonsFeature(),
          new CloudFeature(),
          new BackupsFeature(),
          new VolumeBackupsFeature(),
          new VolumeCleanupFeature(),
          new UpkeepFeature(),
          new OutcomesFeature(),
          new VerifyFeature(),
          new SparesFeature(),
          new KeysFeature(),
          new NodeRepairFeature(),
          new ServersFeature(),
          new ServerRemovalFeature(),
          new IngressFeature(),
          new WireGuardFeature());

  private Features() {}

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
    return Stream.concat(
            ALL.stream().flatMap(feature -> feature.tasks().stream()),
            Stream.of(PlanObjects.task(Features::objects)))
        .sorted(Comparator.comparing(PlanTask::section))
        .toList();
  }
}
