package dev.mainstay.features.autopilot.policy;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.checks.pods.RepairReason;
import dev.mainstay.cluster.etcd.bucket.ConnectBucket;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.hosts.files.ConfigureHost;
import dev.mainstay.cluster.nodes.join.PlanJoins;
import dev.mainstay.cluster.nodes.reconfigure.PlanPermissions;
import dev.mainstay.cluster.nodes.remove.RemovalAction;
import dev.mainstay.cluster.nodes.settings.PlanSettings;
import dev.mainstay.cluster.nodes.settings.UploadConfig;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Step;
import dev.mainstay.features.autopilot.AutopilotError;
import dev.mainstay.features.autopilot.AutopilotReason;
import dev.mainstay.features.servers.ServerReason;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import dev.mainstay.model.provider.NodeGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which steps the plan for {@code changes} may contain. Any other step needs a person. */
public record StepPolicy(ClusterSpec spec, List<Change> changes) {
  /** Their content comes from the control machine, and may be a pending edit. */
  private static final List<String> USER_FILES =
      List.of(
          "/etc/mainstay/fence/script",
          "/etc/mainstay/fence/env",
          "/etc/mainstay/volume-backup.env",
          "/etc/mainstay/volume-backup.pem",
          HostPaths.REGISTRY_CREDENTIALS,
          HostPaths.REGISTRIES,
          "/etc/mainstay/containerd-proxy.env");

  /** The plan that may run. Throws {@link Failure.Refused} if {@code plan} does more. */
  public Plan<Action> check(Plan<Action> plan) {
    Set<String> halfScaled = halfScaled(plan);
    Plan<Action> needed =
        plan.without(step -> halfScaled.contains(step.node()) || (!allows(step) && canWait(step)));
    List<String> others =
        needed.steps().stream()
            .filter(step -> !allows(step))
            .limit(5)
            .map(step -> step.id() + ": " + step.what())
            .toList();
    if (!others.isEmpty()) {
      throw new Failure.Refused(
          AutopilotError.AUTOPILOT_PLAN_NOT_ALLOWED,
          "autopilot cannot act, because its plan would include steps that need a person:\n  "
              + String.join("\n  ", others),
          Message.of("Review them with %s, then run %s.", mainstay("plan"), mainstay("apply")));
    }
    return needed;
  }

  /**
   * The nodes that an earlier scaling action has added or removed in part. They must hold up no
   * other action.
   */
  private Set<String> halfScaled(Plan<Action> plan) {
    Set<Reason> reasons =
        Set.of(StepReason.NODE_MISSING, StepReason.JOIN_UNFINISHED, StepReason.NODE_UNWANTED);
    return plan.steps().stream()
        .filter(step -> reasons.contains(step.reason()) && NodeName.isValid(step.node()))
        .filter(step ->
            NodeGroups.isScaled(spec, new NodeName(step.node()))
                && !Change.adds(changes, step.node())
                && !concerns(step, Kind.SHRINK)
                && !concerns(step, Kind.REPLACE))
        .map(Step::node)
        .collect(Collectors.toSet());
  }

  /**
   * {@code plan} without its upgrade, and without storing the version that the cluster has not
   * reached yet. A spare joins with the new version.
   */
  public Plan<Action> withoutUpgrade(Plan<Action> plan) {
    Set<Reason> later =
        Set.of(
            StepReason.VERSION_DIFFERS,
            StepReason.SETTINGS_DIFFER,
            StepReason.NETWORK_DIFFERS,
            StepReason.POLICIES_DIFFER,
            StepReason.ARTIFACTS_MISSING,
            StepReason.DESCRIPTION_DIFFERS,
            AutopilotReason.LOGBOOK_DIFFERS);
    Plan<Action> repairs =
        plan.without(step -> later.contains(step.reason()) && !isNeededDelivery(step));
    return repairs.phases().stream()
            .anyMatch(phase -> phase.path().equals(PlanJoins.MASTERS) && !phase.steps().isEmpty())
        ? withNewVersionStored(repairs)
        : repairs;
  }

  /** A master may be about to get a script that needs a new node controller. */
  private boolean isNeededDelivery(Step<Action> step) {
    return step.reason() == StepReason.ARTIFACTS_MISSING
        && (Change.adds(changes, step.node())
            || spec.masters().stream()
                .anyMatch(master -> master.name().value().equals(step.node())));
  }

