package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Domain;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.UpgradeSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Declares the top level of the cluster file. The stored configuration lists keys in the order of
 * their declaration and is compared as text, so do not reorder existing keys.
 */
final class ClusterKeys {
  /** For {@code onChange}. */
  static final String IMMUTABLE = "The key is immutable. `mainstay apply` refuses the change.";

  private static final Key<ClusterSpec> CERTIFICATES =
      section("certificates", "Settings for the certificates that kubeadm issues.")
          .containing(
              List.of(
                  key(
                          "validity",
                          Type.DURATION,
                          "The validity period of certificates, after which they expire. The"
                              + " minimum is 15 seconds. The maximum is the validity period of the"
                              + " CAs, `caValidity`.")
                      .byDefault(GoDuration.text(CertificateSpec.DEFAULT.validity()))
                      .defaultRule("That is 365 days.")
                      .example("certificates: {validity: 90d}")
                      .onChange(
                          "Each certificate gets the new validity period when it is next renewed.")
                      .storedAs(spec -> GoDuration.text(spec.certificates().validity())),
                  key(
                          "caValidity",
                          Type.DURATION,
                          "The validity period of the CA certificates, after which they expire.")
                      .byDefault(GoDuration.text(CertificateSpec.DEFAULT.caValidity()))
                      .defaultRule("That is ten years.")
                      .example("certificates: {caValidity: 7300d}")
                      .onChange(
                          "The existing CAs do not change. The new validity applies to the CAs that"
                              + " `mainstay certs rotate-ca` generates.")
                      .storedAs(spec -> GoDuration.text(spec.certificates().caValidity())),
                  key(
                          "certSANs",
                          Type.listOf("list of DNS names and IP addresses", Type.STRING),
                          "Additional DNS names and IP addresses at which clients reach the API"
                              + " server. Mainstay adds them to the API server certificate as"
                              + " subject alternative names (SANs).")
                      .example("certificates: {certSANs: [k8s.example.com, 203.0.113.10]}")
                      .onChange(
                          "If you add a name, the API server certificate is reissued on one master"
                              + " at a time. Removing a name does not reissue the certificate, so"
                              + " the removed name stays in the certificate until you add another"
                              + " name.")
                      .storedAs(spec -> spec.certificates().certSANs()),
                  key(
                          "renewal",
                          Type.choice(List.of("automatic", "manual")),
                          "With `automatic`, each node [renews its own"
                              + " certificates](../tasks/certificates.md#automatic-renewal) before"
                              + " they expire. With `manual`, certificates are renewed only when"
                              + " you run `mainstay apply` or `mainstay certs renew`.")
                      .byDefault("automatic")
                      .example("certificates: {renewal: manual}")
                      .onChange(
                          "If you switch to `automatic`, Mainstay installs a systemd timer on every"
                              + " node to renew the certificates. If you switch to `manual`,"
                              + " Mainstay removes the timer.")
                      .storedAs(spec -> spec.certificates().renewal().word())));

  private static final Key<ClusterSpec> UPGRADE =
      section("upgrade", "Settings for rolling upgrades and other changes to running nodes.")
          .containing(
              List.of(
                  key(
                          "maxUnavailable",
                          Type.json("number or percentage", "integer", "string")
                              .with("pattern", "^(" + UpgradeSpec.FORM + ")$"),
                          "The number of workers that may be unavailable at the same time while"
                              + " Mainstay upgrades, reboots or reconfigures them. A percentage is"
                              + " rounded down, but the result is at least one worker. Mainstay"
                              + " always changes masters one at a time.")
                      .byDefault(UpgradeSpec.DEFAULT.maxUnavailable())
                      .example("upgrade: {maxUnavailable: 25%}")
                      .onChange("The change takes effect immediately.")
                      .storedAs(spec -> spec.upgrade().maxUnavailable())));

