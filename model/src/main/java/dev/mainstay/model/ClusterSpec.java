package dev.mainstay.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The desired state of a cluster as the cluster file specifies it, with all defaults applied.
 *
 * @param nodes the masters and then the workers, each in file order
 * @param addons in file order
 * @param host the preparation of every host
 * @param pools by name
 * @param adopt the SHA-256 of the CA certificate file of the kubeadm cluster that may be adopted
 * @param features the values for {@link #get} that are not defaults, by key
 */
public record ClusterSpec(
    ClusterName name,
    Domain domain,
    KubernetesVersion kubernetes,
    List<NodeSpec> nodes,
    NetworkSpec network,
    ComponentSettings settings,
    CertificateSpec certificates,
    EtcdBackupSpec etcdBackup,
    UpgradeSpec upgrade,
    DeliverySpec delivery,
    SecuritySpec security,
    List<AddonSpec> addons,
    HostSpec host,
    Map<String, PoolSpec> pools,
    EndpointSpec endpoints,
    NodeNaming nodeNames,
    Optional<String> adopt,
    Map<String, Object> features) {

  /** The port of the local proxy on every node, and so of the cluster's endpoint. */
  public static final int ENDPOINT_PORT = 7443;

  private static final Setting<List<NodeSpec>> SPARES = Setting.of("spares", List.of());

  /** The nodes with an index, because planning looks up masters and single nodes once per node. */
  private static final class Nodes extends IndexedList<NodeName, NodeSpec> {
    final List<NodeSpec> masters;

    private Nodes(List<NodeSpec> nodes) {
      super(nodes, NodeSpec::name);
      masters = nodes.stream().filter(NodeSpec::isMaster).toList();
    }

    static Nodes of(List<NodeSpec> nodes) {
      return nodes instanceof Nodes indexed ? indexed : new Nodes(nodes);
    }
  }

  public ClusterSpec {
    nodes = Nodes.of(nodes);
    addons = List.copyOf(addons);
    pools = Overrides.sorted(pools);
    features = Overrides.sorted(features);
    if (nodes.stream().noneMatch(NodeSpec::isMaster)) {
      throw new IllegalArgumentException("a cluster needs a master");
    }
  }

  /** The value of a feature's key, or its default. */
  @SuppressWarnings("unchecked") // The setting's own reader has produced the value.
  public <T> T get(Setting<T> setting) {
    return (T) features.getOrDefault(setting.name(), setting.absent());
  }

  public CloudProvider cloudProvider() {
    return (CloudProvider) features.getOrDefault(CloudProvider.KEY, CloudProvider.NONE);
  }

  /** The same cluster with {@code version}. */
  public ClusterSpec with(KubernetesVersion version) {
    return copy(nodes, version, network, settings, security, addons, pools, endpoints, features);
  }

  /** The same with other settings of components. */
  public ClusterSpec with(ComponentSettings others) {
    return copy(nodes, kubernetes, network, others, security, addons, pools, endpoints, features);
  }

  /** The same cluster with other security settings. */
  public ClusterSpec with(SecuritySpec other) {
    return copy(nodes, kubernetes, network, settings, other, addons, pools, endpoints, features);
  }

  /** The same cluster without the entries of {@code addons}, and without the API addresses. */
  public ClusterSpec withoutAddons() {
    return copy(
        nodes,
        kubernetes,
        network,
        settings,
        security,
        List.of(),
        pools,
        EndpointSpec.NONE,
        features);
  }

  /** The same cluster with another value of a feature's key. */
  public <T> ClusterSpec with(Setting<T> setting, T value) {
    Map<String, Object> values = new HashMap<>(features);
    values.put(setting.name(), value);
    values.remove(setting.name(), setting.absent());
    return copy(nodes, kubernetes, network, settings, security, addons, pools, endpoints, values);
  }

  /** The machines that may replace a node, in file order. Their role has no meaning. */
  public List<NodeSpec> spares() {
    return get(SPARES);
  }

  public Optional<NodeSpec> spare(NodeName name) {
    return spares().stream().filter(spare -> spare.name().equals(name)).findFirst();
  }

  public ClusterSpec withSpares(List<NodeSpec> others) {
    return with(SPARES, List.copyOf(others));
  }

  /** Whether a spare may replace {@code node}. Its own key {@code replace} overrides its pool's. */
  public boolean isReplaceable(NodeSpec node) {
    return node.replacement()
        .replace()
        .or(() -> node.pool().map(pools::get).map(PoolSpec::replace))
        .orElse(true);
  }

  /** The nodes, followed by the spares. */
  public List<NodeSpec> machines() {
    return Stream.concat(nodes.stream(), spares().stream()).toList();
  }

  /** The node or the spare with this name. */
  public Optional<NodeSpec> machine(NodeName name) {
    return node(name).or(() -> spare(name));
  }

  /** The same cluster with other nodes. */
  public ClusterSpec withNodes(List<NodeSpec> others) {
    return copy(
        others, kubernetes, network, settings, security, addons, pools, endpoints, features);
  }

  /** The same with other pools. */
  public ClusterSpec withPools(Map<String, PoolSpec> others) {
    return copy(
        nodes, kubernetes, network, settings, security, addons, others, endpoints, features);
  }

  ClusterSpec withNetwork(NetworkSpec other) {
    return copy(nodes, kubernetes, other, settings, security, addons, pools, endpoints, features);
  }

  private ClusterSpec copy(
      List<NodeSpec> members,
      KubernetesVersion version,
      NetworkSpec networks,
      ComponentSettings components,
      SecuritySpec secured,
      List<AddonSpec> installed,
      Map<String, PoolSpec> nodePools,
      EndpointSpec addresses,
      Map<String, Object> values) {
    return new ClusterSpec(
        name,
        domain,
        version,
        members,
        networks,
        components,
        certificates,
        etcdBackup,
        upgrade,
        delivery,
        secured,
        installed,
        host,
        nodePools,
        addresses,
        nodeNames,
        adopt,
        values);
  }

  /**
   * The settings of {@code node}: those of the cluster, overridden by its pool, and then by the
   * node.
   */
  public NodeSettings settingsOf(NodeSpec node) {
    return nodeDefaults().overriddenBy(overridesOf(node));
  }

  /** The same for the node with this name; those of the cluster if the file has no such node. */
  public NodeSettings settingsOf(NodeName node) {
    return node(node).map(this::settingsOf).orElseGet(this::nodeDefaults);
  }

  /** The pool of each node that has one, by node name. */
  public Map<String, String> poolsByNode() {
    Map<String, String> byNode = new HashMap<>();
    nodes.forEach(node -> node.pool().ifPresent(pool -> byNode.put(node.name().value(), pool)));
    return byNode;
  }

  /** The settings of a node that overrides nothing. */
  public NodeSettings nodeDefaults() {
    return new NodeSettings(settings.kubelet(), settings.containerd(), host);
  }

  /** What the pool of {@code node} and the node itself override. */
  public NodeSettings overridesOf(NodeSpec node) {
    return node.pool()
        .map(pools::get)
        .map(pool -> pool.settings().overriddenBy(node.settings()))
        .orElse(node.settings());
  }

  /** The same cluster with each of {@code defaults} that it does not set itself. */
  public ClusterSpec withDefaults(ComponentSettings defaults) {
    return with(settings.withDefaults(defaults));
  }

  /** In the file's order; never empty. */
  public List<NodeSpec> masters() {
    return Nodes.of(nodes).masters;
  }

  /** In the file's order; may be empty. */
  public List<NodeSpec> workers() {
    return nodes.stream().filter(node -> !node.isMaster()).toList();
  }

  /** Whether the cluster file lists this built-in add-on. */
  public boolean has(BuiltInAddon addon) {
    return addons.stream().anyMatch(one -> one.builtIn().equals(Optional.of(addon)));
  }

  public Optional<NodeSpec> node(NodeName name) {
    return Nodes.of(nodes).find(name);
  }

  /** The node that a user has named. Any text is allowed. */
  public Optional<NodeSpec> nodeCalled(String name) {
    return NodeName.isValid(name) ? node(new NodeName(name)) : Optional.empty();
  }

  /** The name of the node's Node object, and of its etcd member if it is a master. */
  public KubernetesName kubernetesName(NodeSpec node) {
    return new KubernetesName(node.name() + nodeNames.suffix(domain));
  }

  /**
   * The inverse of {@link #kubernetesName}; empty if no node of this cluster can have that name.
   */
  public Optional<NodeName> nodeNameOf(String kubernetesName) {
    String suffix = nodeNames.suffix(domain);
    return Optional.of(kubernetesName)
        .filter(full -> full.endsWith(suffix))
        .map(full -> full.substring(0, full.length() - suffix.length()))
        .filter(NodeName::isValid)
        .map(NodeName::new);
  }

  /**
   * The name that resolves to the node's address: {@code m1.demo.internal}, or {@code m1} with
   * short node names.
   */
  public DnsName dnsName(NodeSpec node) {
    return new DnsName(node.name() + nodeNames.suffix(domain));
  }

  /** The names and addresses that the cluster file adds to the API server certificate. */
  public List<String> certSANs() {
    List<String> listed = certificates.certSANs();
    return Stream.concat(
            listed.stream(),
            endpoints.hosts().stream().distinct().filter(host -> !listed.contains(host)))
        .toList();
  }

  /** {@code api.demo.internal:7443}. */
  public String endpoint() {
    return domain.endpointName() + ":" + ENDPOINT_PORT;
  }
}
