package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ApplyOptions;
import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.SearchOptions;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.text.FileDiffText;
import dev.mainstay.cli.text.PlanText;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.operations.run.Proposal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "plan",
    description =
        "Show what apply would do, and why, without changing anything. Exits with 10 if changes are"
            + " pending.")
public final class PlanCommand extends ClusterCommand {
  @Mixin ApplyOptions apply = new ApplyOptions();
  @Mixin SearchOptions search = new SearchOptions();

  @Option(
      names = "--diff",
      description =
          "Also show the lines that will change in each file on each host. Identical changes are"
              + " shown once, and secrets are hidden.")
  boolean diff;

  @Override
  public Integer call() throws InterruptedException {
    ApplyRequest request = apply.request(List.of());
    ManagedCluster cluster =
        search.run(session(), options.withoutServers(options.spec()), request).cluster();
    ApplyOperation operation = new ApplyOperation(cluster, request);
    Preview planned = diff ? operation.planWithDiff() : new Preview(operation.plan());
    Proposal proposal = planned.proposal();
    Map<String, Duration> usual = cluster.runs().usualDurations();
    if (options.json()) {
      PlanJson json = PlanJson.of(proposal, usual);
      terminal().showJson(diff ? json.with(planned.files()) : json);
    } else {
      show(
          proposal.plan().isEmpty()
              ? proposal.wording().nothingToDo()
              : PlanText.of(
                  proposal.plan(), proposal.spec().poolsByNode(), usual, options.verbose));
      if (diff && !proposal.plan().isEmpty()) {
        show("\n" + FileDiffText.of(planned.files(), options.verbose));
      }
    }
    options.view(cluster).planned(proposal);
    return !proposal.plan().isEmpty()
        ? ExitCode.CHANGES_PENDING
        : proposal.unreachable().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }
}
