package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.YamlFile.Value;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.snakeyaml.engine.v2.nodes.MappingNode;

/** Reads the {@code ssh} keys of a cluster file, and addresses that may be names. */
final class SshReader {
  static final List<String> KEYS = List.of("user", "key", "port", "jump", "address");
  static final List<String> JUMP_KEYS = List.of("address", "user", "port", "key");

  private final YamlFile yaml;
  private final Function<String, Path> path;

  /** Takes {@code path}, which resolves a path relative to the cluster file. */
  SshReader(YamlFile yaml, Function<String, Path> path) {
    this.yaml = yaml;
    this.path = path;
  }

  /** The settings for all nodes, from the file's top level. */
  SshSpec ofCluster(Map<String, Value> top) {
    Optional<Value> value = optional(top, "ssh");
    value
        .flatMap(ssh -> yaml.entry(ssh, "address"))
        .ifPresent(address ->
            yaml.error(
                address,
                "can only be set for one node",
                "for example: m1: {address: 10.0.0.11, ssh: {address: 203.0.113.11}}"));
    return value.map(ssh -> read(ssh, SshSpec.DEFAULT).ofAnotherHost()).orElse(SshSpec.DEFAULT);
  }

  /** The settings under {@code value}, with {@code inherited} for those that it does not set. */
  SshSpec read(Value value, SshSpec inherited) {
    Map<String, Value> entries = yaml.entries(value, KEYS);
    Optional<String> user = optional(entries, "user").flatMap(yaml::text);
    Optional<Integer> port = port(entries);
    return new SshSpec(
        user.orElse(inherited.user()),
        key(entries).or(inherited::key),
        port.orElse(inherited.port()),
        optional(entries, "jump").flatMap(this::jump).or(inherited::jump),
        Optional.empty(),
        optional(entries, "address").flatMap(this::host),
        Optional.empty(),
        new SshSpec.Defaults(
            user.isEmpty() && inherited.defaults().user(),
            port.isEmpty() && inherited.defaults().port()));
  }

  private Optional<SshSpec.Jump> jump(Value value) {
    Map<String, Value> entries = yaml.entries(value, JUMP_KEYS);
    if (!entries.containsKey("address") && value.node() instanceof MappingNode) {
      yaml.error(value, "has no address", "add: address: 192.0.2.1");
    }
    Optional<String> user = optional(entries, "user").flatMap(yaml::text);
    Optional<Integer> port = port(entries);
    Optional<Path> key = key(entries);
    return optional(entries, "address")
        .flatMap(this::host)
        .map(host ->
            new SshSpec.Jump(
                host,
                user.orElse(SshSpec.DEFAULT_USER),
                port.orElse(SshSpec.DEFAULT_PORT),
                key,
                new SshSpec.Defaults(user.isEmpty(), port.isEmpty())));
  }

  private Optional<Integer> port(Map<String, Value> entries) {
    return optional(entries, "port").flatMap(port -> yaml.number(port, 1, 65535));
  }

  private Optional<Path> key(Map<String, Value> entries) {
    return optional(entries, "key").flatMap(yaml::text).map(path);
  }

  /** An IP address in its canonical form, a DNS name or an ssh_config alias. */
  Optional<String> host(Value value) {
    return yaml.text(value).flatMap(text -> host(value, text));
  }

  private Optional<String> host(Value value, String text) {
    Optional<Address> address = Address.parse(text);
    if (address.isPresent() && !address.get().isOfAHost()) {
      yaml.error(value, address.get() + " is the address of no host", "for example 192.0.2.11");
    }
    if (address.isPresent() || HostNames.isNameOrAlias(text)) {
      return Optional.of(address.map(Address::value).orElse(text));
    }
    yaml.error(value, "\"" + text + "\" is not an IP address or a host name", advice(text));
    return Optional.empty();
  }

  private static String advice(String text) {
    if (text.contains("@")) {
      return "write the user under ssh.user";
    }
    if (text.matches("[^:]+:[0-9]+")) {
      return "write the port under ssh.port";
    }
    return text.matches(".*/[0-9]+")
        ? "leave the prefix out"
        : "for example 192.0.2.11 or m1.example.com";
  }
}
