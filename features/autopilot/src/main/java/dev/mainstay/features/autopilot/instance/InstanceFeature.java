package dev.mainstay.features.autopilot.instance;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.ControlMachine;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.autopilot.AutopilotReason;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The key {@code autopilot.runOn}. */
public final class InstanceFeature implements Feature {
  private static final String ACCOUNT = Instance.DIRECTORY + "/accounts";

  /** The machines from which autopilot must be removed. */
  private record Remains(List<NodeSpec> machines) {}

  @Override
  public List<String> paths() {
    return List.of(ACCOUNT);
  }

  private static boolean isWanted(ClusterState cluster) {
    return cluster.spec().get(AutopilotKeys.AUTOPILOT).runsOnMasters();
  }

  private static boolean hasRemains(ClusterState cluster) {
    return !isWanted(cluster) && cluster.facts().anyHost(host -> host.installed().hasFile(ACCOUNT));
  }

  private static List<NodeSpec> machines(ClusterState cluster) {
    return Stream.concat(
            cluster.facts().reachable(cluster.spec().nodes()).stream(),
            cluster.spec().spares().stream())
        .toList();
  }

  @Override
  public void observe(Observation observation) throws InterruptedException {
    ClusterState cluster = observation.input().cluster();
    if (!isWanted(cluster) && !hasRemains(cluster)) {
      return;
    }
    Map<NodeName, Failure> failed = new TreeMap<>();
    Map<NodeName, InstanceReport> reports =
        new TreeMap<>(
            InstanceReport.query(
                observation.hosts(),
                machines(cluster),
                isWanted(cluster) && observation.input().scope().logged().isEmpty(),
                failed));
    unchecked(cluster, failed).forEach(observation::warn);
    if (isWanted(cluster)) {
      reports.replaceAll((name, report) ->
          cluster.facts().isRebuilt(name) || cluster.facts().changesRole(report.host())
              ? report.emptied()
              : report);
      InstanceKeys keys = new InstanceKeys(cluster.spec(), reports);
      observation.record(Installation.observe(observation, keys));
      for (NodeName absent :
          keys.withoutKey().isEmpty()
              ? Set.<NodeName>of()
              : cluster.facts().unreachable().keySet()) {
        observation.warn(
            Problem.warning(
                InstanceError.AUTOPILOT_KEYS_DIFFER,
                absent.value(),
                "is unreachable, so it does not get the new keys of the masters. After its return,"
                    + " a master that cannot log in to it repairs nothing",
                Message.of("Run %s again when it is back.", mainstay("apply"))));
      }
    } else if (observation.input().scope().logged().isEmpty()) {
      observation.record(
          new Remains(
              reports.values().stream()
                  .filter(InstanceReport::isManaged)
                  .map(InstanceReport::host)
                  .toList()));
    }
  }

  /** A spare that does not respond has a warning of its own. */
  private static List<Problem> unchecked(ClusterState cluster, Map<NodeName, Failure> failed) {
    return failed.keySet().stream()
        .filter(name -> cluster.spec().node(name).isPresent())
        .map(name -> Queries.unchecked(name.value(), "what it has of autopilot"))
        .toList();
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    boolean copiesSecrets =
        input.find(Installation.class).stream()
            .flatMap(installation -> installation.updates().stream())
            .anyMatch(Installation.Update::hasConfig);
    return copiesSecrets && input.scope().logged().isEmpty()
        ? List.of(
            Problem.warning(
                InstanceError.AUTOPILOT_SHARES_SECRETS,
                "autopilot.runOn",
                "the masters get root access to all nodes, and the secrets that the cluster file"
                    + " refers to, such as the provider's token"
                    + (input
                            .find(ControlMachine.class)
                            .flatMap(ControlMachine::sudoPassword)
                            .isPresent()
                        ? ". They also get your sudo password"
                        : "")
                    + ". Every administrator of the cluster can read them there",
                "Use a token that can reach only this cluster, and keep the backups in another"
                    + " project."))
        : List.of();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.SPARES, InstanceFeature::plan)
            .reportedAs(InstanceError.AUTOPILOT_NOT_RUNNING, InstanceError.AUTOPILOT_KEYS_DIFFER)
            .phase(PlanInstances.PHASE, "run autopilot on the masters"));
  }

  private static void plan(Planning plan) {
    plan.input()
        .find(Installation.class)
        .ifPresent(wanted -> new PlanInstances(plan, wanted).addSteps());
    for (NodeSpec machine :
        plan.input().find(Remains.class).map(Remains::machines).orElse(List.of())) {
      plan.draft()
          .add(
              PlanInstances.PHASE,
              machine,
              AutopilotReason.INSTANCE_DIFFERS,
              machine.isMaster()
                  ? "remove its autopilot, with its secrets and the masters' keys"
                  : "revoke the masters' keys",
              Disruption.NONE,
              plan.draft().ids(machine.name()),
              new NodeScript(
                  machine, "removing autopilot", "autopilot/instance/remove", List.of()));
    }
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) throws InterruptedException {
    if (hasRemains(cluster)) {
      return List.of(
          Problem.warning(
              InstanceError.AUTOPILOT_KEYS_DIFFER,
              "autopilot.runOn",
              "is not set, but the masters can still log in to the nodes",
              ClusterHealth.REPAIR));
    }
    if (!isWanted(cluster) || !cluster.facts().clusterExists()) {
      return List.of();
    }
    Map<NodeName, Failure> failed = new TreeMap<>();
    InstanceKeys keys =
        new InstanceKeys(
            cluster.spec(),
            InstanceReport.query(
                hosts, cluster.facts().reachable(cluster.spec().nodes()), false, failed));
    List<Problem> problems = new ArrayList<>(unchecked(cluster, failed));
    keys.ofMasters()
        .filter(master -> !master.isRunning())
        .forEach(master ->
            problems.add(
                Problem.warning(
                    InstanceError.AUTOPILOT_NOT_RUNNING,
                    master.host().name().value(),
                    "its autopilot is not installed, or is not running",
                    Message.of(
                        "Run %s. If it fails again, read `journalctl -u mainstay-autopilot` on that"
                            + " master.",
                        mainstay("apply")))));
    if (!keys.differing().isEmpty()) {
      problems.add(
          Problem.warning(
              InstanceError.AUTOPILOT_KEYS_DIFFER,
              "autopilot.runOn",
              "the masters' SSH keys are not current on "
                  + keys.differing().stream()
                      .map(node -> node.name().value())
                      .collect(Collectors.joining(", ")),
              ClusterHealth.REPAIR));
    }
    return problems;
  }
}
