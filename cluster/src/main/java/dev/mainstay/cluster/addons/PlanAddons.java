package dev.mainstay.cluster.addons;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.Stored;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ClusterHealth;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.cluster.stored.StoredSettings;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Plans the changes that go through the Kubernetes API: the pod network, DNS and the stored
 * configuration.
 */
public final class PlanAddons {
  public static final String ADDONS = "cluster/addons";
  public static final String SETTINGS = "cluster/settings";

  /**
   * The parts of the plan that add-on steps depend on.
   *
   * @param founds whether this plan provisions the first master of a new cluster
   * @param serving the steps after which a provisioned master responds and all masters are upgraded
   * @param founded the steps of {@code serving}, and those that upgrade, reconfigure or reboot
   *     running nodes
   * @param empties whether nodes that stay in the cluster are temporarily drained
   * @param joins the step after which the cluster has a second schedulable node; empty if no node
   *     joins
   * @param settled the steps after which no master joins and no node is removed
   */
  public record Surroundings(
      boolean founds,
      Set<String> serving,
      Set<String> founded,
      boolean empties,
      Optional<String> joins,
      Set<String> settled) {
    public Surroundings {
      serving = Set.copyOf(serving);
      founded = Set.copyOf(founded);
      settled = Set.copyOf(settled);
    }
  }

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final ClusterDescription description;
  private final String clusterId;
  private final PlanDraft draft;

  public PlanAddons(
      ClusterSpec spec,
      ClusterFacts facts,
      ClusterDescription description,
      String clusterId,
      PlanDraft draft) {
    this.spec = spec;
    this.facts = facts;
    this.description = description;
    this.clusterId = clusterId;
    this.draft = draft;
  }

  /** Whether kubeadm knows the settings of the file. */
  public boolean hasSettingsStored() {
    return isStored(Stored::controlPlane, this::hasSameFlags)
        && isStored(
            Stored::kubelet,
            before -> before.settings().kubelet().equals(spec.settings().kubelet()));
  }

  /**
   * Whether kubeadm was told {@code part} of the file's settings.
   *
   * @param isSame says it by the recorded file, where kubeadm was told nothing since the cluster
   *     was made
   */
  private boolean isStored(Function<Stored, String> part, Predicate<ClusterSpec> isSame) {
    return isStored(spec, facts, part, isSame);
  }

  /** Whether kube-proxy has other settings than the file. */
  public static boolean changesKubeProxy(ClusterSpec spec, ClusterFacts facts) {
    return !isStored(
        spec,
        facts,
        Stored::kubeProxy,
        before -> before.settings().kubeProxy().equals(spec.settings().kubeProxy()));
  }

  private static boolean isStored(
      ClusterSpec spec,
      ClusterFacts facts,
      Function<Stored, String> part,
      Predicate<ClusterSpec> isSame) {
    String told = facts.api().map(ClusterApi::stored).map(part).orElse("");
    return told.isEmpty()
        ? facts.api().flatMap(ClusterApi::recorded).map(isSame::test).orElse(true)
        : told.equals(part.apply(StoredSettings.of(spec)));
  }

  /**
   * Lets kubeadm know of settings that changed, so that masters which join have them too. After a
   * restore of a backup from before an upgrade, the cluster's own version is older than its nodes.
   *
   * @param upgrades whether this plan upgrades masters: kubeadm stores the new version then
   * @param apiComesBack whether nodes join while the stored settings are unknown, because the API
   *     is down until moved masters reconnect
   * @return the step; empty where nothing changed
   */
  public Optional<String> uploadSettings(
      Set<String> after, boolean upgrades, boolean apiComesBack) {
    Optional<ClusterSpec> recorded = facts.api().flatMap(ClusterApi::recorded);
    if (recorded.isEmpty() && !apiComesBack && hasSettingsStored()) {
      return Optional.empty();
    }
    boolean isOlder =
        !upgrades && recorded.filter(it -> !it.kubernetes().equals(spec.kubernetes())).isPresent();
    List<String> missing =
        facts.api().map(api -> ClusterHealth.missingAddons(spec, api)).orElse(List.of());
    if (!isOlder && !apiComesBack && missing.isEmpty() && hasSettingsStored()) {
      return Optional.empty();
    }
    return Optional.of(
        draft.add(
            SETTINGS,
            new Step<>(
                SETTINGS + "/kubeadm-config",
                "",
                isOlder ? StepReason.VERSION_DIFFERS : StepReason.SETTINGS_DIFFER,
                isOlder
                    ? "update %s%sthe node join settings to %s (currently %s)"
                        .formatted(
                            spec.network().hasKubeProxy() ? "kube-proxy, " : "",
                            spec.network().dns().managed() ? "CoreDNS and " : "",
                            spec.kubernetes(),
                            recorded.map(ClusterSpec::kubernetes).map(String::valueOf).orElse(""))
                    : missing.isEmpty()
                        ? "store the settings for joining nodes in the ConfigMaps kubeadm-config"
                            + " and kubelet-config"
                        : "recreate the missing add-ons: %s"
                            .formatted(String.join(" and ", missing)),
                Disruption.NONE,
                after,
                new AddonAction.UploadConfig(
                    AddonAction.Settings.NODES, isOlder ? addons(missing) : missing))));
  }

  /** Those that the cluster has, and {@code missing}. */
  private List<String> addons(List<String> missing) {
    return ClusterHealth.kubeadmAddons(spec).stream()
        .filter(addon ->
            missing.contains(addon)
                || facts.api().filter(api -> api.hasWorkload(addon)).isPresent())
        .toList();
  }

