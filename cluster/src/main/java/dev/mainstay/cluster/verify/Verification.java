package dev.mainstay.cluster.verify;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The results of {@code verify}.
 *
 * @param problems the causes that the status knows, and the failures that they may not explain
 */
public record Verification(
    ClusterSpec spec, List<CheckResult> results, List<Problem> problems, Duration duration) {
  /** A check with an unknown result proves nothing. */
  public boolean passed() {
    return !results.isEmpty() && results.stream().allMatch(CheckResult::isGood);
  }

  /** One problem for each kind of check that did not pass. */
  static List<Problem> failures(List<CheckResult> results, boolean hasCause) {
    return results.stream()
        .filter(result -> !result.isGood())
        .collect(Collectors.groupingBy(CheckResult::check, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(group -> {
          CheckResult first = Collections.max(group, Comparator.comparing(CheckResult::state));
          return Problem.error(
              VerificationError.VERIFY_CHECK_FAILED,
              first.node().isEmpty() ? "cluster" : first.node(),
              "the check \"%s\" %s%s: %s%s"
                  .formatted(
                      first.check().word(),
                      first.state() == CheckResult.State.FAILED ? "failed" : "has no result",
                      first.target().isEmpty() ? "" : " for " + first.target(),
                      first.detail(),
                      group.size() == 1 ? "" : " (and %d more)".formatted(group.size() - 1)),
              hasCause ? "Fix the problems above first." : advice(first.check()));
        })
        .toList();
  }

  private static CharSequence advice(CheckResult.Check check) {
    return switch (check) {
      case START ->
          "Fix what the error names. Admission policies must allow pods in namespaces with the"
              + " label mainstay.dev/verify.";
      case PODS -> "Check the firewalls between the nodes, and cluster-wide network policies.";
      case MTU ->
          Message.of(
              "Full-size packets are dropped. Run %s to find the size that gets through.",
              mainstay("check"));
      case SERVICE ->
          Message.of(
              "Check the log of kube-proxy or its replacement, and %s.",
              mainstay("logs kube-controller-manager"));
      case DNS -> "Check `kubectl -n kube-system logs -l k8s-app=kube-dns`.";
      case API ->
          Message.of(
              "Allow TCP port 6443 from the pod network to the masters, and check %s.",
              mainstay("logs kube-apiserver"));
      case LOGS, EXEC ->
          Message.of(
              "Allow TCP port 10250 from the masters, and check %s.", mainstay("logs kubelet"));
      case SCHEDULE ->
          Message.of(
              "Check the taints and cordons of the nodes, and %s.",
              mainstay("logs kube-scheduler"));
      case VOLUME -> "Check the log of the default StorageClass's provisioner.";
    };
  }
}
