package dev.mainstay.cluster.nodes.settings;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.Stored;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.stored.StoredSettings;
import dev.mainstay.model.ClusterSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Plans the upload of the settings that kubeadm uses for joins and upgrades. */
public record PlanSettings(ClusterSpec spec, ClusterFacts facts, PlanDraft draft) {
  public static final String SETTINGS = "cluster/settings";

  /** Whether kubeadm knows the settings of the file. */
  public boolean hasSettingsStored() {
    return isStored(spec, facts, Stored::controlPlane, this::hasSameFlags)
        && isStored(
            spec,
            facts,
            Stored::kubelet,
            before -> before.settings().kubelet().equals(spec.settings().kubelet()));
  }

  /** Whether kube-proxy has other settings than the file. */
  public static boolean changesKubeProxy(ClusterSpec spec, ClusterFacts facts) {
    return !isStored(
        spec,
        facts,
        Stored::kubeProxy,
        before -> before.settings().kubeProxy().equals(spec.settings().kubeProxy()));
  }

  /**
   * Whether kubeadm has {@code part} of the file's settings.
   *
   * @param isSame decides by the stored configuration if nothing was uploaded since the cluster was
   *     created
   */
  private static boolean isStored(
      ClusterSpec spec,
      ClusterFacts facts,
      Function<Stored, String> part,
      Predicate<ClusterSpec> isSame) {
    String told = facts.api().map(ClusterApi::stored).map(part).orElse("");
    return told.isEmpty()
        ? facts.recorded().map(isSame::test).orElse(true)
        : told.equals(part.apply(StoredSettings.of(spec)));
  }

  /**
   * Lets kubeadm know of settings that changed, so that masters which join have them too. After a
   * restore of a backup from before an upgrade, the cluster's own version is older than its nodes.
   *
   * @param upgrades whether this plan upgrades masters: kubeadm stores the new version then
   * @param apiComesBack whether nodes join while the stored settings are unknown, because the API
   *     is down until moved masters reconnect
   */
  public void uploadSettings(Set<String> after, boolean upgrades, boolean apiComesBack) {
    Optional<ClusterSpec> recorded = facts.recorded();

    boolean isOlder =
        !upgrades && recorded.filter(it -> !it.kubernetes().equals(spec.kubernetes())).isPresent();
    if (!isOlder && !apiComesBack && hasSettingsStored()) {
      return;
    }
    draft.add(
        SETTINGS,
        Steps.onCluster(
            SETTINGS + "/kubeadm-config",
            isOlder ? StepReason.VERSION_DIFFERS : StepReason.SETTINGS_DIFFER,
            isOlder
                ? "update %s%sthe node join settings to %s (currently %s)"
                    .formatted(
                        spec.network().hasKubeProxy() ? "kube-proxy, " : "",
                        spec.network().dns().managed() ? "CoreDNS and " : "",
                        spec.kubernetes(),
                        recorded.map(ClusterSpec::kubernetes).map(String::valueOf).orElse(""))
                : "store the settings for joining nodes in the ConfigMaps kubeadm-config and"
                    + " kubelet-config",
            after,
            new UploadConfig(UploadConfig.Settings.NODES, isOlder ? addons() : List.of())));
  }

  /** Those that the cluster has, or that an earlier step restores. */
  private List<String> addons() {
    ClusterApi api = facts.api().orElseThrow();
    return ClusterHealth.kubeadmAddons(spec).stream()
        .filter(addon ->
            api.hasWorkload(addon) || ClusterHealth.missingAddons(spec, api).contains(addon))
        .toList();
  }

  /**
   * Lets kubeadm know the file's flags before it makes the static pods of another version: an
   * interrupted upgrade may have uploaded other flags than the stored configuration has.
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
            Steps.onCluster(
                phase + "/settings",
                StepReason.SETTINGS_DIFFER,
                "store the control plane settings in the ConfigMap kubeadm-config",
                after,
                new UploadConfig(UploadConfig.Settings.CONTROL_PLANE, List.of()))));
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
}