  /**
   * Lets kubeadm know the file's flags before it makes the static pods of another version: an
   * upgrade that broke off may have left it others than the cluster has recorded.
   *
   * @param phase the one that the step belongs to
   * @return the step; empty where no API answers that could be told
   */
  public Optional<String> uploadFlags(String phase, Set<String> after) {
    if (facts.api().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        draft.add(
            phase,
            new Step<>(
                phase + "/settings",
                "",
                StepReason.SETTINGS_DIFFER,
                "store the control plane settings in the ConfigMap kubeadm-config",
                Disruption.NONE,
                after,
                new AddonAction.UploadConfig(AddonAction.Settings.CONTROL_PLANE, List.of()))));
  }

  private boolean hasSameFlags(ClusterSpec before) {
    return before.settings().apiServer().equals(spec.settings().apiServer())
        && before.settings().apiServerVolumes().equals(spec.settings().apiServerVolumes())
        && before.settings().controllers().equals(spec.settings().controllers())
        && before.settings().etcd().equals(spec.settings().etcd())
        // a flag can outlast the setting that implied it, and only an upload records that
        && before.security().equals(spec.security())
        && before.network().dns().managed() == spec.network().dns().managed()
        && before.certSANs().equals(spec.certSANs());
  }

  /** Adds the steps that are needed. */
  public void plan(Surroundings around) {
    Set<String> last = new HashSet<>(around.settled());
    describeFounding(around).ifPresent(last::add);
    PlanDns dns = new PlanDns(spec, facts, draft);
    Optional<String> forwarding = dns.forwardToHosts(around);
    Optional<String> network = applyNetwork(around);
    network.ifPresent(last::add);
    Optional<String> settings = dns.configure(around, forwarding, network);
    settings.ifPresent(last::add);
    dns.spread(around, network, settings).ifPresent(last::add);
    last.addAll(markNodes(around));
    configureKubeProxy(around).ifPresent(last::add);
    boolean same =
        facts.api().map(api -> description.isStoredIn(api.description(), clusterId)).orElse(false);
    if (!same) {
      add(
          "description",
          StepReason.DESCRIPTION_DIFFERS,
          "store the cluster configuration in the ConfigMap kube-system/mainstay",
          last,
          new AddonAction.Describe(description.manifest(clusterId)));
    }
  }

  private String add(
      String name, StepReason reason, String what, Set<String> after, Action action) {
    return draft.add(
        ADDONS, new Step<>(ADDONS + "/" + name, "", reason, what, Disruption.NONE, after, action));
  }

  /**
   * Until all nodes have joined the cluster would not know what it was made with, and any file
   * would do.
   */
  private Optional<String> describeFounding(Surroundings around) {
    boolean unmade = facts.api().map(api -> api.description().isBlank()).orElse(around.founds());
    if (!unmade || around.joins().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        add(
            "making",
            StepReason.DESCRIPTION_DIFFERS,
            "store the immutable settings in the ConfigMap kube-system/mainstay",
            around.founded(),
            new AddonAction.Describe(
                description.foundingManifest(clusterId, facts.founder(spec)))));
  }

  private Optional<String> applyNetwork(Surroundings around) {
    boolean same =
        facts.api().map(api -> description.hasNetworkOf(api.description())).orElse(false);
    if (same || description.networkManifests().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        add(
            "network",
            StepReason.NETWORK_DIFFERS,
            "apply the pod network manifests: " + spec.network().plugin().word(),
            around.founded(),
            new AddonAction.ApplyNetwork(description.networkManifests())));
  }

  private Optional<String> configureKubeProxy(Surroundings around) {
    if (!changesKubeProxy(spec, facts)) {
      return Optional.empty();
    }
    return Optional.of(
        add(
            "kube-proxy",
            StepReason.SETTINGS_DIFFER,
            "apply the new kube-proxy settings with a rolling restart of its pods",
            around.serving(),
            new AddonAction.ConfigureKubeProxy()));
  }

  /**
   * What a node takes over from the Node that it had, or from the machine that it replaces, is
   * known in this plan alone: it waits for nobody else's steps, which may fail.
   */
  private Set<String> markNodes(Surroundings around) {
    Set<String> all = draft.ids();
    Set<String> steps = new HashSet<>();
    List<String> others = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      List<String> changes =
          MarkNodes.changes(spec, facts, node, facts.api().flatMap(ClusterApi::recorded));
      if (MarkNodes.former(spec, facts, node).isPresent() && !changes.isEmpty()) {
        Set<String> after = new HashSet<>(around.serving());
        after.addAll(draft.ids(node.name()));
        steps.add(markNodes(node.name().value(), changes, after));
      } else {
        others.addAll(changes);
      }
    }
    if (!others.isEmpty()) {
      steps.add(markNodes("", others, all));
    }
    return steps;
  }

  private String markNodes(String node, List<String> changes, Set<String> after) {
    return draft.add(
        ADDONS,
        new Step<>(
            ADDONS + "/labels" + (node.isEmpty() ? "" : "/" + node),
            node,
            StepReason.LABELS_DIFFER,
            "change labels, annotations and taints: "
                + String.join(" ", changes).replace(" --", ";").replaceFirst(";$", ""),
            Disruption.NONE,
            after,
            new AddonAction.MarkNodes(changes)));
  }
}
