package dev.mainstay.features.autopilot.simulation;

import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.discovery.DiscoveryError;
import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.failover.ControllerReports;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.report.Report;
import dev.mainstay.features.autopilot.policy.Observations;
import dev.mainstay.features.autopilot.replacement.Evidence;
import dev.mainstay.features.autopilot.scaling.Scaler;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What autopilot sees of a world in one round. {@code spec} includes the pending changes. */
record SimulatedObservations(World world, ClusterSpec spec) implements Observations, Evidence {
  static final KubernetesVersion NEWEST = new KubernetesVersion(1, 36, 99);

  static boolean isVisible(Machine machine) {
    return machine.runsPrograms() && !machine.isHiddenFromAutopilot;
  }

  boolean isPresent(NodeSpec node) {
    Machine machine = world.machine(node.name());
    return isVisible(machine) && machine.address.equals(node.address().value());
  }

  /** The lock and the logbook need a majority of the masters, at any address. */
  boolean reachesMajority() {
    return spec.masters().stream()
            .map(master -> world.machine(master.name()))
            .filter(machine -> machine.hasJoined && isVisible(machine) && !machine.isCloned)
            .count()
        >= Quorum.of(spec.masters().size());
  }

  @Override
  public Evidence evidence() {
    return this;
  }

  @Override
  public FindNodes.Presence presence() {
    FindNodes.Presence presence =
        new FindNodes.Presence(new HashMap<>(), new HashSet<>(), Map.of());
    for (NodeSpec node : spec.machines()) {
      if (isPresent(node)) {
        presence.present().put(node.name(), 1);
      } else {
        presence.missing().add(node.name());
      }
    }
    return presence;
  }

  @Override
  public FindNodes.Found search(boolean isUrgent) {
    FindNodes.Found found = new FindNodes.Found(new HashMap<>(), new HashMap<>());
    for (NodeName name :
        isUrgent || world.random.nextBoolean() ? presence().missing() : Set.<NodeName>of()) {
      Machine machine = world.machine(name);
      if (machine.isCloned) {
        found
            .inconclusive()
            .put(name, Problem.error(DiscoveryError.SEARCH_AMBIGUOUS, name.value(), "", ""));
      } else if (isVisible(machine)) {
        found.addresses().put(name, new Address(machine.address));
      }
    }
    return found;
  }

  @Override
  public ControllerReports reports() {
    Map<NodeName, ControllerReports.Controller> all = new HashMap<>();
    for (NodeSpec master : spec.masters()) {
      world
          .machine(master.name())
          .master
          .filter(_ -> isPresent(master))
          .flatMap(SimulatedMaster::report)
          .ifPresent(report ->
              all.put(
                  master.name(),
                  new ControllerReports.Controller(
                      60, Optional.of(withRegression(report)), false)));
    }
    return new ControllerReports(all);
  }

  private Report withRegression(Report report) {
    if (world.regression != Regression.IGNORES_MASS_FAILURE_FOREVER
        && world.regression != Regression.IGNORES_UNHEARD_NODES) {
      return report;
    }
    NodeReport.Contact ignored =
        world.regression == Regression.IGNORES_UNHEARD_NODES
            ? NodeReport.Contact.NEVER_HEARD
            : NodeReport.Contact.MASS_FAILURE;
    Map<String, NodeReport> nodes = new HashMap<>(report.nodes());
    nodes.values().removeIf(node -> node.contact() == ignored);
    return new Report(0, 0, List.of(), Map.of(), nodes);
  }

  List<ClusterApi.Member> members() {
    return world.members.stream()
        .map(name ->
            new ClusterApi.Member(
                name,
                new NodeName(name).in(spec.domain()),
                List.of(),
                false,
                world.isHealthyMember(world.machine(name)),
                false))
        .toList();
  }

  @Override
  public Optional<ClusterApi> api() {
    if (!world.hasQuorum()) {
      return Optional.empty();
    }
    List<ClusterApi.KubeNode> nodes =
        world.machines.values().stream().filter(world.api::hasNode).map(this::kubeNode).toList();
    return Optional.of(
        new ClusterApi(
            nodes,
            List.of(),
            members(),
            Set.of(),
            "",
            ClusterApi.Stored.NONE,
            new ClusterApi.Dns("", List.of(), Set.of(), "", Map.of()),
            Set.of(),
            0,
            Set.of(),
            false,
            Map.of(),
            false,
            Map.of(),
            Optional.empty(),
            ApiResponses.NONE));
  }

  private ClusterApi.KubeNode kubeNode(Machine machine) {
    List<String> taints =
        machine.isCordonedByPerson || machine.isDrained
            ? List.of("node.kubernetes.io/unschedulable:NoSchedule")
            : List.of();
    NodeMarks marks =
        new NodeMarks(
            machine.zone.isEmpty() ? Map.of() : Map.of(Node.ZONE, machine.zone),
            machine.isDrained
                ? Map.of(
                    ClusterApi.KubeNode.LEAVING, machine.isCordonedByPerson ? "cordoned" : "true")
                : Map.of(),
            Optional.of(taints));
    return Samples.kubeNode(
        new NodeName(machine.name).in(spec.domain()),
        machine.runsPrograms(),
        "",
        machine.address,
        "",
        "",
        machine.isDrained,
        marks);
  }

  @Override
  public boolean hasLostAddress(NodeSpec node) {
    return world.machine(node.name()).hasLostAddress;
  }

  @Override
  public List<String> localData(NodeSpec node) {
    return world.machine(node.name()).hasLocalData ? List.of("Longhorn replicas") : List.of();
  }

  @Override
  public List<NodeName> readySpares() {
    return spec.spares().stream().filter(this::isPresent).map(NodeSpec::name).toList();
  }

  @Override
  public Optional<String> whyDegraded() {
    return whyIncomplete();
  }

  @Override
  public Optional<String> whyIncomplete() {
    return spec.nodes().stream()
        .filter(node -> !isPresent(node) || !world.machine(node.name()).hasJoined)
        .map(NodeSpec::label)
        .findFirst();
  }

  @Override
  public KubernetesVersion newestPatch() {
    return NEWEST;
  }

  @Override
  public Scaler.Needs scaling() {
    return world.needs;
  }
}
