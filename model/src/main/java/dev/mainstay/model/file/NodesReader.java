package dev.mainstay.model.file;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Domain;
import dev.mainstay.model.HostSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.References;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads the nodes of a cluster file with their addresses and SSH settings. */
final class NodesReader {

  private static final int NODES_IN_ADVICE = 7;

  private final YamlFile yaml;
  private final SshReader sshReader;
  private final GroupsReader groups;
  private final NamedAddresses named;
  private final Map<NodeName, Value> values;
  private final Map<NodeName, Section> sections = new HashMap<>();

  /**
   * Reads nothing yet.
   *
   * @param values gets where each node stands in the file
   */
  NodesReader(
      YamlFile yaml, References references, NamedAddresses named, Map<NodeName, Value> values) {
    this.yaml = yaml;
    this.sshReader = new SshReader(yaml, references::sshKey);
    this.groups = new GroupsReader(yaml);
    this.named = named;
    this.values = values;
  }

  GroupsReader groups() {
    return groups;
  }

  /** The machines of a cluster file. Each group is among the nodes, as one without an address. */
  record Machines(List<NodeSpec> nodes, List<NodeSpec> spares) {}

  /** Reads the file whose top level is {@code entries}. */
  Machines read(Section entries) {
    SshSpec ssh = sshReader.ofCluster(entries);
    boolean ipv6 = usesIpv6(entries);
    List<NodeSpec> nodes = new ArrayList<>();
    Map<Address, NodeName> addresses = new HashMap<>();
    int nodeCount = 0;
    for (String key : List.of("masters", "workers", "spares")) {
      Role role = key.equals("masters") ? Role.MASTER : Role.WORKER;
      boolean isSpare = key.equals("spares");
      nodeCount = nodes.size();
      Optional<Value> group = entries.get(key);
      if (group.isEmpty()) {
        continue;
      }
      if (group.get().node() instanceof SequenceNode) {
        refuseList(group.get());
        continue;
      }
      boolean isNumber = !isSpare && GroupsReader.isNumber(group.get());
      Map<String, Value> members =
          isNumber ? Map.of(key.substring(0, 1), group.get()) : yaml.entries(group.get());
      members.forEach((name, value) -> {
        if (!acceptsName(name, value)) {
          return;
        }
        NodeName node = new NodeName(name);
        if (values.putIfAbsent(node, value) != null) {
          yaml.error(
              ClusterFileError.DUPLICATE_NODE,
              value,
              (isSpare ? "a node" : "a master") + " already has this name",
              "Give every node a unique name.");
          return;
        }
        if (!isNumber && !isSpare && entries.has("provider") && GroupsReader.isNumber(value)) {
          yaml.error(
              ClusterFileError.WRONG_VALUE_TYPE,
              value,
              "must be an address or a group",
              "Write a group as `NAME: {count: NUMBER}`, or as `NAME: {count: {min: N, max: N}}`.");
          return;
        }
        boolean isGroup = isNumber || (!isSpare && groups.describesGroup(value, entries));
        Optional<NodeSpec> read =
            isGroup
                ? Optional.of(template(node, role, groups.read(node, value, entries), ssh))
                : node(node, role, isSpare, value, ssh, ipv6);
        read.ifPresent(spec -> {
          NodeName other = addresses.putIfAbsent(spec.address(), node);
          if (other != null && !isGroup) {
            yaml.error(
                ClusterFileError.DUPLICATE_NODE,
                value,
                spec.address() + " is already the address of " + other,
                "Use a separate machine for every node.");
          }
          if (!nodes.isEmpty() && nodes.getFirst().address().isIpv6() != spec.address().isIpv6()) {
            yaml.error(
                ClusterFileError.IP_FAMILY_MISMATCH,
                value,
                "%s has a different IP family than %s, the address of %s"
                    .formatted(spec.address(), nodes.getFirst().address(), nodes.getFirst().name()),
                "Use IPv4 addresses for all nodes, or IPv6 addresses for all nodes.");
          }
          nodes.add(spec);
        });
      });
      if (role == Role.MASTER) {
        checkMasterCount(group.get(), members.keySet().stream().mapToInt(groups::count).sum());
      }
    }
    return new Machines(nodes.subList(0, nodeCount), nodes.subList(nodeCount, nodes.size()));
  }

