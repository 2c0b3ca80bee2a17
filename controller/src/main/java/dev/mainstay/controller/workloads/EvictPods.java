package dev.mainstay.controller.workloads;

import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Jobs;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.verdict.Events;
import dev.mainstay.controller.verdict.NodeRecord;
import java.util.List;
import java.util.Set;

/** Evicts the pods of a dead node that are safe to run twice. Kubernetes handles the others. */
public record EvictPods(Kubernetes api, Host host, Jobs jobs, Settings settings) {
  /** How many nodes may be unreachable. With more, the remaining nodes could be overloaded. */
  public static int budget(int nodes) {
    return Math.min(10, Math.ceilDiv(nodes, 3));
  }

  /** {@code unreachable} has the names of all Nodes that this master cannot reach. */
  public void run(NodeRecord dead, Set<String> unreachable) {
    long evictAfter = settings.evictAfterMillis() / 1000;
    List<Pod> candidates =
        api.pods(dead.nodeName()).stream().filter(pod -> PodRules.mayEvict(pod, settings)).toList();
    if (candidates.isEmpty()) {
      return;
    }
    // A pod that cannot run elsewhere is better off if its node returns.
    List<Node> others =
        api.nodes().stream().filter(node -> !unreachable.contains(node.metadata().name())).toList();
    List<Pod> pods =
        candidates.stream()
            .filter(pod -> others.stream().anyMatch(node -> PodRules.fits(pod, node)))
            .toList();
    // The lists may have been slow.
    if (pods.isEmpty()
        || NodeRecord.read(api, dead.nodeName())
            .filter(now -> now.renewal().equals(dead.renewal()))
            .isEmpty()) {
      return;
    }
    Condition disrupted = Condition.of("DisruptionTarget", "True", "NodeDeclaredDead", host.now());
    jobs.each(
        pods,
        pod -> {
          api.setCondition(pod.ref(), disrupted);
          api.delete(pod.ref());
        });
    new Events(api, host)
        .warning(
            dead,
            "PodsEvicted",
            "The node has been unreachable for %d s. Evicted pods: %d."
                .formatted(evictAfter, pods.size()));
  }
}
