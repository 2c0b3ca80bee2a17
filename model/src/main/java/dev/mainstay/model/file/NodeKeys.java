package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.PoolSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.RuntimeSpec;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Declares {@code masters}, {@code workers} and the keys of a node. */
final class NodeKeys {
  /** A node with the cluster that it inherits settings from. */
  record Member(NodeSpec node, ClusterSpec cluster) {
    /** Its labels, annotations and taints, without those that it inherits. */
    NodeMarks ownMarks() {
      NodeMarks all = node.marks();
      NodeMarks inherited = poolMarks();
      Map<String, String> labels = without(all.labels(), inherited.labels());
      cluster
          .settingsOf(node)
          .containerd()
          .runtimes()
          .keySet()
          .forEach(name -> labels.remove(RuntimeSpec.LABEL_PREFIX + name));
      Optional<List<String>> taints =
          all.taints().filter(_ -> !all.taints().equals(inherited.taints()));
      Optional<List<String>> added =
          taints.map(its ->
              its.stream()
                  .filter(taint -> !inherited.taints().orElse(List.of()).contains(taint))
                  .toList());
      boolean isEnough =
          inherited
              .overriddenBy(new NodeMarks(Map.of(), Map.of(), added))
              .taints()
              .equals(all.taints());
      return new NodeMarks(
          labels, without(all.annotations(), inherited.annotations()), isEnough ? added : taints);
    }

    /** The labels of its pool that it does not have. */
    List<String> omittedLabels() {
      return poolMarks().labels().keySet().stream()
          .filter(key -> !node.marks().labels().containsKey(key))
          .sorted()
          .toList();
    }

    private NodeMarks poolMarks() {
      return node.pool().map(cluster.pools()::get).map(PoolSpec::marks).orElse(NodeMarks.NONE);
    }

    /** Its own settings, without the field that is stored as the key {@code providerID}. */
    NodeSettings ownSettings() {
      Map<String, Object> kubelet = new HashMap<>(node.settings().kubelet());
      node.providerId().ifPresent(_ -> kubelet.remove(NodeSpec.PROVIDER_ID));
      return new NodeSettings(kubelet, node.settings().containerd(), node.settings().host());
    }

    private static Map<String, String> without(
        Map<String, String> all, Map<String, String> inherited) {
      Map<String, String> own = new HashMap<>(all);
      own.entrySet().removeAll(inherited.entrySet());
      return own;
    }
  }

  static final List<String> EFFECTS = List.of("NoSchedule", "PreferNoSchedule", "NoExecute");

  static final String UPDATES_NODE =
      "Mainstay updates the Node. An entry that you remove from the cluster file is removed from"
          + " the Node. Entries that were added in other ways, such as with `kubectl`, are kept.";
  static final String MAY_REPLACE = "Whether autopilot may use a [spare](#spares) to replace";
  static final String CHANGES_AUTOPILOT = "Autopilot uses the new value after the next apply.";
  private static final String JOIN_OR_LEAVE =
      "If you add a node to the file, it joins the cluster. If you delete a node from the file,"
          + " Mainstay removes it from the cluster after you confirm. If you change a node's"
          + " address, Mainstay reconfigures the node for the new address. If you move a node"
          + " between `masters` and `workers`, Mainstay drains it, resets its host and joins it"
          + " with the other role after you confirm. With `--yes`, confirm with `--replace NAME`.";

  /** A taint is stored in its short form, so these keys are only read. */
  static final List<Key<String>> TAINT =
      List.of(
          key("key", Type.STRING, "The key of the taint.").required().notStored(),
          key("value", Type.STRING, "The value of the taint.").notStored(),
          key("effect", Type.choice(EFFECTS), "The effect on pods that do not tolerate the taint.")
              .required()
              .notStored());

  static final Type PAIRS = Type.mapOf("mapping of keys to values", Type.SCALAR);
  static final Type TAINTS =
      Type.listOf(
          "list of `KEY=VALUE:EFFECT` strings or of mappings",
          Type.either(
              Type.matching("taint", "^[^:]+:(" + String.join("|", EFFECTS) + ")$"),
              Type.mapping(TAINT)));

