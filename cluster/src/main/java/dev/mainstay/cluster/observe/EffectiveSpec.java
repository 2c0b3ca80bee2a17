package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.EncryptionState;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.KubeletDefaults;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.FirewallSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.OptOut;
import dev.mainstay.model.Setting;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.model.components.ProfileSettings;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.file.FirewallKeys;
import dev.mainstay.model.file.PodEncryptionKey;
import dev.mainstay.model.provider.NodeGroups;
import java.util.List;
import java.util.Optional;

/**
 * Adds the component settings that a cluster file implies without listing them. Plans and health
 * checks use the result, but the stored configuration contains only what the user wrote.
 */
public final class EffectiveSpec {
  private static final String SIGNED_CERTIFICATE =
      "/var/lib/kubelet/pki/kubelet-server-current.pem";

  /**
   * Marks the configuration that autopilot or the replacement of a server works with. It gets no
   * default that an existing cluster does not have yet, because only a reviewed plan may introduce
   * one.
   */
  public static final Setting<Boolean> AS_APPLIED = Setting.of("as applied", false);

  private EffectiveSpec() {}

  /** The settings that the cluster of {@code file} must run with. */
  public static ClusterSpec of(ClusterSpec file, ClusterFacts facts) {
    return of(file, facts, "");
  }

  /** The same for a plan, which gives the cluster the ID {@code freshId} if no host has one yet. */
  public static ClusterSpec of(ClusterSpec file, ClusterFacts facts, String freshId) {
    String clusterId = facts.clusterId().orElse(freshId);
    ClusterSpec selected = withFirewall(withClusterDefaults(file, clusterId), facts, clusterId);
    selected = withSecretsEncryption(selected, facts, clusterId);
    selected = PodEncryption.withDefault(selected, facts, clusterId);
    ClusterSpec spec = ProfileSettings.addedTo(selected, true);
    if (!canVerifyKubelets(spec, facts)) {
      spec = ProfileSettings.addedTo(selected, false);
    }
    return managesEncryption(selected, facts) ? spec.withDefaults(EncryptionFile.SETTINGS) : spec;
  }

  /**
   * {@code file} with the defaults of a new cluster that decide which artifacts and objects it
   * needs.
   */
  public static ClusterSpec ofNewCluster(ClusterSpec file) {
    return PodEncryptionKey.asNewCluster(withClusterDefaults(file, ClusterIds.generate()));
  }

  /** {@code file} with the administrators of the stored configuration. */
  public static ClusterSpec withStoredAdministrators(ClusterSpec file, ClusterFacts facts) {
    return facts
        .recorded()
        .map(stored ->
            NodeGroups.withAdministrators(file, stored.get(NodeGroups.KEY).keys().administrators()))
        .orElse(file);
  }

  /**
   * What the stored configuration contains for {@code file}. The ID of an earlier cluster does not
   * show whether an apply has encrypted its Secrets by default, so that key is added.
   */
  public static ClusterSpec toStore(ClusterSpec file, ClusterSpec effective, String clusterId) {
    return effective.security().encryptSecrets() && !ClusterIds.hasEncryptionDefaults(clusterId)
        ? OptOut.SECRETS_ENCRYPTION.onByDefault(file)
        : file;
  }

  /**
   * Whether the result of {@link #of} leaves the verification of kubelets to a later plan, because
   * they must first get certificates from the cluster CA.
   */
  public static boolean postponesKubeletVerification(ClusterSpec effective) {
    return !effective.settings().apiServer().containsKey(ProfileSettings.KUBELET_CA)
        && ProfileSettings.addedTo(effective, true)
            .settings()
            .apiServer()
            .containsKey(ProfileSettings.KUBELET_CA);
  }

  /** Once an API server verifies kubelets, one node without a certificate does not undo that. */
  private static boolean canVerifyKubelets(ClusterSpec spec, ClusterFacts facts) {
    List<HostFacts> nodes =
        facts.hosts().values().stream().filter(HostFacts::isProvisioned).toList();
    return nodes.stream()
            .anyMatch(host ->
                host.bindings()
                    .manifest("kube-apiserver")
                    .contains("--" + ProfileSettings.KUBELET_CA + "="))
        || nodes.stream()
            .allMatch(host ->
                KubeletSettings.file(spec, host.node())
                        .sha256()
                        .equals(host.installed().files().get(HostPaths.KUBELET_SETTINGS))
                    && host.bindings().fingerprints().containsKey(SIGNED_CERTIFICATE));
  }

