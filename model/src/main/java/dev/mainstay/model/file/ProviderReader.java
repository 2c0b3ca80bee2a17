package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.Spelling;
import dev.mainstay.model.provider.LoginKeys;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.model.provider.SshPublicKey;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.MappingNode;

/** Reads {@code provider}. */
record ProviderReader(YamlFile yaml, Fields fields) {
  private static final Pattern SECRET = Pattern.compile("(?i)token|secret|password");

  /** Adds the values of the key to {@code features}, and returns those that concern the groups. */
  NodeGroups read(Section top, List<NodeGroup> groups, Map<String, Object> features) {
    Value value = top.get("provider").orElse(null);
    if (value == null) {
      return NodeGroups.KEY.absent();
    }
    Map<String, Value> kinds = new LinkedHashMap<>(yaml.entries(value));
    Section entries = Section.empty(yaml, ProviderKeys.SHARED);
    for (String name : Key.names(ProviderKeys.SHARED)) {
      Value shared = kinds.remove(name);
      entries = shared == null ? entries : entries.with(name, shared);
    }
    for (String name : List.copyOf(kinds.keySet())) {
      Optional<String> meant = Spelling.nearest(name, Key.names(ProviderKeys.SHARED));
      if (kinds.size() > 1 && meant.isPresent()) {
        yaml.error(
            ClusterFileError.UNKNOWN_KEY,
            Objects.requireNonNull(kinds.remove(name)),
            "unknown key; did you mean \"" + meant.get() + "\"?",
            "");
      }
    }
    if (kinds.size() == 1) {
      kinds.forEach((kind, settings) ->
          features.put(ProviderAccess.KEY.name(), Optional.of(access(kind, settings))));
    } else {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          value,
          "must name exactly one provider, but has "
              + (kinds.isEmpty() ? "none" : String.join(" and ", kinds.keySet())),
          "Write, for example, `hetzner: {token: {env: HCLOUD_TOKEN}}`. The other keys are: "
              + String.join(", ", Key.names(ProviderKeys.SHARED))
              + ".");
    }
    MachineSpec machine = machine(entries);
    if (machine.types().isEmpty() || machine.locations().isEmpty() || machine.image().isEmpty()) {
      yaml.error(
          ClusterFileError.MISSING_KEY,
          entries.get("machine").orElse(value),
          "needs a machine with a type, locations and an image",
          "Write `machine: {type: TYPE, locations: [LOCATION], image: IMAGE}`.");
    }
    NodeGroups read =
        new NodeGroups(
            entries.text("id").orElse(""),
            machine,
            FirewallKeys.sources(entries),
            loginKeys(entries),
            entries.number("maxMonthly"),
            entries.named(
                "lastNumbers",
                (_, number) -> yaml.number(number, 0, ProviderKeys.HIGHEST_NUMBER).orElse(0)),
            groups);
    features.put(NodeGroups.KEY.name(), read);
    return read;
  }

  /** The key {@code machine} of the provider or of a pool. */
  static MachineSpec machine(Section parent) {
    Section entries = parent.section("machine", ProviderKeys.MACHINE);
    return new MachineSpec(
        oneOrMore(entries, "type"),
        oneOrMore(entries, "locations"),
        entries.text("image").orElse(""));
  }

  private static List<String> oneOrMore(Section entries, String name) {
    return entries.get(name).filter(NetworkReader::isWord).isPresent()
        ? entries.text(name).stream().toList()
        : entries.texts(name);
  }

  private static LoginKeys loginKeys(Section entries) {
    LoginKeys keys =
        new LoginKeys(
            sshKeys(entries, "sshKeys"),
            withoutComments(sshKeys(entries, "administrators")),
            withoutComments(sshKeys(entries, "revokedKeys")));
    if (keys.listedKeys().stream().anyMatch(keys.revoked()::contains)) {
      entries.error(
          ClusterFileError.INVALID_VALUE,
          "revokedKeys",
          "has a key that is also in `sshKeys`",
          "Remove the key from one of the two lists.");
    }
    return keys;
  }

  private static List<SshPublicKey> withoutComments(List<String> keys) {
    return keys.stream().flatMap(key -> SshPublicKey.parse(key).stream()).toList();
  }

  private static List<String> sshKeys(Section entries, String name) {
    List<String> keys = entries.texts(name);
    if (!keys.stream().allMatch(key -> key.matches("[a-z][\\w@.-]+ [A-Za-z0-9+/=]{40,}( .*)?"))) {
      entries.error(
          ClusterFileError.INVALID_VALUE,
          name,
          "has an entry that is not an SSH public key",
          "Use the content of a file such as ~/.ssh/id_ed25519.pub.");
    }
    return keys;
  }

  private ProviderAccess access(String kind, Value value) {
    if (NetworkReader.isWord(value)) {
      return new ProviderAccess(
          kind, yaml.text(value).map(fields.references()::program), Map.of(), Map.of());
    }
    Map<String, String> settings = new HashMap<>();
    Map<String, SecretSource> secrets = new HashMap<>();
    yaml.entries(value)
        .forEach((name, setting) -> {
          if (setting.node() instanceof MappingNode || SECRET.matcher(name).find()) {
            fields.secret(setting).ifPresent(source -> secrets.put(name, source));
          } else {
            yaml.text(setting).ifPresent(text -> settings.put(name, text));
          }
        });
    return new ProviderAccess(kind, Optional.empty(), settings, secrets);
  }
}
