package dev.mainstay.cluster.nodes.upgrade;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the upgrade path from the versions that the nodes run to the version in the cluster file.
 * It follows the Kubernetes version skew policy
 * (https://kubernetes.io/releases/version-skew-policy/): one minor version at a time, and no
 * downgrades. A pure function.
 */
public final class UpgradePath {
  private static final Pattern APISERVER =
      Pattern.compile("image: \"?\\S*/kube-apiserver:(v[0-9.]+)");

  /** By how many minors a kubelet may be older than the apiserver. */
  private static final int KUBELET_SKEW = 3;

  /** Archives of images, the images, binaries, copies of the old ones and a snapshot of etcd. */
  private static final long ROOM_MIB = 2048;

  /** For each further version: kubelet deletes the images of the one before only later. */
  private static final long FURTHER_MIB = 1024;

  private UpgradePath() {}

  /**
   * The lowest version that runs on {@code host}, which is a node; empty where it does not say. An
   * upgrade that did not end left parts of the old one.
   */
  static Optional<KubernetesVersion> runs(HostFacts host) {
    Optional<KubernetesVersion> kubelet = KubernetesVersion.parse(host.kubernetes().kubelet());
    Matcher apiserver = APISERVER.matcher(host.bindings().manifest("kube-apiserver"));
    Optional<KubernetesVersion> serves =
        apiserver.find() ? KubernetesVersion.parse(apiserver.group(1)) : Optional.empty();
    return Stream.of(kubelet, serves).flatMap(Optional::stream).min(Comparator.naturalOrder());
  }

  /**
   * Goes on if {@code spec} has the minor with which {@code apiserver}, a manifest, served: the
   * data of a cluster is upgraded with its nodes.
   *
   * @throws Failure.Refused with the version that the file has to have
   */
  public static void refuseOtherMinor(ClusterSpec spec, String apiserver) {
    Matcher served = APISERVER.matcher(apiserver);
    Optional<KubernetesVersion> version =
        served.find() ? KubernetesVersion.parse(served.group(1)) : Optional.empty();
    if (version.filter(was -> was.minor() != spec.kubernetes().minor()).isPresent()) {
      throw new Failure.Refused(
          UpgradeError.BACKUP_VERSION_MISMATCH,
          "the backup was taken on Kubernetes %s, but the cluster file specifies %s"
              .formatted(version.get(), spec.kubernetes()),
          "Nothing was changed. Set `kubernetes: %s` in the cluster file, and upgrade after the restore."
              .formatted(version.get()));
    }
  }

  /** Whether {@code host} has an older version than {@code wanted}, or an upgrade did not end. */
  static boolean isBehind(HostFacts host, KubernetesVersion wanted) {
    return host.isNode()
        && (host.traces().isInUpgrade()
            || runs(host).filter(version -> version.compareTo(wanted) < 0).isPresent());
  }

  /**
   * A problem for each node on which the new version does not fit beside the old one.
   *
   * @param further how many versions follow that of {@code spec} in the same run
   */
  public static List<Problem> lackingRoom(
      ClusterSpec spec, ClusterFacts facts, Bundle bundle, int further) {
    long needed = ROOM_MIB + further * FURTHER_MIB;
    return facts
        .hostsOf(spec.nodes())
        .filter(host -> isBehind(host, spec.kubernetes()) && !host.traces().isInUpgrade())
        // images take the most of it
        .filter(host ->
            bundle
                .on(host.architecture())
                .artifactsFor(spec.node(host.node()).orElseThrow().role())
                .stream()
                .anyMatch(artifact ->
                    artifact.kind() == Kind.IMAGE
                        && !host.installed().artifacts().contains(artifact.sha256())))
        .filter(host -> host.machine().diskFreeMib() < needed)
        .map(host ->
            Problem.error(
                UpgradeError.UPGRADE_NEEDS_DISK_SPACE,
                host.node().value(),
                "/var/lib has %d MiB free, but the upgrade needs %d MiB"
                    .formatted(host.machine().diskFreeMib(), needed),
                "Free disk space on the host. For example, earlier changes may have left backups in"
                    + " /var/lib/mainstay/backup. Delete the backups that you no longer need."))
        .toList();
  }

  /** What to do where {@code host} is ahead of {@code wanted}, which no apply mends. */
  public static Optional<Message> adviceIfAhead(HostFacts host, KubernetesVersion wanted) {
    return runs(host)
        .filter(version -> version.compareTo(wanted) > 0)
        .map(version -> Message.of("Set `kubernetes: %s` in the cluster file.", version));
  }

  /** What {@code host} runs instead of {@code wanted}, as a phrase; empty where it runs that. */
  public static Optional<String> difference(HostFacts host, KubernetesVersion wanted) {
    if (!host.isNode()) {
      return Optional.empty();
    }
    return host.traces().isInUpgrade()
        ? Optional.of("an upgrade of this node has not finished")
        : runs(host)
            .filter(version -> !version.equals(wanted))
            .map(version ->
                "runs Kubernetes %s, but the cluster file specifies %s".formatted(version, wanted));
  }

  /**
   * The version that the nodes of a cluster get next: that of the file, or the next minor of the
   * masters on the way to it. Workers may skip minors. Masters never begin another one before the
   * last is done with: kubeadm would refuse it in the middle.
   *
   * @param known the versions to choose from for a minor between the masters' and the file's
   * @param replaced nodes whose machines are made anew, whatever they run
   * @throws Failure.Refused if a node is ahead of the file, a minor on the way is not known, or a
   *     worker is too old for the masters' next version
   */
  public static KubernetesVersion next(
      ClusterSpec spec, ClusterFacts facts, List<KubernetesVersion> known, Set<NodeName> replaced) {
    Map<NodeName, KubernetesVersion> masters = new TreeMap<>();
    Map<NodeName, KubernetesVersion> workers = new TreeMap<>();
    for (NodeSpec node : spec.nodes()) {
      facts
          .host(node.name())
          .filter(host -> host.isNode() && !replaced.contains(node.name()))
          .flatMap(UpgradePath::runs)
          .ifPresent(version -> (node.isMaster() ? masters : workers).put(node.name(), version));
    }
    refuseWayBack(masters, spec.kubernetes());
    refuseWayBack(workers, spec.kubernetes());
    KubernetesVersion next =
        masters.values().stream()
            .min(Comparator.naturalOrder())
            .map(lowest ->
                unfinished(spec, facts, lowest, replaced)
                    .filter(KubernetesVersion::isSupported)
                    .orElseGet(() -> towards(spec.kubernetes(), lowest, known)))
            .orElse(spec.kubernetes());
    refuseOldWorkers(masters, workers, next);
    return next;
  }

  /** The versions that follow {@code next} on the way to {@code wanted}, with that one. */
  public static List<KubernetesVersion> after(
      KubernetesVersion next, KubernetesVersion wanted, List<KubernetesVersion> known) {
    List<KubernetesVersion> way = new ArrayList<>();
    while (next.compareTo(wanted) < 0) {
      next = towards(wanted, next, known);
      way.add(next);
    }
    return way;
  }

  /**
   * The version that is to be done with first: one that a master is being upgraded to; or that of
   * the masters, {@code lowest}, where one is yet to be finished, or where the cluster still says
   * of itself that it has an older minor.
   */
  private static Optional<KubernetesVersion> unfinished(
      ClusterSpec spec, ClusterFacts facts, KubernetesVersion lowest, Set<NodeName> replaced) {
    KubernetesVersion wanted = spec.kubernetes();
    List<HostFacts> masters =
        spec.masters().stream()
            .filter(master -> !replaced.contains(master.name()))
            .flatMap(master -> facts.host(master.name()).stream())
            .toList();
    KubernetesVersion highest =
        masters.stream()
            .flatMap(host -> runs(host).stream())
            .max(Comparator.naturalOrder())
            .orElse(lowest);
    Optional<KubernetesVersion> begun =
        masters.stream()
            .flatMap(host -> host.kubernetes().upgradesTo().stream())
            .filter(version -> version.compareTo(highest) >= 0 && version.compareTo(wanted) <= 0)
            .min(Comparator.naturalOrder());
    if (begun.isPresent() || highest.compareTo(lowest) > 0 || lowest.compareTo(wanted) >= 0) {
      return begun;
    }
    boolean joins = masters.stream().anyMatch(host -> host.stage() == Stage.JOINED);
    boolean saysOlder =
        wanted.minor() > lowest.minor()
            && facts
                .recorded()
                .filter(said -> said.kubernetes().minor() < lowest.minor())
                .isPresent();
    return joins || saysOlder ? Optional.of(lowest) : Optional.empty();
  }

  private static KubernetesVersion towards(
      KubernetesVersion wanted, KubernetesVersion lowest, List<KubernetesVersion> known) {
    if (wanted.minor() - lowest.minor() <= 1) {
      return wanted;
    }
    int minor = lowest.minor() + 1;
    return known.stream()
        .filter(version -> version.minor() == minor)
        .max(Comparator.naturalOrder())
        .orElseThrow(() ->
            new Failure.Refused(
                UpgradeError.UPGRADE_PATH_UNAVAILABLE,
                "an upgrade from Kubernetes %s to %s must go through 1.%s, but this release of Mainstay has no bundle for that version"
                    .formatted(lowest, wanted, minor),
                "Nothing was changed. First upgrade with a release of Mainstay that supports Kubernetes 1.%s."
                    .formatted(minor)));
  }

  /** Masters go first: meanwhile a worker's kubelet may be three minors older, not more. */
  private static void refuseOldWorkers(
      Map<NodeName, KubernetesVersion> masters,
      Map<NodeName, KubernetesVersion> workers,
      KubernetesVersion next) {
    Optional<KubernetesVersion> now = masters.values().stream().max(Comparator.naturalOrder());
    if (now.isEmpty() || now.get().minor() >= next.minor()) {
      return;
    }
    workers.forEach((name, version) -> {
      if (next.minor() - version.minor() > KUBELET_SKEW) {
        throw new Failure.Refused(
            UpgradeError.VERSION_SKEW_TOO_LARGE,
            "%s runs Kubernetes %s, which is too old for a control plane that runs %s"
                .formatted(name, version, next),
            "Nothing was changed. Set `kubernetes: %s` in the cluster file and apply it first, so that the workers are upgraded to that version."
                .formatted(now.get()));
      }
    });
  }

  private static void refuseWayBack(
      Map<NodeName, KubernetesVersion> versions, KubernetesVersion wanted) {
    versions.entrySet().stream()
        .filter(node -> node.getValue().compareTo(wanted) > 0)
        .min(Map.Entry.comparingByKey())
        .ifPresent(node -> {
          throw new Failure.Refused(
              UpgradeError.DOWNGRADE_NOT_SUPPORTED,
              "%s runs Kubernetes %s, but the cluster file specifies %s, and downgrades are not supported"
                  .formatted(node.getKey(), node.getValue(), wanted),
              "Nothing was changed. Set `kubernetes: %s` in the cluster file."
                  .formatted(node.getValue()));
        });
  }
}