  private static final List<Key<ClusterSpec>> CORE =
      List.of(
          key(
                  "apiVersion",
                  Type.choice(List.of(ClusterFileText.API_VERSION)),
                  "The version of the file format.")
              .byDefault(ClusterFileText.API_VERSION)
              .example("apiVersion: " + ClusterFileText.API_VERSION)
              .onChange("Adding or removing the key has no effect.")
              .storedAs(_ -> Optional.of(ClusterFileText.API_VERSION)),
          key(
                  "kind",
                  Type.choice(List.of("Cluster")),
                  "The kind of object that the file describes.")
              .byDefault("Cluster")
              .example("kind: Cluster")
              .onChange("Adding or removing the key has no effect.")
              .storedAs(_ -> Optional.of("Cluster")),
          key("name", Type.DNS_LABEL, "The name of the cluster.")
              .required()
              .elsewhereCalled("clustername")
              .example("name: demo")
              .onChange(IMMUTABLE)
              .storedAs(spec -> spec.name().value()),
          key(
                  "domain",
                  Type.STRING,
                  "The DNS domain of the node names. Node"
                      + " `m1` in the domain `demo.internal` has the Kubernetes name"
                      + " `m1.demo.internal`.")
              .defaultRule("`NAME.internal`, where NAME is the name of the cluster.")
              .example("domain: k8s.example.com")
              .onChange(IMMUTABLE)
              .storedAs(spec ->
                  Optional.of(spec.domain())
                      .filter(domain -> !domain.equals(spec.name().defaultDomain()))
                      .map(Domain::value)),
          key(
                  "kubernetes",
                  Type.matching(
                      "version",
                      KubernetesVersion.SUPPORTED_MINORS.stream()
                          .map(String::valueOf)
                          .collect(Collectors.joining("|", "^v?1\\.(", ")\\.[0-9]+$"))),
                  "The Kubernetes version: any patch release of 1.%d to 1.%d."
                      .formatted(
                          KubernetesVersion.SUPPORTED_MINORS.getFirst(),
                          KubernetesVersion.SUPPORTED_MINORS.getLast()))
              .required()
              .elsewhereCalled("version", "versions", "kubernetesversion", "kubeversion")
              .example("kubernetes: " + KubernetesVersion.DEFAULT)
              .onChange(
                  "Mainstay performs a rolling upgrade. You can keep using the cluster during the"
                      + " upgrade.")
              .storedAs(spec -> spec.kubernetes().toString()),
          SshKeys.OF_CLUSTER,
          NodeKeys.MASTERS,
          NodeKeys.WORKERS,
          NetworkKeys.NETWORK,
          DnsKeys.DNS,
          ComponentKeys.KUBELET,
          ComponentKeys.API_SERVER,
          ComponentKeys.CONTROLLER_MANAGER,
          ComponentKeys.SCHEDULER,
          ComponentKeys.KUBE_PROXY,
          ContainerdKeys.CONTAINERD,
          CERTIFICATES,
          EtcdKeys.ETCD,
          UPGRADE,
          DeliveryKeys.DELIVERY,
          DeliveryKeys.ARTIFACT_MIRROR,
          DeliveryKeys.UPSTREAM,
          SecurityKeys.SECRETS,
          SecurityKeys.PROFILE,
          AddonKeys.ADDONS);

  /** Add the key of a new feature here, anywhere in the list. */
  private static final List<Key<ClusterSpec>> FEATURES =
      List.of(
          CloudKeys.PROVIDER.key(),
          FailoverKeys.FAILOVER.key(),
          AutopilotKeys.AUTOPILOT.key(),
          ProviderKeys.PROVIDER,
          NodeKeys.SPARES,
          PoolKeys.POOLS,
          HostKeys.HOST,
          VolumeKeys.API_SERVER,
          VolumeBackupKeys.VOLUMES.key(),
          StaticPodKeys.STATIC_PODS,
          key(
                  "nodeNames",
                  Type.choice(List.of("full", "short")),
                  "With `full`, the Kubernetes name of node `m1` is `m1.DOMAIN`. With `short`, it"
                      + " is `m1`, as in most clusters that were created with kubeadm alone.")
              .byDefault("full")
              .example("nodeNames: short")
              .onChange(IMMUTABLE)
              .storedAs(spec -> spec.nodeNames().word()),
          key(
                  "adopt",
                  Type.matching("`sha256:` and 64 hexadecimal digits", "^sha256:[0-9a-f]{64}$"),
                  "Allows `mainstay apply` to [adopt](../tasks/adopt.md) the running kubeadm"
                      + " cluster whose `/etc/kubernetes/pki/ca.crt` has this digest. `mainstay"
                      + " adopt` writes the key.")
              .example("adopt: sha256:" + "0123456789abcdef".repeat(4))
              .onChange("You can remove the key once the cluster is adopted.")
              .notStored());

  static final List<Key<ClusterSpec>> ALL =
      Stream.of(CORE, EndpointKeys.ALL, FEATURES).flatMap(List::stream).toList();

  private ClusterKeys() {}
}
