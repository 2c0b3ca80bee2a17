package dev.mainstay.cluster.certificates;

import static dev.mainstay.cluster.pipeline.Milestone.API_RESTORED;
import static dev.mainstay.cluster.pipeline.Milestone.CERTIFICATES_RENEWED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_CONNECTED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_RECONFIGURED;
import static dev.mainstay.cluster.pipeline.Milestone.WORKERS_JOINED;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Phase;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.stream.Stream;

/** Renews the certificates that are due, and prepares workers for automatic renewal. */
public final class CertificatesFeature implements Feature {
  @Override
  public List<Problem> warnings(PlanInput input) {
    return input
        .find(NodeCertificates.class)
        .map(seen -> SharedKeys.compare(input.spec(), seen.byNode()).problems())
        .orElse(List.of());
  }

  @Override
  public List<PlanTask> tasks() {
    PlanTask early =
        new PlanTask(Section.MASTER_HOSTS, plan -> renew(plan, MASTERS_CONNECTED))
            .when(CertificatesFeature::restoresApi);
    PlanTask late =
        new PlanTask(
                Section.MASTER_RECONFIGURATION,
                plan -> renew(plan, MASTERS_CONNECTED, MASTERS_RECONFIGURED))
            .when(plan -> !restoresApi(plan));
    Stream.of(early, late)
        .forEach(task ->
            task.reportedAs(
                CertificateError.CERTIFICATE_EXPIRING,
                CertificateError.CERTIFICATE_EXPIRED,
                CertificateError.CERTIFICATE_FILE_DAMAGED));
    PlanRenewal.TITLES.forEach((path, title) -> {
      early.phase(path, title, CERTIFICATES_RENEWED, API_RESTORED);
      late.phase(path, title, CERTIFICATES_RENEWED);
    });
    return List.of(
        new PlanTask(Section.START, CertificatesFeature::refuseJoinWithContestedKeys)
            .repairsNothing(),
        early,
        late,
        new PlanTask(Section.WORKER_JOINS, CertificatesFeature::issueTokens)
            .phase(RecoveryTokens.PHASE, "prepare workers for automatic certificate renewal"));
  }

  /**
   * Whether no API server responds until the renewal is done. It must then come first. Otherwise it
   * must not delay the repair of the API.
   */
  private static boolean restoresApi(Planning plan) {
    return plan.facts().api().isEmpty() && plan.input().get(PlanRenewal.Renewal.class).bringsBack();
  }

  private static void refuseJoinWithContestedKeys(Planning plan) {
    if (!plan.facts().hostsOf(plan.spec().masters()).allMatch(HostFacts::isNode)) {
      plan.input()
          .find(NodeCertificates.class)
          .ifPresent(seen -> SharedKeys.compare(plan.spec(), seen.byNode()).refuseJoin());
    }
  }

  private static void renew(Planning plan, Milestone... after) {
    for (Phase<Action> phase : plan.input().get(PlanRenewal.Renewal.class).phases()) {
      phase
          .steps()
          .forEach(step -> plan.draft().add(phase.path(), step.alsoAfter(plan.after(after))));
    }
  }

  private static void issueTokens(Planning plan) {
    RecoveryTokens.step(
            plan.spec(), plan.facts(), worker -> !plan.after(worker, WORKERS_JOINED).isEmpty())
        .ifPresent(step ->
            plan.draft().add(RecoveryTokens.PHASE, step.alsoAfter(plan.after(WORKERS_JOINED))));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return cluster.facts().anyHost(host -> host.traces().isInCaRotation())
        ? List.of(
            Problem.warning(
                CertificateError.CA_ROTATION_UNFINISHED,
                "cluster",
                "a CA rotation is unfinished",
                CertificateHealth.FINISH_ROTATION))
        : List.of();
  }
}