  private NodeSpec template(NodeName name, Role role, Section entries, SshSpec ssh) {
    sections.put(name, entries);
    return NodeSpec.withUnknownAddress(name, role, ssh).with(new MarksReader(yaml).read(entries));
  }

  private void checkMasterCount(Value masters, int count) {
    if (count == 0 && yaml.problems().isEmpty()) {
      yaml.error(ClusterFileError.MISSING_KEY, masters, "is empty", "Add at least one master.");
    }
    if (count > 1 && count % 2 == 0) {
      yaml.warning(
          ClusterFileError.EVEN_MASTER_COUNT,
          masters,
          "a cluster with %s masters tolerates the loss of %s of them, which is no more than a cluster with %s tolerates"
              .formatted(count, (count - 1) / 2, count - 1),
          "Use an odd number of masters.");
    }
  }

  /** Reports a node name that is invalid or reserved. */
  private boolean acceptsName(String name, Value value) {
    if (NodeName.isValid(name.replace('.', '-')) && name.contains(".")) {
      yaml.error(
          ClusterFileError.INVALID_NAME,
          value,
          "a node name must not contain dots",
          "Use a short name, such as m1. Mainstay appends the value of the `domain` key to form"
              + " the node's Kubernetes name.");
    } else if (!NodeName.isValid(name)) {
      notALabel(yaml, value, name);
    } else if (name.equals("api")) {
      yaml.error(
          ClusterFileError.RESERVED_NODE_NAME,
          value,
          "the name \"api\" is reserved for the cluster's API endpoint",
          "Choose another node name.");
    } else if (name.equals("localhost")) {
      yaml.error(
          ClusterFileError.RESERVED_NODE_NAME,
          value,
          "the name \"localhost\" is reserved for the loopback address",
          "Choose another node name.");
    } else {
      return true;
    }
    return false;
  }

  /** The entries of a node that {@link #read} has returned. */
  Section entriesOf(NodeSpec node) {
    return Objects.requireNonNull(sections.get(node.name()));
  }

  /** {@code nodes} with the key {@code providerID} among their kubelet settings. */
  List<NodeSpec> withProviderIds(List<NodeSpec> nodes) {
    Map<String, NodeName> owners = new HashMap<>();
    return nodes.stream().map(node -> withProviderId(node, owners)).toList();
  }

