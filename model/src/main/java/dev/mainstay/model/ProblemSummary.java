package dev.mainstay.model;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Summarizes a problem that many hosts have as one entry, with the number of hosts and the first
 * few names.
 */
public final class ProblemSummary {
  /** Up to this many hosts with the same problem are listed one by one. */
  private static final int MAX_LISTED = 5;

  private static final int NAMES_SHOWN = 3;

  /** {@code w1}, {@code w1 (192.0.2.21)} or {@code shop.example.com}. */
  private static final Pattern HOST = Pattern.compile("([a-z0-9.-]+)( \\(.*\\))?");

  /** Addresses, fingerprints and numbers differ between hosts that have the same problem. */
  private static final Pattern DETAIL = Pattern.compile("SHA256:\\S+|[0-9a-f:.]*[0-9][0-9a-f:.]*");

  private ProblemSummary() {}

  /** {@code problems} in their order, with each large group in the place of its first member. */
  public static List<Problem> of(List<Problem> problems) {
    Map<Object, List<Problem>> groups = new LinkedHashMap<>();
    List<Object> kinds = problems.stream().map(ProblemSummary::kind).toList();
    for (int i = 0; i < problems.size(); i++) {
      groups.computeIfAbsent(kinds.get(i), _ -> new ArrayList<>()).add(problems.get(i));
    }
    List<Problem> summary = new ArrayList<>();
    for (int i = 0; i < problems.size(); i++) {
      List<Problem> group = groups.getOrDefault(kinds.get(i), List.of());
      if (group.size() > MAX_LISTED) {
        groups.remove(kinds.get(i));
        summary.addAll(merged(group));
      } else if (!group.isEmpty()) {
        summary.add(problems.get(i));
      }
    }
    return summary;
  }

  /** The summary as lines, without a line break at the end. */
  public static Message report(List<Problem> problems) {
    return Message.join("\n", of(problems).stream().map(Problem::report).toList());
  }

  /** Up to five names, or else {@link #hosts}. */
  public static String names(List<String> names) {
    return names.size() > 5 ? hosts(names) : String.join(", ", names);
  }

  /** {@code 970 hosts (w1, w2, w3, ...)}. */
  public static String hosts(List<String> names) {
    return counted(names, "hosts");
  }

  private static String counted(List<String> names, String noun) {
    return "%d %s (%s%s)"
        .formatted(
            names.size(),
            noun,
            String.join(", ", names.subList(0, Math.min(NAMES_SHOWN, names.size()))),
            names.size() > NAMES_SHOWN ? ", ..." : "");
  }

  private static Object kind(Problem problem) {
    String name = name(problem);
    return name.isEmpty()
        ? problem
        : List.of(
            problem.severity(),
            problem.code(),
            DETAIL.matcher(problem.what().replace(name, "")).replaceAll(""));
  }

  /** Empty where the problem is not about a host. */
  private static String name(Problem problem) {
    Matcher host = HOST.matcher(problem.where());
    return host.matches() ? host.group(1) : "";
  }

  private static List<Problem> merged(List<Problem> group) {
    List<String> names = group.stream().map(ProblemSummary::name).distinct().toList();
    if (names.size() <= MAX_LISTED) {
      return group;
    }
    Problem first = group.getFirst();
    boolean isSameText =
        group.stream()
            .allMatch(
                one -> one.what().equals(first.what()) && one.advice().equals(first.advice()));
    return List.of(
        new Problem(
            first.severity(),
            first.code(),
            names.getFirst().contains(".") ? counted(names, "names") : hosts(names),
            (isSameText ? "" : "for example " + names.getFirst() + ": ") + first.what(),
            first.remedy()));
  }
}
