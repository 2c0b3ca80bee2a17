package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ApplyOptions;
import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.text.PlanText;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Proposal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "plan",
    description =
        "Show what apply would do, and why, without changing anything. Exits with 10 if changes are"
            + " pending.")
public final class PlanCommand implements Callable<Integer> {
  @Mixin GlobalOptions options = new GlobalOptions();
  @Mixin ApplyOptions apply = new ApplyOptions();

  private final Session session;

  public PlanCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() throws InterruptedException {
    ApplyRequest request = apply.request(List.of());
    ManagedCluster cluster = options.cluster(session);
    Proposal proposal = new ApplyOperation(cluster, request).plan();
    Map<String, Duration> usual = cluster.runs().usualDurations();
    if (options.json()) {
      session.terminal().showJson(PlanJson.of(proposal, usual));
    } else {
      session
          .terminal()
          .show(
              proposal.plan().isEmpty()
                  ? proposal.wording().nothingToDo()
                  : PlanText.of(
                      proposal.plan(), proposal.spec().poolsByNode(), usual, options.verbose));
    }
    options.view(session, cluster).planned(proposal);
    return !proposal.plan().isEmpty()
        ? ExitCode.CHANGES_PENDING
        : proposal.unreachable().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }
}
