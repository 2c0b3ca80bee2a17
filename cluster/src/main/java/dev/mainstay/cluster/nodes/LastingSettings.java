package dev.mainstay.cluster.nodes;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeNaming;
import dev.mainstay.model.components.EncryptionFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds settings that are immutable on running masters, or that cannot change in one step. It reads
 * the static pod manifests, so it also works if the API is unavailable or a run was interrupted
 * before it stored the configuration.
 */
public final class LastingSettings {
  private static final String ISSUER = "service-account-issuer";
  public static final String ENCRYPTION = EncryptionFile.FLAG;

  /** A provider that is no plain text comes first. */
  private static final Pattern ENCRYPTS_FIRST =
      Pattern.compile("providers[\"']?:\\s*(\\[\\s*\\{?|-)\\s*[\"']?(?!identity)[a-z]");

  private LastingSettings() {}

  /**
   * Masters get a new flag one after the other: what the first one encrypts the others could not
   * read.
   *
   * @throws Failure.Refused with the way there is
   */
  public static void refuseSuddenEncryption(ClusterSpec spec, ClusterFacts facts) {
    String file = spec.settings().apiServerFiles().getOrDefault(ENCRYPTION, "");
    List<String> without =
        facts
            .hostsOf(spec.masters())
            .filter(HostFacts::isProvisioned)
            .map(host -> host.bindings().manifest("kube-apiserver"))
            .filter(manifest -> !manifest.isEmpty())
            .filter(manifest -> StaticPod.flag(manifest, ENCRYPTION).isEmpty())
            .toList();
    if (!without.isEmpty()
        && facts.members(spec).size() > 1
        && ENCRYPTS_FIRST.matcher(file).find()) {
      throw new Failure.Refused(
          NodeError.ENCRYPTION_NEEDS_TWO_STEPS,
          "apiServer."
              + ENCRYPTION
              + ": encryption cannot be enabled in one step, because masters that do not have the"
              + " key yet could not read what the first master encrypts",
          "Nothing was changed. In the encryption configuration, list the provider `identity: {}`"
              + " before the provider that has the key, and apply that. Then move the provider with"
              + " the key to the top and apply again.");
    }
  }

  /** What {@code host}, a master in use, was made with otherwise than {@code spec} says. */
  public static List<String> otherwise(ClusterSpec spec, HostFacts host) {
    return otherwise(spec, host.bindings().manifests());
  }

  /** The same by the manifests of a master, which are called by their components. */
  public static List<String> otherwise(ClusterSpec spec, Map<String, String> manifests) {
    String apiserver = manifests.getOrDefault("kube-apiserver", "");
    return Stream.of(
            otherwise(
                "nodeNames",
                spec.nodeNames().word(),
                StaticPod.flag(manifests.getOrDefault("etcd", ""), "name")
                    .map(name -> (name.contains(".") ? NodeNaming.FULL : NodeNaming.SHORT).word())),
            otherwise(
                "network.pods",
                spec.network().pods(),
                StaticPod.flag(
                    manifests.getOrDefault("kube-controller-manager", ""), "cluster-cidr")),
            otherwise(
                "network.services",
                spec.network().services(),
                StaticPod.flag(apiserver, "service-cluster-ip-range")),
            // every pod has tokens by the issuer that there was
            otherwise(
                "apiServer." + ISSUER,
                spec.settings()
                    .apiServer()
                    .getOrDefault(
                        ISSUER, "https://kubernetes.default.svc." + spec.network().dnsDomain()),
                StaticPod.flag(apiserver, ISSUER)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> otherwise(String key, Object here, Optional<String> there) {
    return there
        .filter(value -> !value.equals(here.toString()))
        .map(value -> "%s: %s instead of %s".formatted(key, here, value));
  }
}