  private NodeSpec withProviderId(NodeSpec node, Map<String, NodeName> owners) {
    Section entries = entriesOf(node);
    Optional<String> id = entries.text(NodeSpec.PROVIDER_ID);
    if (id.isEmpty()) {
      return node;
    }
    Value at = entries.get(NodeSpec.PROVIDER_ID).orElseThrow();
    if (node.providerId().isPresent() && !node.providerId().equals(id)) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          at,
          "differs from kubelet.providerID of the same node",
          "Remove one of the two keys.");
    }
    NodeName other = owners.putIfAbsent(id.get(), node.name());
    if (other != null) {
      yaml.error(
          ClusterFileError.DUPLICATE_NODE,
          at,
          id.get() + " is already the provider ID of " + other,
          "Use a separate machine for every node.");
    }
    NodeSettings added =
        new NodeSettings(
            Map.of(NodeSpec.PROVIDER_ID, id.get()), NodeSettings.NONE.containerd(), HostSpec.NONE);
    return node.with(node.settings().overriddenBy(added));
  }

  /** Whether the nodes use IPv6: by their IP addresses, else by the pod network, else by DNS. */
  private boolean usesIpv6(Section entries) {
    Optional<Value> pods = entries.get("network").flatMap(its -> yaml.entry(its, "pods"));
    return Stream.concat(
            members(entries).map(node -> yaml.entry(node, "address").orElse(node)), pods.stream())
        .flatMap(value -> YamlFile.firstScalar(value).stream())
        .flatMap(text -> Address.parse(text.replaceFirst("/.*", "")).stream())
        .findFirst()
        .map(Address::isIpv6)
        .orElseGet(named::needIpv6);
  }

  /** The value of every node in the file; reports no problems. */
  static Stream<Value> members(Section entries) {
    return Stream.of("masters", "workers")
        .flatMap(key -> entries.get(key).stream())
        .flatMap(group -> YamlFile.values(group).stream());
  }

  /** Other tools take a list of hosts. The advice shows the same hosts as a mapping. */
  private void refuseList(Value list) {
    List<Value> items = yaml.items(list);
    List<String> lines = new ArrayList<>();
    for (Value item : items.subList(0, Math.min(items.size(), NODES_IN_ADVICE))) {
      String name =
          yaml.entry(item, "name")
              .flatMap(YamlFile::firstScalar)
              .filter(NodeName::isValid)
              .orElse(list.path().substring(0, 1) + (lines.size() + 1));
      String address =
          Stream.of("address", "ip", "host")
              .flatMap(key -> yaml.entry(item, key).stream())
              .findFirst()
              .or(() -> Optional.of(item))
              .flatMap(YamlFile::firstScalar)
              .orElse("ADDRESS");
      lines.add(name + ": " + (address.contains(":") ? "\"" + address + "\"" : address));
    }
    if (items.size() > lines.size()) {
      lines.add("...");
    }
    yaml.error(
        ClusterFileError.WRONG_VALUE_TYPE,
        list,
        "must be a mapping of node names to addresses, not a list",
        "Write it as `" + list.path() + ": {" + String.join(", ", lines) + "}`.");
  }

  void refuseLongNames(List<NodeSpec> nodes, Domain domain) {
    for (NodeSpec node : nodes) {
      String full = node.name() + (groups.isGroup(node) ? "NNNN." : ".") + domain;
      if (full.length() > NodeName.MAX_FULL_LENGTH) {
        yaml.error(
            ClusterFileError.INVALID_NAME,
            Objects.requireNonNull(values.get(node.name())),
            "the node name %s has %s characters, but Kubernetes allows at most %s"
                .formatted(full, full.length(), NodeName.MAX_FULL_LENGTH),
            "Shorten the name or the domain.");
      }
    }
  }

  /** A host that others know as 127.0.0.1 is, to each of them, itself. */
  void refuseLoopback(List<NodeSpec> nodes) {
    for (NodeSpec node : nodes) {
      if (nodes.size() > 1 && node.address().isLoopback()) {
        yaml.error(
            ClusterFileError.INVALID_ADDRESS,
            Objects.requireNonNull(values.get(node.name())),
            node.address() + " is a loopback address, which other nodes cannot reach",
            "Specify the address at which the other nodes reach " + node.name() + ".");
      }
    }
  }

  private Optional<NodeSpec> node(
      NodeName name, Role role, boolean isSpare, Value value, SshSpec defaults, boolean ipv6) {
    List<Key<NodeKeys.Member>> keys = isSpare ? NodeKeys.SPARE : NodeKeys.NODE;
    Section entries = Section.shorthand(yaml, "address", value, keys);
    sections.put(name, entries);
    SshSpec ssh =
        entries
            .get("ssh")
            .map(its -> sshReader.read(its, defaults))
            .orElse(defaults)
            .withHostKey(entries.get("hostKey").flatMap(this::hostKey));
    Value at = entries.required(value, "address", "192.0.2.11").orElse(null);
    NodeMarks marks =
        isSpare ? new MarksReader(yaml).ofSpare(entries) : new MarksReader(yaml).read(entries);
    Optional<String> host = at == null ? Optional.empty() : sshReader.host(at);
    if (at == null || host.isEmpty()) {
      return Optional.empty();
    }
    Optional<Address> literal = Address.parse(host.get());
    Address address =
        literal.orElseGet(() -> named.of(name, host.get(), ipv6, values.size(), yaml, at));
    return Optional.of(
        new NodeSpec(name, role, address, literal.isPresent() ? ssh : ssh.withName(host), marks));
  }

  private Optional<String> hostKey(Value value) {
    return yaml.text(
        value,
        text -> text.matches("(ssh|ecdsa)-[a-z0-9-]+ [A-Za-z0-9+/=]{40,}( .*)?"),
        ClusterFileError.INVALID_HOST_KEY,
        _ -> "is not an SSH public key",
        "Use the content of /etc/ssh/ssh_host_ed25519_key.pub on the host, which starts with"
            + " \"ssh-ed25519 AAAA\".");
  }

  static void notALabel(YamlFile yaml, Value value, String text) {
    yaml.error(
        ClusterFileError.INVALID_NAME,
        value,
        "\"" + text + "\" is not a DNS label",
        "Use at most 63 lower-case letters, digits and hyphens. Do not start or end with a"
            + " hyphen.");
  }
}
