package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.tools.DebianPack;
import dev.mainstay.bundle.virtualip.Keepalived;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.Worded;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.file.PodEncryptionKey;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Artifacts that only some clusters need. A pack is fetched or built when a cluster file first uses
 * it. Its content does not depend on the Kubernetes version.
 */
public enum Pack implements Worded {
  /** The {@code helm} binary for masters. */
  HELM,
  /** The image {@code metrics-server}. */
  METRICS_SERVER,
  /** The images {@code local-path-provisioner} and {@code busybox}. */
  LOCAL_STORAGE,
  /** MetalLB's images {@code controller} and {@code speaker}, and its CRDs. */
  LOAD_BALANCER,
  /** The image {@code traefik}, and the CRDs of Traefik and of the Gateway API. */
  INGRESS,
  /** The image {@code kube-router}. */
  NETWORK_POLICY,
  /** Cilium's chart. */
  CILIUM,
  /** keepalived for masters. */
  KEEPALIVED,
  /** The Java runtime of the node controller, for masters. */
  JAVA_RUNTIME,
  /** The node controller, for masters. */
  NODE_CONTROLLER,
  /** rsync, which a node gets when a volume moves from it or to it. */
  RSYNC,
  /** restic, for the backups of volumes. */
  RESTIC,
  /** lego, with which the masters order the certificates of the ingress. */
  LEGO,
  /** {@code wg}, and wireguard-go for kernels without WireGuard. */
  WIREGUARD;

  /** Where nodes have {@link #WIREGUARD}. */
  public static final String WIREGUARD_ON_HOSTS = "/usr/local/lib/mainstay/wireguard";

  /** The packs that fast failover needs. They are the same for fetched and built bundles. */
  public static final List<Pack> FAILOVER = List.of(JAVA_RUNTIME, NODE_CONTROLLER);

  /** The packs of a new cluster whose file has only the required keys. */
  public static final List<Pack> DEFAULT =
      List.of(JAVA_RUNTIME, NODE_CONTROLLER, NETWORK_POLICY, WIREGUARD);

  /** Where masters have Helm. It is not on {@code PATH}, so a user's own Helm stays in use. */
  public static final String HELM_ON_MASTERS = "/usr/local/lib/mainstay/helm";

  /** Present if the pack consists of a Debian package. */
  Optional<DebianPack> debian() {
    return switch (this) {
      case KEEPALIVED -> Optional.of(Keepalived.PACK);
      case RSYNC -> Optional.of(DebianPack.tool("rsync", "3.4.1"));
      case RESTIC -> Optional.of(DebianPack.tool("restic", "0.18.0"));
      case LEGO ->
          Optional.of(
              new DebianPack(
                  "lego",
                  List.of("usr/bin/lego"),
                  Map.of("lego", "4.9.1"),
                  "/usr/local/lib/mainstay/lego",
                  Set.of(Role.MASTER),
                  Map.of()));
      case WIREGUARD ->
          Optional.of(
              new DebianPack(
                  "wireguard-tools",
                  List.of("usr/bin/wg", "usr/bin/wireguard-go"),
                  Map.of("wireguard-tools", "1.0.20210914", "wireguard-go", "0.0.20231211"),
                  WIREGUARD_ON_HOSTS,
                  Set.of(Role.values()),
                  Map.of()));
      default -> Optional.empty();
    };
  }

  /** The version of Cilium's chart. */
  public static final String CILIUM_VERSION = PackSources.CILIUM_VERSION;

  /** The packs that the cluster needs. The defaults of its cluster must be applied. */
  public static Set<Pack> usedBy(ClusterSpec spec) {
    Set<Pack> packs = EnumSet.noneOf(Pack.class);
    for (AddonSpec addon : spec.addons()) {
      if (!(addon.source() instanceof AddonSource.None)) {
        packs.add(HELM);
      }
      addon.builtIn().map(Pack::of).ifPresent(packs::add);
    }
    if (spec.network().plugin() == NetworkSpec.Plugin.CILIUM) {
      packs.addAll(Set.of(HELM, CILIUM));
    }
    if (spec.network().hasPolicyController()) {
      packs.add(NETWORK_POLICY);
    }
    if (PodEncryptionKey.usesHostTunnel(spec)) {
      packs.add(WIREGUARD);
    }
    spec.endpoints().virtualIp().ifPresent(_ -> packs.add(KEEPALIVED));
    if (spec.get(FailoverKeys.FAILOVER).isFast()
        || spec.get(AutopilotKeys.AUTOPILOT).runsOnMasters()) {
      packs.addAll(FAILOVER);
    }
    if (spec.certificates().renewal() == CertificateSpec.Renewal.AUTOMATIC
        && Boolean.TRUE.equals(spec.settings().kubelet().get("serverTLSBootstrap"))) {
      // The masters review the requests for serving certificates with the node controller's
      // program.
      packs.addAll(FAILOVER);
    }
    if (VolumeBackupKeys.of(spec).isPresent()) {
      // The backup agent is a part of the node controller's program.
      packs.add(RESTIC);
      packs.addAll(FAILOVER);
    }
    if (IngressSpec.of(spec).https().isPresent()) {
      packs.add(LEGO);
      packs.addAll(FAILOVER);
    }
    return packs;
  }

  public static Pack of(BuiltInAddon addon) {
    return switch (addon) {
      case METRICS_SERVER -> METRICS_SERVER;
      case LOCAL_STORAGE -> LOCAL_STORAGE;
      case LOAD_BALANCER -> LOAD_BALANCER;
      case INGRESS -> INGRESS;
    };
  }
}