  private static final List<Key<Member>> BASIC =
      List.of(
          key(
                  "address",
                  Type.HOST,
                  "The address at which the other nodes reach this node. The addresses of all nodes"
                      + " must be in the same IP family: IPv4 or IPv6.")
              .required()
              .elsewhereCalled("ip", "host", "hostname", "ipaddress", "privateaddress")
              .example("masters:\n  m1: {address: 192.0.2.11}")
              .onChange("Mainstay reconfigures the node for the new address.")
              .storedAs(member -> member.node().address().value()),
          key(
                  "ssh",
                  Type.mapping(SshKeys.LOGIN),
                  "SSH settings for this node only. They override the top-level `ssh` settings.")
              .defaultRule("The top-level `ssh` settings.")
              .example("masters:\n  m1: {address: 192.0.2.11, ssh: {port: 2222}}")
              .onChange("The change takes effect immediately.")
              .storedAs(member ->
                  Key.write(
                      SshKeys.LOGIN,
                      new SshKeys.Login(member.node().ssh(), SshKeys.shared(member.cluster())))),
          key(
                  "hostKey",
                  Type.STRING,
                  "The public SSH host key of the node. Mainstay trusts this key without asking you"
                      + " to confirm it.")
              .example(
                  "masters:\n"
                      + "  m1:\n"
                      + "    address: 192.0.2.11\n"
                      + "    hostKey: ssh-ed25519"
                      + " AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExample0")
              .onChange("The host must present the new key at the next login.")
              .storedAs(member -> member.node().ssh().hostKey()),
          key(
                  "labels",
                  PAIRS,
                  """
                  Labels for the Node object.

                  If you replace the node's machine, the new Node keeps the labels, annotations and taints of the old one, including those that were set with `kubectl`.\
                  """)
              .example("masters:\n  m1: {address: 192.0.2.11, labels: {zone: a}}")
              .onChange(UPDATES_NODE)
              .storedAs(member -> new TreeMap<>(member.ownMarks().labels())),
          key("annotations", PAIRS, "Annotations for the Node object.")
              .example("masters:\n  m1: {address: 192.0.2.11, annotations: {example.com/rack: r7}}")
              .onChange(UPDATES_NODE)
              .storedAs(member -> new TreeMap<>(member.ownMarks().annotations())),
          key(
                  "taints",
                  TAINTS,
                  """
                  Taints for the Node object. On a master, this list replaces the default `control-plane` taint, so `taints: []` makes a master schedulable for all pods.

                  A schedulable master keeps the label that excludes it from load balancers. To let such a master receive traffic for Services of type LoadBalancer, remove the label: run `kubectl label node NODE node.kubernetes.io/exclude-from-external-load-balancers-`.\
                  """)
              .defaultRule("The `control-plane` taint on a master, and none on a worker.")
              .example(
                  """
                  workers:
                    w1:
                      address: 192.0.2.21
                      taints: [gpu=yes:NoSchedule, {key: team, value: ml, effect: NoExecute}]
                  """)
              .onChange(UPDATES_NODE)
              .storedAs(member -> member.ownMarks().taints()),
          key(
                  "pool",
                  Type.DNS_LABEL,
                  "The name of the node's entry in [`pools`](#pools). The node's own keys override"
                      + " those of the pool.")
              .example(
                  """
                  masters:
                    m1: {address: 192.0.2.11, pool: large}
                  pools:
                    large: {kubelet: {maxPods: 200}}
                  """)
              .onChange("The node gets the settings of its new pool. It is not drained.")
              .storedAs(member -> member.node().pool()),
          key(
                  "omitLabels",
                  Type.listOf("list of label keys", Type.STRING),
                  "Labels of the node's pool that the node does not get. Autopilot lists the pool's"
                      + " topology labels here when a spare replaces a node.")
              .example(
                  """
                  masters:
                    m1: {address: 192.0.2.11, pool: east, omitLabels: [example.com/rack]}
                  pools:
                    east: {labels: {example.com/rack: r7}}
                  """)
              .onChange(UPDATES_NODE)
              .storedAs(Member::omittedLabels),
          key("replace", Type.BOOLEAN, MAY_REPLACE + " this node.")
              .defaultRule("The value of the node's pool, or `true`.")
              .example("masters:\n  m1: {address: 192.0.2.11, replace: false}")
              .onChange(CHANGES_AUTOPILOT)
              .storedAs(member -> member.node().replacement().replace()),
          CloudKeys.PROVIDER_ID);

