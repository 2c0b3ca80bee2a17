package dev.mainstay.cli.text;

import dev.mainstay.cluster.verify.CheckResult;
import dev.mainstay.cluster.verify.CheckResult.Check;
import dev.mainstay.cluster.verify.Verification;
import dev.mainstay.model.Message;
import dev.mainstay.model.ProblemSummary;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The report of {@code verify}. */
public final class VerifyText {
  private static final int MOST_ROWS = 50;
  private static final int MOST_COLUMNS = 10;
  private static final Set<Check> OF_NODES = EnumSet.range(Check.START, Check.EXEC);

  private VerifyText() {}

  public static Message of(Verification verification) {
    List<String> nodes =
        verification.spec().nodes().stream().map(node -> node.name().value()).toList();
    Map<String, List<CheckResult>> byNode =
        verification.results().stream().collect(Collectors.groupingBy(CheckResult::node));
    Table checks = new Table(row("NODE", OF_NODES.stream().map(Check::name)));
    Table pairs = new Table(row("FROM \\ TO", nodes.stream()));
    for (String node : nodes) {
      List<CheckResult> its = byNode.getOrDefault(node, List.of());
      if (nodes.size() <= MOST_ROWS || !its.stream().allMatch(CheckResult::isGood)) {
        checks.row(
            row(node, OF_NODES.stream().map(check -> cell(its, one -> one.check() == check))));
      }
      if (nodes.size() <= MOST_COLUMNS) {
        pairs.row(
            row(node, nodes.stream().map(target -> cell(its, one -> one.target().equals(target)))));
      }
    }
    StringBuilder text = new StringBuilder();
    if (!verification.results().isEmpty()) {
      text.append(checks)
          .append(
              nodes.size() > MOST_ROWS ? "Nodes that passed all checks are not listed.\n\n" : "\n");
      text.append(nodes.size() <= MOST_COLUMNS ? pairs + "\n" : "");
    }
    for (CheckResult result : byNode.getOrDefault("", List.of())) {
      text.append(
          "%s: %s\n"
              .formatted(
                  result.check().word(),
                  result.state() == CheckResult.State.SKIPPED
                      ? "skipped, because " + result.detail()
                      : word(result.state())));
    }
    return Message.join(
        "\n\n",
        List.of(
            ProblemText.below(text.toString(), ProblemSummary.of(verification.problems())),
            "%s %s (%d s)."
                .formatted(
                    verification.spec().name(),
                    verification.passed() ? "passed all checks" : "did not pass",
                    verification.duration().toSeconds())));
  }

  private static String[] row(String first, Stream<String> others) {
    return Stream.concat(Stream.of(first), others).toArray(String[]::new);
  }

  private static String cell(List<CheckResult> results, Predicate<CheckResult> belongs) {
    return results.stream()
        .filter(belongs)
        .map(CheckResult::state)
        .max(Comparator.naturalOrder())
        .map(VerifyText::word)
        .orElse("-");
  }

  private static String word(CheckResult.State state) {
    return switch (state) {
      case PASSED -> "ok";
      case FAILED -> "FAIL";
      case UNKNOWN -> "?";
      case SKIPPED -> "-";
    };
  }
}
