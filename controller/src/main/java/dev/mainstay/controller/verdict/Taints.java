package dev.mainstay.controller.verdict;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.NodeApi;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** Makes a Node match the state on its Lease. */
public record Taints(NodeApi api, InstantSource clock) {
  public static final Node.Taint DEAD =
      new Node.Taint(NodeRecord.PREFIX + "dead", "", "NoSchedule", "");

  /** The same key with another value belongs to the user. */
  public static final Node.Taint OUT_OF_SERVICE =
      new Node.Taint(Node.OUT_OF_SERVICE, "mainstay", "NoExecute", "");

  public void update(String nodeName) {
    ApiException.retryConflicts(() -> {
      // The Lease is read last. A node that returns later changes its Node, so the patch fails.
      api.node(nodeName)
          .ifPresent(node ->
              update(
                  node,
                  NodeRecord.read(api, nodeName)
                      .filter(NodeRecord::hasCurrentVerdict)
                      .map(NodeRecord::state)
                      .orElse(State.NONE)));
      return true;
    });
  }

  private void update(Node node, State state) {
    List<Node.Taint> taints = new ArrayList<>(node.spec().taints());
    set(taints, DEAD, state.isVerdict());
    set(taints, OUT_OF_SERVICE, state == State.FENCED);
    if (!taints.equals(node.spec().taints())) {
      api.setTaints(node, taints);
    }
    // Kubernetes deletes the pods of a node that is out of service only if the node is not ready.
    if (state == State.FENCED && node.isReady()) {
      api.setCondition(node, Condition.of("Ready", "Unknown", "NodeFenced", clock.instant()));
    }
  }

  private static void set(List<Node.Taint> taints, Node.Taint own, boolean isWanted) {
    if (!isWanted) {
      taints.removeIf(taint -> taint.key().equals(own.key()) && taint.value().equals(own.value()));
    } else if (taints.stream().noneMatch(taint -> taint.key().equals(own.key()))) {
      taints.add(own);
    }
  }
}