  static final List<Key<Member>> NODE =
      Stream.concat(
              BASIC.stream(),
              OverrideKeys.<Member>of(
                  "masters:\n  m1: {address: 192.0.2.11, %s}", Member::ownSettings)
                  .stream())
          .toList();

  static final Type COUNT = Type.integer(0, 1000);

  private static final List<Key<NodeGroup>> RANGE =
      List.of(
          key("min", COUNT, "The lowest number of nodes.").byDefault(0).storedAs(NodeGroup::count),
          key("max", COUNT, "The highest number of nodes.").required().storedAs(NodeGroup::max));

  /** {@link #writeWithGroups} stores the count. */
  static final List<Key<Member>> GROUP =
      Stream.concat(
              Stream.<Key<Member>>of(
                  key(
                          "count",
                          Type.either(COUNT, Type.mapping(RANGE)),
                          "The number of nodes, or the range in which autopilot scales a group of"
                              + " workers.")
                      .required()
                      .notStored()),
              BASIC.stream()
                  .filter(key ->
                      List.of("labels", "annotations", "taints", "pool", "replace")
                          .contains(key.name())))
          .toList();

  /** The stored configuration contains the nodes themselves, so these keys are only read. */
  static final List<Key<String>> FILE =
      List.of(
          key(
                  "from",
                  Type.PATH,
                  "A JSON or YAML file with the nodes, such as the output of `terraform output"
                      + " -json`.")
              .required()
              .notStored(),
          key(
                  "output",
                  Type.STRING,
                  "The Terraform output or top-level key of the file that has the nodes.")
              .notStored());

  private static final String FROM_FILE =
      "\n\n"
          + "To [read the nodes from a file](../tasks/terraform.md), such as the output of"
          + " `terraform output -json`, write `{from: FILE}` or `{from: FILE, output: NAME}`"
          + " instead. You can list more nodes next to `from`.\n\n"
          + "With a [provider](#provider), `NAME: {count: N}` is a [group of"
          + " nodes](../tasks/providers.md#groups). A number instead of the whole mapping is short"
          + " for one group named `m` or `w`. With `count: {min: N, max: N}`, autopilot"
          + " [scales](../tasks/scaling.md) a group of workers.";

  private static final Type NODES =
      Type.mapOf(
          "mapping of node names to an address, or to a mapping",
          Type.DNS_LABEL,
          Type.either(Type.either(Type.HOST, Type.mapping(GROUP)), Type.mapping(NODE)));

  static final Key<ClusterSpec> MASTERS =
      key(
              "masters",
              orFile(NODES.with("minProperties", 1)),
              "The control plane nodes, usually one, three or five. `NAME: ADDRESS` is short for"
                  + " `NAME: {address: ADDRESS}`."
                  + FROM_FILE)
          .required()
          .elsewhereCalled(
              "controlplane",
              "controlplanes",
              "controlplanenodes",
              "kubecontrolplane",
              "controllers",
              "servers",
              "hosts",
              "nodes")
          .example("masters: {m1: 192.0.2.11}")
          .onChange(JOIN_OR_LEAVE)
          .storedAs(spec -> writeWithGroups(Role.MASTER, spec));

  static final Key<ClusterSpec> WORKERS =
      key("workers", orFile(NODES), "The worker nodes." + FROM_FILE)
          .elsewhereCalled("agents", "staticworkers", "workernodes", "kubenode")
          .example("workers:\n  w1: 192.0.2.21\n  w2: {address: 192.0.2.22, labels: {zone: a}}")
          .onChange(JOIN_OR_LEAVE)
          .storedAs(spec -> writeWithGroups(Role.WORKER, spec));