  /** The settings that the stored configuration {@code file} was applied with. */
  static ClusterSpec ofStored(ClusterSpec file, String clusterId) {
    ClusterSpec spec = ProfileSettings.addedTo(withClusterDefaults(file, clusterId), true);
    if (ClusterIds.hasEncryptionDefaults(clusterId) && !hasOwnEncryption(file)) {
      spec = OptOut.SECRETS_ENCRYPTION.onByDefault(spec);
    }
    return spec.security().encryptSecrets() ? spec.withDefaults(EncryptionFile.SETTINGS) : spec;
  }

  /**
   * Whether the API servers use the encryption configuration that Mainstay manages. They keep using
   * it after encryption is turned off, so that an encrypted backup can still be restored.
   *
   * @param file the cluster file, with the effective value of {@code secrets.encrypt}
   */
  public static boolean managesEncryption(ClusterSpec file, ClusterFacts facts) {
    return !hasOwnEncryption(file)
        && (file.security().encryptSecrets()
            || facts
                .hostsOf(file.masters())
                .filter(HostFacts::isNode)
                .map(host -> host.runtime().encryption())
                .anyMatch(state -> state.isConfigured() || !state.providers().isEmpty()));
  }

  /** Whether {@code file} sets the API server's flag itself. */
  public static boolean hasOwnEncryption(ClusterSpec file) {
    return file.settings().apiServer().containsKey(EncryptionFile.FLAG);
  }

  /**
   * An earlier cluster starts to encrypt only while all its masters can be changed, so that the
   * restarts never hold up a repair. Once a master has a key, the change is finished.
   */
  private static ClusterSpec withSecretsEncryption(
      ClusterSpec spec, ClusterFacts facts, String clusterId) {
    List<EncryptionState> masters =
        facts.hostsOf(spec.masters()).map(host -> host.runtime().encryption()).toList();
    if (hasOwnEncryption(spec)
        || ClusterIds.isAdopted(clusterId)
        || masters.stream().anyMatch(EncryptionState::isUsersOwn)) {
      return spec;
    }
    boolean canStart =
        !spec.get(AS_APPLIED)
            && facts.api().isPresent()
            && spec.masters().stream()
                .allMatch(master -> facts.isProvisioned(master) && facts.isReady(master));
    return ClusterIds.hasEncryptionDefaults(clusterId)
            || canStart
            || masters.stream().anyMatch(EncryptionState::mayEncrypt)
        ? OptOut.SECRETS_ENCRYPTION.onByDefault(spec)
        : spec;
  }

  private static ClusterSpec withClusterDefaults(ClusterSpec file, String clusterId) {
    ClusterSpec spec = file.with(file.security().withDefault(ClusterIds.defaultProfile(clusterId)));
    if (ClusterIds.hasEncryptionDefaults(clusterId)) {
      spec = OptOut.NETWORK_POLICIES.onByDefault(spec);
    }
    return ClusterIds.hasFailoverDefaults(clusterId)
        ? KubeletDefaults.addedTo(spec)
            .with(FailoverKeys.FAILOVER, spec.get(FailoverKeys.FAILOVER).fastByDefault())
        : spec;
  }

  private static ClusterSpec withFirewall(ClusterSpec spec, ClusterFacts facts, String clusterId) {
    FirewallSpec firewall = spec.get(FirewallKeys.FIREWALL);
    if (!firewall.enabled().orElse(ClusterIds.hasFirewallDefault(clusterId))) {
      return spec;
    }
    // The host that needs the subnets may be the unreachable one.
    boolean trustsSubnets =
        spec.nodes().stream()
                .anyMatch(node -> facts.hostMatches(node, host -> hasOtherSources(node, host)))
            || (!facts.unreachable().isEmpty()
                && facts.anyHost(host -> host.installed().hasFile(HostPaths.FIREWALL_SUBNETS)));
    return spec.with(
        FirewallKeys.FIREWALL,
        new FirewallSpec(Optional.of(true), firewall.allow(), trustsSubnets));
  }

  /**
   * An IPv6 host may send from any of its addresses in a subnet, including temporary ones. It
   * avoids a deprecated one (RFC 6724, rule 3), which is how keepalived adds a virtual IP.
   */
  private static boolean hasOtherSources(NodeSpec node, HostFacts host) {
    List<String> deprecated =
        List.of(host.settings().hazards().getOrDefault("deprecated-addresses", "").split(",", -1));
    return Cidr.around(node.address() + "/64")
        .filter(subnet ->
            host.bindings().local().stream()
                    .filter(
                        text -> text.equals(node.address().value()) || !deprecated.contains(text))
                    .flatMap(text -> Address.parse(text).stream())
                    .filter(subnet::contains)
                    .count()
                > 1)
        .isPresent();
  }
}
