package dev.mainstay.cluster.autopilot.policy;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.autopilot.AutopilotError;
import dev.mainstay.cluster.autopilot.AutopilotReason;
import dev.mainstay.cluster.etcd.bucket.ConnectBucket;
import dev.mainstay.cluster.hosts.HostPaths;
import dev.mainstay.cluster.hosts.files.ConfigureHost;
import dev.mainstay.cluster.nodes.reconfigure.PlanPermissions;
import dev.mainstay.cluster.nodes.remove.RemovalAction;
import dev.mainstay.cluster.nodes.settings.PlanSettings;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Step;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Says which steps the plan for {@code changes} may contain. Any other step needs a person. */
public record StepPolicy(ClusterSpec spec, List<Change> changes) {
  /** Their content comes from the control machine, and may be a pending edit. */
  private static final List<String> USER_FILES =
      List.of(
          "/etc/mainstay/fence/script",
          "/etc/mainstay/fence/env",
          HostPaths.REGISTRY_CREDENTIALS,
          HostPaths.REGISTRIES,
          "/etc/mainstay/containerd-proxy.env");

  /** The plan that may run. Throws {@link Failure.Refused} if {@code plan} does more. */
  public Plan<Action> check(Plan<Action> plan) {
    Plan<Action> needed = plan.without(step -> !allows(step) && canWait(step));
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
   * {@code plan} without its upgrade, and without storing the version that the cluster has not
   * reached yet.
   */
  public static Plan<Action> withoutUpgrade(Plan<Action> plan) {
    Set<Reason> later =
        Set.of(
            StepReason.VERSION_DIFFERS,
            StepReason.SETTINGS_DIFFER,
            StepReason.NETWORK_DIFFERS,
            StepReason.POLICIES_DIFFER,
            StepReason.ARTIFACTS_MISSING,
            StepReason.DESCRIPTION_DIFFERS,
            AutopilotReason.LOGBOOK_DIFFERS);
    return plan.without(step -> later.contains(step.reason()));
  }

  /**
   * No repair needs these steps, and the next plan finds them again. A master that is down seems to
   * have no encryption keys loaded.
   */
  private boolean canWait(Step<Action> step) {
    return step.reason() == StepReason.SPARE_NOT_PREPARED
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
    if (changes.stream()
        .anyMatch(change -> change.kind() == Kind.REPLACE && change.to().equals(step.node()))) {
      return step.reason() != StepReason.CLUSTER_MISSING;
    }
    if (step.action() instanceof ConfigureHost host && step.reason() == StepReason.HOST_DIFFERS) {
      return (has(Kind.UPGRADE) || !host.drift().changesNode())
          && host.writtenFiles().stream()
              .noneMatch(file -> USER_FILES.stream().anyMatch(file.path()::startsWith));
    }
    // The names of reasons are part of the JSON output, so they are stable.
    return switch (step.reason().name()) {
      case "CLUSTER_CHANGED",
          "CLUSTER_NOT_WELL",
          "DESCRIPTION_DIFFERS",
          "LOGBOOK_DIFFERS",
          "NODE_RETIRED",
          "LABELS_DIFFER",
          "DNS_ON_ONE_NODE",
          "NO_NAMESERVER",
          "VIRTUAL_IP_DIFFERS",
          "NODE_UNINITIALIZED",
          "CERTIFICATE_REQUESTED",
          "RECOVERY_TOKEN_MISSING" ->
          true;
      case "CERTIFICATE_DUE", "CERTIFICATE_ENDED", "CERTIFICATE_NOT_IN_USE" ->
          spec.certificates().renewal() == CertificateSpec.Renewal.AUTOMATIC;
      case "HOST_DIFFERS" -> step.id().startsWith(PlanPermissions.PHASE);
      // A new network can bring the first nameserver.
      case "SETTINGS_DIFFER" ->
          step.id().equals(Planning.API_PHASE + "/dns")
              || (has(Kind.UPGRADE)
                  && Stream.of(PlanUpgrade.MASTERS, PlanSettings.SETTINGS)
                      .anyMatch(step.id()::startsWith));
      case "ADDRESS_CHANGED" -> has(Kind.MOVE, Kind.CATCH_UP);
      case "STATIC_POD_DIFFERS" ->
          has(Kind.MOVE, Kind.CATCH_UP) && step.action().writtenFiles().isEmpty();
      case "NODE_UNWANTED" ->
          concerns(step, Kind.REPLACE) && step.action() instanceof RemovalAction.RemoveMember;
      case "ARTIFACTS_MISSING" -> has(Kind.UPGRADE) || step.disrupts() == Disruption.NONE;
      case "VERSION_DIFFERS", "NETWORK_DIFFERS", "POLICIES_DIFFER" -> has(Kind.UPGRADE);
      case "SPARE_NOT_PREPARED" -> concerns(step, Kind.PREPARE);
      case "OS_UPDATE_ASKED" -> concerns(step, Kind.UPDATE_OS);
      case "REMOVAL_ABANDONED" -> has(Kind.UPGRADE) || concerns(step, Kind.UPDATE_OS);
      default -> false;
    };
  }

  private boolean has(Kind... kinds) {
    return Change.find(changes, kinds).isPresent();
  }

  private boolean concerns(Step<Action> step, Kind kind) {
    return Change.find(changes, kind)
        .filter(change -> change.node().equals(step.node()))
        .isPresent();
  }
}
