package dev.mainstay.model.file;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.HostNames;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.snakeyaml.engine.v2.nodes.MappingNode;

/**
 * Reads the {@code ssh} keys of a cluster file, and addresses that may be names.
 *
 * @param path resolves a path relative to the cluster file
 */
record SshReader(YamlFile yaml, Function<String, Path> path) {

  /** The settings for all nodes, from the file's top level. */
  SshSpec ofCluster(Section top) {
    Optional<Value> value = top.get("ssh");
    value
        .flatMap(ssh -> yaml.entry(ssh, "address"))
        .ifPresent(address ->
            yaml.error(
                ClusterFileError.SSH_ADDRESS_MISPLACED,
                address,
                "can only be set on an individual node",
                "Move it to a node, for example `m1: {address: 10.0.0.11, ssh: {address:"
                    + " 203.0.113.11}}`."));
    return value.map(ssh -> read(ssh, SshSpec.DEFAULT).ofAnotherHost()).orElse(SshSpec.DEFAULT);
  }

  /** The settings under {@code value}, with {@code inherited} for those that it does not set. */
  SshSpec read(Value value, SshSpec inherited) {
    Section entries = Section.of(yaml, value, SshKeys.LOGIN);
    Optional<String> user = entries.get("user").flatMap(yaml::text);
    Optional<Integer> port = entries.number("port");
    return new SshSpec(
        user.orElse(inherited.user()),
        key(entries).or(inherited::key),
        port.orElse(inherited.port()),
        entries.get("jump").flatMap(this::jump).or(inherited::jump),
        Optional.empty(),
        entries.get("address").flatMap(this::host),
        Optional.empty(),
        new SshSpec.Defaults(
            user.isEmpty() && inherited.defaults().user(),
            port.isEmpty() && inherited.defaults().port()));
  }

  private Optional<SshSpec.Jump> jump(Value value) {
    Section entries = Section.of(yaml, value, SshKeys.JUMP);
    if (value.node() instanceof MappingNode) {
      entries.required(value, "address", "192.0.2.1");
    }
    Optional<String> user = entries.get("user").flatMap(yaml::text);
    Optional<Integer> port = entries.number("port");
    Optional<Path> key = key(entries);
    return entries
        .get("address")
        .flatMap(this::host)
        .map(host ->
            new SshSpec.Jump(
                host,
                user.orElse(SshSpec.DEFAULT_USER),
                port.orElse(SshSpec.DEFAULT_PORT),
                key,
                new SshSpec.Defaults(user.isEmpty(), port.isEmpty())));
  }

  private Optional<Path> key(Section entries) {
    return entries.get("key").flatMap(yaml::text).map(path);
  }

  /** An IP address in its canonical form, a DNS name or an ssh_config alias. */
  Optional<String> host(Value value) {
    return yaml.text(value).flatMap(text -> host(value, text));
  }

  private Optional<String> host(Value value, String text) {
    Optional<Address> address = Address.parse(text);
    if (address.isPresent() && !address.get().isOfAHost()) {
      yaml.error(
          ClusterFileError.INVALID_ADDRESS,
          value,
          address.get() + " is not a valid host address",
          "Use a unicast address, such as 192.0.2.11.");
    }
    if (address.isPresent() || HostNames.isNameOrAlias(text)) {
      return Optional.of(address.map(Address::value).orElse(text));
    }
    yaml.error(
        ClusterFileError.INVALID_ADDRESS,
        value,
        "\"" + text + "\" is not an IP address or a host name",
        advice(text));
    return Optional.empty();
  }

  private static String advice(String text) {
    if (text.contains("@")) {
      return "Remove the user from the address, and specify it in ssh.user.";
    }
    if (text.matches("[^:]+:[0-9]+")) {
      return "Remove the port from the address, and specify it in ssh.port.";
    }
    return text.matches(".*/[0-9]+")
        ? "Remove the prefix length."
        : "Use a value such as 192.0.2.11 or m1.example.com.";
  }
}
