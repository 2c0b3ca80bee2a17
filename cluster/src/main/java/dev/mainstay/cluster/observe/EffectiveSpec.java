package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.hosts.ClusterIds;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.HostPaths;
import dev.mainstay.cluster.hosts.KubeletDefaults;
import dev.mainstay.cluster.hosts.KubeletSettings;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.FirewallSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.model.components.ProfileSettings;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.file.FirewallKeys;
import java.util.List;
import java.util.Optional;

/**
 * Adds the component settings that a cluster file implies without listing them. Plans and health
 * checks use the result, but the stored configuration contains only what the user wrote.
 */
public final class EffectiveSpec {
  private static final String SIGNED_CERTIFICATE =
      "/var/lib/kubelet/pki/kubelet-server-current.pem";

  private EffectiveSpec() {}

  /** The settings that the cluster of {@code file} must run with. */
  public static ClusterSpec of(ClusterSpec file, ClusterFacts facts) {
    return of(file, facts, "");
  }

  /** The same for a plan, which gives the cluster the ID {@code freshId} if no host has one yet. */
  public static ClusterSpec of(ClusterSpec file, ClusterFacts facts, String freshId) {
    String clusterId = facts.clusterId().orElse(freshId);
    ClusterSpec selected = withFirewall(withClusterDefaults(file, clusterId), facts, clusterId);
    ClusterSpec spec = ProfileSettings.addedTo(selected, true);
    if (!canVerifyKubelets(spec, facts)) {
      spec = ProfileSettings.addedTo(selected, false);
    }
    return managesEncryption(file, facts) ? spec.withDefaults(EncryptionFile.SETTINGS) : spec;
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
    return file.security().encryptSecrets() ? spec.withDefaults(EncryptionFile.SETTINGS) : spec;
  }

  /**
   * Whether the API servers use the encryption configuration that Mainstay manages. They keep using
   * it after encryption is turned off, so that an encrypted backup can still be restored.
   */
  public static boolean managesEncryption(ClusterSpec file, ClusterFacts facts) {
    return !file.settings().apiServer().containsKey(EncryptionFile.FLAG)
        && (file.security().encryptSecrets()
            || facts
                .hostsOf(file.masters())
                .filter(HostFacts::isNode)
                .map(host -> host.runtime().encryption())
                .anyMatch(state -> state.isConfigured() || !state.providers().isEmpty()));
  }

  private static ClusterSpec withClusterDefaults(ClusterSpec file, String clusterId) {
    ClusterSpec spec = file.with(file.security().withDefault(ClusterIds.defaultProfile(clusterId)));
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
