package dev.mainstay.cluster.nodes.join;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.nodes.LastingSettings;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.components.EncryptionFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes how to rebuild a cluster that has lost all its masters. The first master in the cluster
 * file initializes it like a new cluster, but with the keys and data of a backup. The next {@code
 * apply} adds all other nodes, including surviving workers.
 *
 * @param gone the full names of the nodes in the backup whose machines are lost
 * @param traits what all hosts have in common
 */
public record Rebuild(ClusterBackup backup, List<String> gone, KubeadmConfig.HostTraits traits) {
  public Rebuild {
    gone = List.copyOf(gone);
  }

  /**
   * The rebuild of {@code spec}'s cluster.
   *
   * @throws Failure.Refused if there would be two of it, or another one than the backup is of
   */
  public static Rebuild of(ClusterSpec spec, ClusterFacts seen, ClusterBackup backup) {
    if (!backup.cluster().equals(spec.name().value())) {
      throw new Failure.Refused(
          EtcdError.BACKUP_OF_OTHER_CLUSTER,
          "the backup belongs to the cluster %s, but the cluster file is for %s"
              .formatted(backup.cluster(), spec.name()),
          "Nothing was changed. Use a backup and a cluster file of the same cluster.");
    }
    for (NodeSpec master : spec.masters()) {
      if (seen.host(master.name())
          .map(host -> host.isNode() || host.awaitsAdoption(spec))
          .orElse(true)) {
        throw new Failure.Refused(
            NodeError.REBUILD_HOST_NOT_EMPTY,
            master.name()
                + ": the cluster cannot be rebuilt on this host, because it is unreachable or is"
                + " already a master",
            "Nothing was changed. Make sure that this host is running, reachable and not yet part"
                + " of a cluster, then run the same command again.");
      }
    }
    for (HostFacts host : seen.hosts().values()) {
      host.identity()
          .map(NodeIdentity::clusterId)
          .filter(id -> !id.equals(backup.clusterId()))
          .ifPresent(id -> {
            throw new Failure.Refused(
                NodeError.REBUILD_HOST_NOT_EMPTY,
                "%s belongs to a different cluster (ID %s) than the backup (ID %s)"
                    .formatted(host.node(), id, backup.clusterId()),
                Message.of(
                    "Nothing was changed. If the cluster that this host belongs to is no longer"
                        + " needed, delete that cluster with %s. Then run the same command again.",
                    mainstay("reset")));
          });
    }
    refuseOtherCa(seen, backup);
    refuseOtherSettings(spec, backup);
    return new Rebuild(
        backup,
        spec.nodes().stream()
            .filter(node -> seen.hostMatches(node, host -> !host.isNode()))
            .filter(node -> !node.equals(spec.masters().getFirst()))
            .map(spec::kubernetesName)
            .map(KubernetesName::value)
            .toList(),
        KubeadmConfig.HostTraits.of(seen));
  }

  /** Throws {@link Failure.Refused} if no hosts could rebuild {@code spec} from {@code backup}. */
  public static void refuseOtherSettings(ClusterSpec spec, ClusterBackup backup) {
    if (backup.manifests().getOrDefault("kube-controller-manager", "").contains("signing-ca.pem")) {
      throw new Failure.Refused(
          NodeError.BACKUP_CA_DIFFERS,
          "the cluster cannot be rebuilt from this backup, because the backup was taken during a CA"
              + " rotation",
          "Nothing was changed. Use a backup from before or after the rotation.");
    }
    List<String> otherwise = new ArrayList<>(LastingSettings.otherwise(spec, backup.manifests()));
    domainOf(backup)
        .filter(domain -> !domain.equals(spec.domain().value()))
        .ifPresent(
            domain -> otherwise.add("domain: %s instead of %s".formatted(spec.domain(), domain)));
    missingEncryption(spec, backup).ifPresent(otherwise::add);
    if (!otherwise.isEmpty()) {
      throw new Failure.Refused(
          NodeError.BACKUP_SETTINGS_DIFFER,
          "the cluster file changes settings that the backed-up cluster was created with:\n  "
              + String.join("\n  ", otherwise),
          "Nothing was changed. Put the original settings in the cluster file.");
    }
  }

  /** Backups from earlier releases have the domain only in the name of the etcd member. */
  private static Optional<String> domainOf(ClusterBackup backup) {
    return backup
        .domain()
        .or(() ->
            StaticPod.flag(backup.manifests().getOrDefault("etcd", ""), "name")
                .filter(name -> name.contains("."))
                .map(name -> name.substring(name.indexOf('.') + 1)));
  }

  /** A backup from before a CA rotation would lock the surviving workers out. */
  private static void refuseOtherCa(ClusterFacts seen, ClusterBackup backup) {
    for (HostFacts host : seen.hosts().values()) {
      String ca = host.bindings().fingerprints().get("/etc/kubernetes/pki/ca.crt");
      if (ca != null && backup.hasOtherCaThan(ca)) {
        throw new Failure.Refused(
            NodeError.BACKUP_CA_DIFFERS,
            host.node() + " trusts a different CA than the one in the backup",
            Message.of(
                "Nothing was changed. Use a backup from after the last CA rotation. If there is"
                    + " none, power off the surviving workers and run the same command again. After"
                    + " the restore, power the workers on and rejoin each one with %s.",
                mainstay("apply --replace NAME")));
      }
    }
  }

  /** The setting without which the API server could not read the Secrets in the backup. */
  private static Optional<String> missingEncryption(ClusterSpec spec, ClusterBackup backup) {
    String flag = LastingSettings.ENCRYPTION;
    Optional<String> path =
        StaticPod.flag(backup.manifests().getOrDefault("kube-apiserver", ""), flag);
    if (path.isEmpty()) {
      return Optional.empty();
    }
    boolean isManaged = path.get().equals(EncryptionFile.PATH);
    boolean isSet =
        isManaged
            ? path.get().equals(spec.settings().apiServer().get(flag))
            : spec.settings().apiServerFiles().containsKey(flag);
    return isSet
        ? Optional.empty()
        : Optional.of(
            "the cluster file does not set %s, and the Secrets in the backup cannot be decrypted without that configuration"
                .formatted(isManaged ? "secrets.encrypt" : "apiServer." + flag));
  }

  /**
   * The hosts that the first plan prepares. It ignores the surviving nodes, so that it is the plan
   * of a new cluster.
   */
  public static ClusterFacts newHosts(ClusterSpec spec, ClusterFacts seen) {
    NodeSpec founder = spec.masters().getFirst();
    return new ClusterFacts(
        seen.hostsOf(spec.nodes())
            .filter(host -> host.node().equals(founder.name()) || host.stage() == Stage.EMPTY)
            .collect(Collectors.toMap(HostFacts::node, host -> host)),
        Map.of(),
        Optional.empty());
  }
}
