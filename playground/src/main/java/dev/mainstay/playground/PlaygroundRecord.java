package dev.mainstay.playground;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The resources of a playground, stored in {@code playground.json}. The file is written before the
 * resources are created, so it lists everything that may exist.
 *
 * @param subnet the subnet from which new hosts get their addresses
 * @param hosts the masters and then the workers, each sorted by name
 */
record PlaygroundRecord(Cidr subnet, List<Host> hosts) {

  /**
   * One host.
   *
   * @param rootFileSystem the key of its root file system in the cache
   */
  record Host(
      NodeName name, Role role, Address address, HostOptions options, String rootFileSystem) {
    Host movedTo(Address other) {
      return new Host(name, role, other, options, rootFileSystem);
    }
  }

  private static final Comparator<NodeName> NATURAL =
      Comparator.<NodeName>comparingInt(name -> name.value().length()).thenComparing(name -> name);
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  PlaygroundRecord {
    hosts =
        hosts.stream()
            .sorted(Comparator.comparing(Host::role).thenComparing(Host::name, NATURAL))
            .toList();
  }

  PlaygroundRecord with(Host more) {
    return new PlaygroundRecord(subnet, Stream.concat(hosts.stream(), Stream.of(more)).toList());
  }

  PlaygroundRecord without(NodeName host) {
    return new PlaygroundRecord(
        subnet, hosts.stream().filter(each -> !each.name().equals(host)).toList());
  }

  PlaygroundRecord moved(Map<NodeName, Address> to) {
    return new PlaygroundRecord(
        subnet,
        hosts.stream()
            .map(host -> host.movedTo(to.getOrDefault(host.name(), host.address())))
            .toList());
  }

  Optional<Host> host(NodeName name) {
    return hosts.stream().filter(host -> host.name().equals(name)).findFirst();
  }

  Set<Address> addresses() {
    return hosts.stream().map(Host::address).collect(Collectors.toSet());
  }

  /** The subnets with a host in them, and that of the playground. */
  Set<Cidr> subnets() {
    return Stream.concat(Stream.of(subnet), hosts.stream().map(host -> Subnets.of(host.address())))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** What the unit of {@code host} reads at its start: its addresses and the ways to others. */
  String network(Host host) {
    Cidr own = Subnets.of(host.address());
    List<Cidr> neighbours = subnets().stream().filter(subnet -> !subnet.equals(own)).toList();
    return """
    ADDRESS=%s
    PREFIX=%d
    GATEWAY=%s
    NEIGHBOURS="%s"
    IPV6_ADDRESS=%s
    IPV6_GATEWAY=%s
    IPV6_NEIGHBOURS="%s"
    """
        .formatted(
            host.address(),
            own.prefix(),
            Subnets.gateway(own),
            neighbours.stream().map(Cidr::toString).collect(Collectors.joining(" ")),
            Subnets.ipv6(host.address()),
            Subnets.ipv6(Subnets.gateway(own)),
            neighbours.stream()
                .map(subnet -> Subnets.ipv6(subnet.network()).value() + "/64")
                .collect(Collectors.joining(" ")));
  }

  /** The JSON form of the record. */
  private record Written(String subnet, Map<String, WrittenHost> hosts) {}

  private record WrittenHost(
      Role role, String address, HostOptions options, String rootFileSystem) {}

  /** The record in {@code file}, or empty where there is none. */
  static Optional<PlaygroundRecord> read(Path file) {
    return LocalFiles.readIfPresent(file).map(text -> parse(file, text));
  }

  private static PlaygroundRecord parse(Path file, String text) {
    try {
      Written written = JSON.readValue(text, Written.class);
      return new PlaygroundRecord(
          Cidr.parse(written.subnet()).orElseThrow(),
          written.hosts().entrySet().stream()
              .map(entry ->
                  new Host(
                      new NodeName(entry.getKey()),
                      entry.getValue().role(),
                      new Address(entry.getValue().address()),
                      entry.getValue().options(),
                      entry.getValue().rootFileSystem()))
              .toList());
    } catch (JacksonException | IllegalArgumentException | NoSuchElementException e) {
      // A playground's directory has its name.
      Path name = Objects.requireNonNull(file.getParent()).getFileName();
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_STATE_UNUSABLE,
          file + " is corrupted",
          Message.of(
              "Run %s, then %s.",
              mainstay("playground down --name " + name), mainstay("playground up --name " + name)),
          e);
    }
  }

  /** Replaces {@code file} in one step. */
  void write(Path file) {
    Map<String, WrittenHost> written = new LinkedHashMap<>();
    for (Host host : hosts) {
      written.put(
          host.name().value(),
          new WrittenHost(
              host.role(), host.address().value(), host.options(), host.rootFileSystem()));
    }
    LocalFiles.replace(
        file, JSON.writeValueAsString(new Written(subnet.toString(), written)), "rw-r--r--");
  }
}