  static final List<Key<Member>> SPARE =
      Stream.concat(
              BASIC.stream()
                  .filter(key -> List.of("address", "ssh", "hostKey").contains(key.name())),
              Stream.<Key<Member>>of(
                  key(
                          "roles",
                          Type.listOf("list of roles", Type.choice(List.of("master", "worker"))),
                          "The roles that the spare may take.")
                      .storedAs(member -> onlyRole(member.node().replacement().roles())),
                  key(
                          "pools",
                          Type.listOf("list of pool names", Type.DNS_LABEL),
                          "The pools whose nodes the spare may replace.")
                      .storedAs(member -> member.node().replacement().pools()),
                  key("zone", Type.STRING, "The zone of the spare.")
                      .storedAs(member -> member.node().zone())))
          .toList();

  static final Key<ClusterSpec> SPARES =
      key(
              "spares",
              Type.mapOf(
                      "mapping of names to an address, or to a mapping",
                      Type.DNS_LABEL,
                      Type.either(Type.HOST, Type.mapping(SPARE)))
                  .describedElsewhere(),
              """
              Machines that [replace dead nodes](../tasks/autopilot.md#replace-dead-nodes). A spare has the keys `address`, `ssh` and `hostKey` of a node, and these optional keys:

              * `roles` lists `master`, `worker` or both, which is the default. A spare that cannot be a master need not meet the requirements of one.
              * `pools` lists the pools whose nodes it may replace. By default it may replace any node. With `pools: []`, it replaces only nodes without a pool.
              * `zone` becomes its label `topology.kubernetes.io/zone` when it joins. Autopilot prefers a spare in the zone of the dead node.

              A spare does not inherit the topology labels of the node that it replaces. These are the labels with a `topology.` or `failure-domain.` prefix, and those with the name `zone`, `availability-zone`, `region`, `datacenter`, `location`, `rack` or `failure-domain`.\
              """)
          .example(
              "spares:\n  s1: 192.0.2.31\n  s2: {address: 192.0.2.32, roles: [worker], zone: b}")
          .onChange("Mainstay checks a new spare and copies the artifacts to it.")
          .storedAs(spec -> write(SPARE, spec.spares(), spec));

  private NodeKeys() {}

  /** Empty for both roles, which is the default. */
  private static List<String> onlyRole(Set<Role> roles) {
    return roles.size() == 1 ? roles.stream().map(Role::word).toList() : List.of();
  }

  private static Type orFile(Type nodes) {
    Type either =
        Type.either(
            Type.either(COUNT, Type.mapping(FILE).with("additionalProperties", true)), nodes);
    return new Type(
        nodes.words() + "; or `{from: FILE}`; or a number",
        either.schema(),
        either.keys(),
        either.pathToKeys());
  }

  private static Map<String, Object> write(
      List<Key<Member>> keys, List<NodeSpec> nodes, ClusterSpec cluster) {
    Map<String, Object> entries = new LinkedHashMap<>();
    for (NodeSpec node : nodes) {
      Map<String, Object> entry = Key.write(keys, new Member(node, cluster));
      entries.put(node.name().value(), entry.size() == 1 ? node.address().value() : entry);
    }
    return entries;
  }

  /** The nodes that have a machine, followed by the groups. */
  private static Map<String, Object> writeWithGroups(Role role, ClusterSpec spec) {
    Map<String, Object> entries =
        write(
            NODE,
            spec.nodes().stream().filter(node -> node.role() == role && node.hasMachine()).toList(),
            spec);
    for (NodeGroup group : spec.get(NodeGroups.KEY).groups()) {
      if (group.template().role() == role) {
        Map<String, Object> entry =
            new TreeMap<>(
                Map.of("count", group.isScaled() ? Key.write(RANGE, group) : group.count()));
        entry.putAll(Key.write(GROUP, new Member(group.template(), spec)));
        entries.put(group.name(), entry);
      }
    }
    return entries;
  }
}
