package dev.mainstay.operations.rebuild;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.RebuildSource;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.rebuild.ClaimData;
import dev.mainstay.features.volumes.rebuild.ClaimData.Fate;
import dev.mainstay.features.volumes.rebuild.FindBackups;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Proposal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Explains the outline of a rebuild to the person who must approve it. */
record DescribeRebuild(ManagedCluster cluster, RebuildRequest request) {
  Proposal fresh(
      Plan<Action> plan,
      Optional<Proposal> creation,
      RebuildSource source,
      FindBackups.Choice choice) {
    List<Problem> warnings = new ArrayList<>();
    choice.problems().forEach(problem -> warnings.add(problem.asWarning()));
    creation.stream()
        .flatMap(proposal -> proposal.warnings().stream())
        .filter(warning -> warning.code() != ServerError.SERVER_STRAY)
        .forEach(warnings::add);
    return proposal(
            plan,
            choice.claims(),
            warnings,
            "The backups have these ages. Everything that was written later is lost.\n  etcd: "
                + age(source.backup().at()),
            "This rebuilds cluster %s from its backups. Its old masters must never be started again."
                .formatted(cluster.spec().name()))
        .summarizing(creation.flatMap(Proposal::servers));
  }

  Proposal resumed(Plan<Action> plan, List<ClaimData> claims) {
    return proposal(
        plan,
        claims,
        List.of(),
        "An earlier run has restored etcd. This run keeps the backups that it has chosen.",
        "This finishes the rebuild of cluster %s.".formatted(cluster.spec().name()));
  }

  private Proposal proposal(
      Plan<Action> plan,
      List<ClaimData> claims,
      List<Problem> problems,
      String heading,
      String danger) {
    StringBuilder ages = new StringBuilder(heading);
    List<Problem> warnings = new ArrayList<>(problems);
    List<Loss> losses = new ArrayList<>();
    for (ClaimData claim : claims) {
      claim
          .origin()
          .ifPresent(origin ->
              ages.append(
                  "\n  %s: %s, %s"
                      .formatted(claim.claim(), age(origin.time()), Sizes.text(origin.bytes()))));
      if (claim.fate() == Fate.WAIT) {
        warnings.add(claim.decision().asWarning());
      } else if (claim.fate() == Fate.EMPTY) {
        losses.add(Loss.of(claim.claim(), "the data of " + claim.claim() + ", which starts empty"));
      }
    }
    losses.stream().map(Loss::warning).forEach(warnings::add);
    return new Proposal(
        cluster.spec(),
        plan,
        warnings,
        List.of(),
        List.of(Message.from(ages.toString())),
        Optional.of(danger + Loss.danger(losses).map(" "::concat).orElse("")),
        new Proposal.Wording(
            Message.of(
                "The cluster is running again. Run %s to update your kubeconfig.",
                mainstay("kubeconfig --merge")),
            request.command()));
  }

  private String age(Instant time) {
    return "%s (%s)"
        .formatted(
            CheckReport.age(time, cluster.clock().instant()), time.truncatedTo(ChronoUnit.SECONDS));
  }
}
