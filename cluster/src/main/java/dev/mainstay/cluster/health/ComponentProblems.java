package dev.mainstay.cluster.health;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The problems of the components, without those that are only symptoms of a split or a duplicate
 * machine.
 */
public final class ComponentProblems {
  private ComponentProblems() {}

  public static List<Problem> of(ClusterSpec spec, ClusterFacts facts) {
    List<Problem> problems = new ArrayList<>();
    facts
        .estranged(spec)
        .forEach(name -> problems.add(SplitBrain.problem(spec, facts, List.of(name))));
    for (NodeSpec node : spec.nodes()) {
      facts
          .doubled(spec, node)
          .map(what ->
              Problem.error(
                  ObservationError.DUPLICATE_NODE_MACHINE,
                  node.name().value(),
                  what,
                  ClusterFacts.DOUBLED_ADVICE))
          .ifPresent(problems::add);
    }
    // The other problems of these nodes are only symptoms, which an apply does not repair.
    Set<String> explained = problems.stream().map(Problem::where).collect(Collectors.toSet());
    facts
        .api()
        .ifPresent(api ->
            ClusterHealth.problems(spec, facts, api).stream()
                .filter(problem -> !explained.contains(problem.where()))
                .forEach(problem -> problems.add(withCause(problem, api.dns()))));
    return problems;
  }

  private static Problem withCause(Problem problem, ClusterApi.Dns dns) {
    if (problem.where().equals("coredns") && !dns.trouble().isBlank()) {
      return Problem.error(
          StatusError.COREDNS_CRASHING,
          problem.where(),
          problem.what() + ", and CoreDNS exits with: " + dns.trouble().strip(),
          dns.trouble().contains("Loop")
              ? "The nodes' nameserver forwards queries back to CoreDNS. On every node, create a"
                  + " file in resolv.conf format that lists a different nameserver (`nameserver"
                  + " ADDRESS`). Then set `kubelet: {resolvConf: FILE}` in the cluster file."
              : "Run `kubectl -n kube-system logs -l k8s-app=kube-dns` for details. To correct the"
                  + " Corefile, run `kubectl -n kube-system edit configmap coredns`.");
    }
    return problem;
  }
}
