package dev.mainstay.cli.text;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The problems of a status, each with its evidence and its consequences. */
final class CauseText {
  private final Causes causes;
  private final Instant now;
  private final Map<Problem, List<Problem>> groups;
  private final List<Problem> shown;

  CauseText(ClusterStatus status, Instant now, boolean everyNode) {
    this.causes = status.causes();
    this.now = now;
    this.groups = causes.group(status.problems());
    // A summary of many nodes keeps one example of each kind of outage.
    Set<Object> kinds = new HashSet<>();
    List<Problem> examples =
        groups.keySet().stream()
            .filter(problem ->
                causes
                    .outage(problem)
                    .filter(outage -> kinds.add(List.of(outage.component(), outage.kind())))
                    .isPresent())
            .toList();
    List<Problem> others =
        groups.keySet().stream().filter(problem -> !examples.contains(problem)).toList();
    this.shown =
        Stream.concat(examples.stream(), (everyNode ? others : ProblemSummary.of(others)).stream())
            .sorted(Causes.mainFirst(this::hasError, one -> consequences(one).size()))
            .toList();
  }

  private List<Problem> consequences(Problem problem) {
    return groups.getOrDefault(problem, List.of());
  }

  private boolean hasError(Problem problem) {
    return problem.isError() || consequences(problem).stream().anyMatch(Problem::isError);
  }

  boolean isSummary() {
    return shown.size() < groups.size();
  }

  Message report() {
    return Message.join("\n", shown.stream().map(this::report).toList());
  }

  private Message report(Problem problem) {
    List<CharSequence> lines =
        new ArrayList<>(List.of(problem.report(), evidence(problem, "    ")));
    List<Problem> consequences = consequences(problem);
    lines.add(consequences.isEmpty() ? "" : "    Consequences:");
    for (Problem consequence : consequences) {
      lines.add(
          "      %s [%s]".formatted(ClusterHealth.line(consequence), consequence.code().id()));
      lines.add(
          Causes.keepsAdvice(consequence.code().id())
              ? Message.of("        %s", consequence.remedy())
              : "");
      lines.add(causes.outage(problem).isPresent() ? "" : evidence(consequence, "        "));
    }
    return Message.join("\n", lines);
  }

  private String evidence(Problem problem, String indent) {
    return causes.outage(problem).stream()
        .flatMap(outage ->
            Stream.of(
                outage
                    .since()
                    .map(since ->
                        "Since:  %s (%s ago)"
                            .formatted(
                                since,
                                GoDuration.text(
                                    since.isAfter(now)
                                        ? Duration.ZERO
                                        : Duration.between(since, now)))),
                Optional.of("Reason: " + outage.reason()),
                outage.logLine().map("Log:    "::concat)))
        .flatMap(Optional::stream)
        .map(indent::concat)
        .collect(Collectors.joining("\n"));
  }
}
