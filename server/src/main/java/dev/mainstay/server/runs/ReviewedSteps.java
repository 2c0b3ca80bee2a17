package dev.mainstay.server.runs;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Step;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The steps that an approval covers. It is a stored format. Its digests of steps are salted with
 * the cluster's secrets, so they reveal no secret, and match nothing after a secret has changed.
 *
 * @param planDigest the {@linkplain Proposal#digest digest} of the whole plan
 * @param replacedDigest the {@linkplain Proposal#replacedDigest stored configuration} at the review
 * @param steps by the digest of each step
 */
record ReviewedSteps(String planDigest, String replacedDigest, Map<String, Details> steps) {
  /** For a run that an earlier version has planned. */
  static final ReviewedSteps NONE = new ReviewedSteps("", "", Map.of());

  /**
   * The {@linkplain Proposal#details details} of one step.
   *
   * @param generated the positions of the lines that differ in every plan, such as the ID of a new
   *     cluster
   * @param digest of the other lines
   */
  record Details(List<Integer> generated, String digest) {
    static Details of(List<String> lines, List<Integer> generated, String secrets) {
      List<String> stable = new ArrayList<>(lines);
      generated.stream().filter(at -> at < lines.size()).forEach(at -> stable.set(at, ""));
      return new Details(generated, RandomText.digest(secrets + Documents.write(stable)));
    }
  }

  /**
   * The steps of {@code shown}. {@code repeated} was planned right after it, and reveals the
   * generated lines.
   */
  static ReviewedSteps of(Proposal shown, Proposal repeated, String secrets) {
    Map<String, List<String>> again = changes(repeated, secrets);
    Map<String, Details> steps = new TreeMap<>();
    changes(shown, secrets)
        .forEach((step, lines) -> {
          List<String> other = again.getOrDefault(step, lines);
          List<Integer> generated =
              IntStream.range(0, lines.size())
                  .filter(
                      at -> other.size() == lines.size() && !lines.get(at).equals(other.get(at)))
                  .boxed()
                  .toList();
          steps.put(step, Details.of(lines, generated, secrets));
        });
    return new ReviewedSteps(shown.digest(), shown.replacedDigest(), steps);
  }

  /** Whether every step of {@code next} that changes something is one of these. */
  boolean cover(Proposal next, String secrets) {
    boolean isExpected =
        next.replacedDigest().isEmpty() || next.replacedDigest().equals(replacedDigest);
    return changes(next, secrets).entrySet().stream()
        .allMatch(step -> {
          Details seen = steps.get(step.getKey());
          return isExpected
              && seen != null
              && seen.equals(Details.of(step.getValue(), seen.generated(), secrets));
        });
  }

  /** What an approver sends to identify the plan. */
  String digest() {
    return RandomText.digest(Documents.write(this));
  }

  private static Map<String, List<String>> changes(Proposal proposal, String secrets) {
    Function<Step<Action>, String> digests = proposal.stepDigests();
    return proposal.plan().steps().stream()
        .filter(step -> !step.action().isLook())
        .collect(
            Collectors.toMap(
                step -> RandomText.digest(secrets + digests.apply(step)), Proposal::details));
  }
}
