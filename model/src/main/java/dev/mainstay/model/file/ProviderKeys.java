package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.model.provider.SshPublicKey;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Declares {@code provider}. */
final class ProviderKeys {
  private static final String EXAMPLE =
      """
      provider:
        hetzner: {token: {env: HCLOUD_TOKEN}}
        machine: {type: [cpx22, cpx32], locations: [fsn1, nbg1, hel1], image: debian-12}
      """;

  private static final Type SSH_KEYS = Type.listOf("list of SSH public keys", Type.STRING);
  private static final String EXAMPLE_KEYS =
      "[ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExample0]";

  static final int HIGHEST_NUMBER = 900_000;

  static final String REPLACES =
      "Nodes whose servers no longer match are outdated. An apply replaces them one at a time.";

  static final List<Key<MachineSpec>> MACHINE =
      List.of(
          key(
                  "type",
                  Type.STRING.orList(),
                  "The server types. Mainstay uses the first one that is available.")
              .storedAs(MachineSpec::types),
          key(
                  "locations",
                  Type.STRING.orList(),
                  "The locations or hosts over which each group is spread.")
              .storedAs(MachineSpec::locations),
          key("image", Type.STRING, "The operating system image, which must have cloud-init.")
              .storedAs(machine -> unlessEmpty(machine.image())));

  static final List<Key<NodeGroups>> SHARED =
      List.of(
          key(
                  "machine",
                  Type.mapping(MACHINE),
                  "The servers to create. All three keys are required here, and a pool can override"
                      + " each of them.")
              .required()
              .onChange(REPLACES)
              .storedAs(groups -> Key.write(MACHINE, groups.machine())),
          key(
                  "allow",
                  Type.listOf("list of IP addresses and networks", Type.STRING),
                  "The sources that may reach SSH and the API through the provider's firewall."
                      + " Include the control machine.")
              .defaultRule("All sources.")
              .example(EXAMPLE + "  allow: [203.0.113.0/24]")
              .onChange("Mainstay changes the provider's firewall.")
              .storedAs(groups -> groups.allow().stream().map(Cidr::toString).toList()),
          key(
                  "sshKeys",
                  SSH_KEYS,
                  "The keys that may [log in to the servers](../tasks/server-logins.md) of groups,"
                      + " besides those of `administrators`. List those of your team, of CI and of"
                      + " autopilot.")
              .example(EXAMPLE + "  sshKeys: " + EXAMPLE_KEYS)
              .onChange(
                  "Mainstay adds and removes the keys on all servers of groups. It never removes"
                      + " the key that it has logged in with, or a key that it did not add.")
              .storedAs(groups -> groups.keys().listed()),
          key(
                  "maxMonthly",
                  Type.integer(1, 100_000_000),
                  "The highest monthly list price of all servers, in the provider's currency and"
                      + " without tax.")
              .defaultRule("No limit.")
              .example(EXAMPLE + "  maxMonthly: 300")
              .onChange("A lower limit deletes no server.")
              .storedAs(NodeGroups::maxMonthly),
          key(
                  "id",
                  Type.DNS_LABEL,
                  "The label `mainstay-id` of the cluster's servers. `init` writes a new one, so"
                      + " that its file cannot act on another cluster of the same name.")
              .defaultRule("Mainstay generates the ID, and stores it in the cluster.")
              .example(EXAMPLE + "  id: 0b6f4c1e-5d27-4a83-9c10-7e2f8a3b6d54")
              .onChange(
                  "With another ID, Mainstay does not find the cluster's servers. It leaves them"
                      + " alone.")
              .storedAs(groups -> unlessEmpty(groups.id())),
          key(
                  "lastNumbers",
                  Type.mapOf("mapping of group names to integers", Type.integer(0, HIGHEST_NUMBER)),
                  "New nodes of a group get a higher number than this.")
              .defaultRule("Mainstay stores the highest numbers in the cluster.")
              .example(EXAMPLE + "  lastNumbers: {app: 100}")
              .onChange("A number that is lower than the stored one is ignored.")
              .storedAs(NodeGroups::lastNumbers),
          key(
                  "administrators",
                  SSH_KEYS,
                  "The keys that have created or applied the cluster while they were not in"
                      + " `sshKeys`. All servers of groups accept them.")
              .defaultRule("Mainstay stores these keys in the cluster.")
              .example(EXAMPLE + "  administrators: " + EXAMPLE_KEYS)
              .onChange("The keys are added to the stored ones. To remove one, use `revokedKeys`.")
              .storedAs(groups -> texts(groups.keys().administrators())),
          key("revokedKeys", SSH_KEYS, "The keys of former administrators.")
              .example(EXAMPLE + "  revokedKeys: " + EXAMPLE_KEYS)
              .onChange("Mainstay removes the keys from `administrators` and from the servers.")
              .storedAs(groups -> texts(groups.keys().revoked())));

  static final Key<ClusterSpec> PROVIDER =
      key(
              "provider",
              Type.mapping(SHARED)
                  .with("additionalProperties", Type.json("", "object", "string").schema()),
              "Lets Mainstay [create the servers](../tasks/providers.md). Besides the following"
                  + " keys, it has the key of exactly one [provider](providers.md).")
          .example(EXAMPLE)
          .onChange("Removing the key deletes no server.")
          .storedAs(spec -> spec.get(ProviderAccess.KEY).map(access -> write(access, spec)));

  private ProviderKeys() {}

  private static Optional<String> unlessEmpty(String text) {
    return Optional.of(text).filter(_ -> !text.isEmpty());
  }

  private static List<String> texts(List<SshPublicKey> keys) {
    return keys.stream().map(SshPublicKey::toString).toList();
  }

  private static Map<String, Object> write(ProviderAccess access, ClusterSpec spec) {
    Map<String, Object> settings = new TreeMap<>(access.settings());
    access
        .secrets()
        .forEach((name, source) -> settings.put(name, StoredFiles.secret("provider", source)));
    Map<String, Object> entries = new LinkedHashMap<>();
    entries.put(
        access.kind(), access.program().<Object>map(ProviderKeys::storedProgram).orElse(settings));
    entries.putAll(Key.write(SHARED, NodeGroups.joined(spec)));
    return entries;
  }

  static String storedProgram(Path program) {
    return StoredFiles.name("provider", program);
  }
}