  /**
   * kubeadm gives a joining master the stored version. The first master may have died before it
   * stored the new one.
   */
  private Plan<Action> withNewVersionStored(Plan<Action> plan) {
    List<Phase<Action>> phases = new ArrayList<>();
    for (Phase<Action> phase : plan.phases()) {
      List<Step<Action>> steps = new ArrayList<>(phase.steps());
      if (phase.path().equals(PlanJoins.MASTERS)) {
        Step<Action> store =
            Steps.onCluster(
                PlanSettings.SETTINGS + "/join-version",
                StepReason.SETTINGS_DIFFER,
                "store the version "
                    + spec.kubernetes()
                    + " for joining nodes in the ConfigMap kubeadm-config",
                steps.getFirst().after(),
                new UploadConfig(UploadConfig.Settings.NODES, List.of()));
        steps.replaceAll(step -> step.alsoAfter(Set.of(store.id())));
        steps.addFirst(store);
      }
      phases.add(new Phase<>(phase.path(), phase.title(), steps));
    }
    return new Plan<>(phases);
  }

  /**
   * No repair needs these steps, and the next plan finds them again. A master that is down seems to
   * have no encryption keys loaded.
   */
  private boolean canWait(Step<Action> step) {
    return step.reason() instanceof RepairReason
        || step.reason() == StepReason.OBJECT_DAMAGED
        || step.reason() == StepReason.POLICIES_DIFFER
        || step.reason() == StepReason.NODE_REGISTERED_AGAIN
        || step.reason() == StepReason.SPARE_NOT_PREPARED
        || step.reason() == StepReason.REMOVAL_ABANDONED
        || (step.action() instanceof ConnectBucket
            && has(Kind.MOVE, Kind.CATCH_UP)
            && !has(Kind.REPLACE))
        || (step.reason() == StepReason.HOST_DIFFERS && !(step.action() instanceof ConfigureHost))
        || (step.reason() == StepReason.ENCRYPTION_DIFFERS
            && has(Kind.MOVE, Kind.CATCH_UP)
            && !has(Kind.REPLACE));
  }

  private boolean allows(Step<Action> step) {
    if (Change.adds(changes, step.node())) {
      return step.reason() != StepReason.CLUSTER_MISSING;
    }
    if (concerns(step, Kind.SHRINK)
        && (step.reason() == StepReason.NODE_UNWANTED
            || step.reason() == ServerReason.SERVER_UNWANTED)) {
      return true;
    }
    Autonomy autonomy =
        step.reason() instanceof ClusterReason reason ? reason.autonomy() : Autonomy.NEVER;
    return switch (autonomy) {
      case NEVER -> false;
      case ALWAYS -> true;
      case WITH_AUTOMATIC_RENEWAL ->
          spec.certificates().renewal() == CertificateSpec.Renewal.AUTOMATIC;
      case IF_HARMLESS_TO_HOST ->
          step.action() instanceof ConfigureHost host
              ? (has(Kind.UPGRADE) || !host.drift().changesNode())
                  && host.writtenFiles().stream()
                      .noneMatch(file -> USER_FILES.stream().anyMatch(file.path()::startsWith))
              : step.id().startsWith(PlanPermissions.PHASE);
      // A new network can bring the first nameserver.
      case IF_IMPLIED ->
          step.id().equals(Planning.API_PHASE + "/dns")
              || (has(Kind.UPGRADE)
                  && Stream.of(PlanUpgrade.MASTERS, PlanSettings.SETTINGS)
                      .anyMatch(step.id()::startsWith));
      case FOR_MOVE -> has(Kind.MOVE, Kind.CATCH_UP);
      case FOR_MOVE_WITHOUT_FILES ->
          has(Kind.MOVE, Kind.CATCH_UP) && step.action().writtenFiles().isEmpty();
      case FOR_REPLACED_MEMBER ->
          concerns(step, Kind.REPLACE) && step.action() instanceof RemovalAction.RemoveMember;
      case FOR_UPGRADE -> has(Kind.UPGRADE);
      case FOR_UPGRADE_OR_IF_HARMLESS -> has(Kind.UPGRADE) || step.disrupts() == Disruption.NONE;
      case FOR_SPARE -> concerns(step, Kind.PREPARE);
      case FOR_OS_UPDATE -> concerns(step, Kind.UPDATE_OS);
      case FOR_MAINTENANCE -> has(Kind.UPGRADE) || concerns(step, Kind.UPDATE_OS);
    };
  }

  private boolean has(Kind... kinds) {
    return Change.find(changes, kinds).isPresent();
  }

  private boolean concerns(Step<Action> step, Kind kind) {
    return changes.stream()
        .anyMatch(change -> change.kind() == kind && change.node().equals(step.node()));
  }
}
