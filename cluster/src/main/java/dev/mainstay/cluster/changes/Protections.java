package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.facts.EncryptionState;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.OptOut;
import dev.mainstay.model.Profile;
import dev.mainstay.model.SecuritySpec;
import dev.mainstay.model.components.ProfileSettings;
import dev.mainstay.model.file.FirewallKeys;
import dev.mainstay.model.file.PodEncryptionKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the protections that a cluster would lose because its file omits a key, as an outdated
 * checkout does. Such a plan needs consent. A file that turns a protection off is consent enough.
 * Pure.
 */
final class Protections {
  private static final List<Protection> ALL =
      List.of(
          new Protection(
              "network.policies",
              "the enforcement of NetworkPolicies",
              spec -> spec.network().hasPolicyController(),
              file -> file.get(OptOut.NETWORK_POLICIES),
              (_, host) -> host.runtime().hasPolicyRules()),
          new Protection(
              "network.firewall",
              "the firewall",
              spec -> spec.get(FirewallKeys.FIREWALL).isEnabled(),
              file -> file.get(FirewallKeys.FIREWALL).enabled().isPresent(),
              (_, host) -> host.installed().hasFile(HostService.FIREWALL.unitFile())),
          new Protection(
              "network.encrypt",
              "the encryption of pod traffic",
              spec -> spec.get(PodEncryptionKey.ENCRYPT).orElse(false),
              file -> file.get(PodEncryptionKey.ENCRYPT).isPresent(),
              (_, host) -> host.runtime().tunnel().carriesTraffic()),
          new Protection(
              "secrets.encrypt",
              "the encryption of Secrets",
              spec -> spec.security().encryptSecrets() || EffectiveSpec.hasOwnEncryption(spec),
              file -> file.get(OptOut.SECRETS_ENCRYPTION),
              (_, host) -> encryptsSecrets(host.runtime().encryption())),
          profile(Profile.BASELINE),
          profile(Profile.CIS),
          new Protection(
              "etcd.backup.recipient",
              "the encryption of etcd backups",
              spec -> !spec.etcdBackup().recipients().isEmpty(),
              file -> file.etcdBackup().every().isEmpty(),
              (_, _) -> false),
          new Protection(
              "etcd.backup.s3",
              "the upload of etcd backups",
              spec -> spec.etcdBackup().uploadsTo().isPresent(),
              file -> file.etcdBackup().every().isEmpty(),
              (_, _) -> false));

  /**
   * @param key the name for {@code --accept-loss}
   * @param isOn gets a configuration with the defaults of its cluster
   * @param isChosen whether a file that does not have the protection says so explicitly
   * @param isOnHost gets the file and a node. The stored configuration alone is not enough, because
   *     it is unknown while the API is down, and outdated after an etcd restore
   */
  private record Protection(
      String key,
      String what,
      Predicate<ClusterSpec> isOn,
      Predicate<ClusterSpec> isChosen,
      BiPredicate<ClusterSpec, HostFacts> isOnHost) {
    boolean isDropped(ClusterState cluster) {
      ClusterSpec file = cluster.file();
      return !isChosen.test(file)
          // The API server keeps the flag for encrypted Secrets after they are decrypted.
          && !isOn.test(cluster.spec().with(file.settings()))
          && (cluster.facts().recorded().filter(isOn).isPresent()
              || cluster
                  .facts()
                  .anyHost(host -> host.isProvisioned() && isOnHost.test(file, host)));
    }
  }

  private Protections() {}

  static List<Loss> dropped(ClusterState cluster) {
    Stream<Protection> domains =
        cluster.facts().recorded().flatMap(stored -> IngressSpec.of(stored).https()).stream()
            .flatMap(https -> https.domains().stream())
            .map(Protections::https);
    return Stream.concat(ALL.stream(), domains)
        .filter(protection -> protection.isDropped(cluster))
        .map(protection ->
            Loss.ofProtection(
                protection.key(),
                protection.what() + ", because the cluster file omits " + protection.key()))
        .toList();
  }

  private static boolean encryptsSecrets(EncryptionState master) {
    return master.flag().isPresent() && (master.isUsersOwn() || master.mayEncrypt());
  }

  private static Protection https(String domain) {
    return new Protection(
        "addons.ingress.https",
        "HTTPS for " + domain,
        spec ->
            IngressSpec.of(spec)
                .https()
                .filter(https -> https.domains().contains(domain))
                .isPresent(),
        // Autopilot changes no add-on, and its configuration is newer than a restored one.
        file -> !file.has(BuiltInAddon.INGRESS) || file.get(EffectiveSpec.AS_APPLIED),
        (_, _) -> false);
  }

  private static Protection profile(Profile profile) {
    return new Protection(
        "profile",
        "the profile " + profile.word(),
        spec -> spec.security().profileOrNone().compareTo(profile) >= 0,
        file -> file.security().profile().isPresent(),
        (file, host) -> hasFlagsOf(profile, file, host));
  }

  /** Whether the API server has all flags that {@code profile} would add to those of the file. */
  private static boolean hasFlagsOf(Profile profile, ClusterSpec file, HostFacts host) {
    Map<String, String> added =
        new HashMap<>(
            ProfileSettings.addedTo(file.with(new SecuritySpec(false, Optional.of(profile))), true)
                .settings()
                .apiServer());
    added.keySet().removeAll(file.settings().apiServer().keySet());
    String manifest = host.bindings().manifest("kube-apiserver");
    return !added.isEmpty()
        && added.entrySet().stream()
            .allMatch(flag ->
                StaticPod.flag(manifest, flag.getKey()).equals(Optional.of(flag.getValue())));
  }
}
