package dev.mainstay.model;

import java.util.Optional;

/**
 * One node of the cluster file.
 *
 * @param ssh includes the settings inherited from the cluster
 * @param marks includes those of its pool, and the labels for its container runtimes
 * @param settings only those of its own entry; see {@link ClusterSpec#settingsOf}
 */
public record NodeSpec(
    NodeName name,
    Role role,
    Address address,
    SshSpec ssh,
    NodeMarks marks,
    Optional<String> pool,
    NodeSettings settings,
    ReplacementSpec replacement) {
  /** The key of a node, and the field of its KubeletConfiguration, for {@link #providerId}. */
  public static final String PROVIDER_ID = "providerID";

  private static final Address UNKNOWN = new Address("0.0.0.0");

  /** A node without a pool and without settings of its own. */
  public NodeSpec(NodeName name, Role role, Address address, SshSpec ssh, NodeMarks marks) {
    this(
        name,
        role,
        address,
        ssh,
        marks,
        Optional.empty(),
        NodeSettings.NONE,
        ReplacementSpec.DEFAULT);
  }

  /** A node of which the file says no labels, annotations or taints. */
  public NodeSpec(NodeName name, Role role, Address address, SshSpec ssh) {
    this(name, role, address, ssh, NodeMarks.NONE);
  }

  /** A host that is reached by {@code ssh.destination()}, and whose address is not known. */
  public static NodeSpec withUnknownAddress(NodeName name, Role role, SshSpec ssh) {
    return new NodeSpec(name, role, UNKNOWN, ssh);
  }

  /**
   * A master whose node name is not known yet. {@code address} may be a DNS name or an ssh_config
   * alias.
   */
  public static NodeSpec masterAt(NodeName placeholder, String address, SshSpec ssh) {
    return Address.parse(address)
        .map(ip -> new NodeSpec(placeholder, Role.MASTER, ip, ssh))
        .orElseGet(() ->
            withUnknownAddress(placeholder, Role.MASTER, ssh.withAddress(Optional.of(address))));
  }

  /** The same node with another address and login. */
  public NodeSpec at(Address other, SshSpec login) {
    return new NodeSpec(name, role, other, login, marks, pool, settings, replacement);
  }

  public NodeSpec withName(NodeName other) {
    return new NodeSpec(other, role, address, ssh, marks, pool, settings, replacement);
  }

  public NodeSpec with(NodeMarks others) {
    return new NodeSpec(name, role, address, ssh, others, pool, settings, replacement);
  }

  public NodeSpec with(ReplacementSpec other) {
    return new NodeSpec(name, role, address, ssh, marks, pool, settings, other);
  }

  /** The same node with other settings of its own. */
  public NodeSpec with(NodeSettings others) {
    return new NodeSpec(name, role, address, ssh, marks, pool, others, replacement);
  }

  /** The zone that the cluster file specifies for this node or spare. */
  public Optional<String> zone() {
    return Optional.ofNullable(marks.labels().get(NodeMarks.ZONE)).filter(zone -> !zone.isEmpty());
  }

  public boolean hasKnownAddress() {
    return !address.equals(UNKNOWN);
  }

  /** False for a node of a group, until its server is known. */
  public boolean hasMachine() {
    return hasKnownAddress() || ssh.destination().isPresent();
  }

  /** How messages name the host: {@code m2 (10.77.0.12)}. */
  public String label() {
    return name
        + " ("
        + (hasKnownAddress() ? address : ssh.destination().orElse("no server"))
        + ")";
  }

  /** The node's line for the cluster file, with another address and the same login. */
  public String lineWith(String other) {
    return "%s: {address: %s, ssh: {address: %s}}"
        .formatted(name, quoted(other), quoted(ssh.destination().orElse(address.value())));
  }

  private static String quoted(String host) {
    return host.contains(":") ? "\"" + host + "\"" : host;
  }

  /** The {@code spec.providerID} of its Node, if its own entry specifies one. */
  public Optional<String> providerId() {
    return Optional.ofNullable(settings.kubelet().get(PROVIDER_ID))
        .map(String::valueOf)
        .filter(id -> !id.isEmpty());
  }

  public boolean isMaster() {
    return role == Role.MASTER;
  }

  /** Whether the cluster file leaves the node without taints that keep ordinary pods away. */
  public boolean isSchedulable() {
    return marks
        .taints()
        .map(taints -> taints.stream().allMatch(taint -> taint.endsWith(":PreferNoSchedule")))
        .orElse(!isMaster());
  }
}
