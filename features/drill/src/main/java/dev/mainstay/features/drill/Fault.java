package dev.mainstay.features.drill;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Worded;
import java.util.List;
import java.util.stream.Collectors;

/** A fault that a drill injects into one node and later reverts. */
public enum Fault implements Worded {
  MASTER_DOWN("the kubelet, the static pods and the local proxy are killed"),
  MASTER_BLACK_HOLE("all network traffic except SSH is dropped"),
  MASTER_FROZEN("the API server is frozen (SIGSTOP)"),
  ETCD_LEADER("the etcd leader is killed, and the kubelet restarts it"),
  PROXY_RESTART("the local proxy is restarted");

  private final String meaning;

  Fault(String meaning) {
    this.meaning = meaning;
  }

  /** What happens to the node, as half a sentence. */
  public String meaning() {
    return meaning;
  }

  /** Whether the node's etcd member is gone, for those around it, while the fault lasts. */
  boolean takesMember() {
    return this == MASTER_DOWN || this == MASTER_BLACK_HOLE || this == ETCD_LEADER;
  }

  /** Whether the node's API is gone while the fault lasts. */
  boolean takesApi() {
    return this == MASTER_DOWN || this == MASTER_BLACK_HOLE || this == MASTER_FROZEN;
  }

  /** Whether it lasts until it is healed; else it is over the moment that it is there. */
  public boolean lasts() {
    return takesApi();
  }

  /**
   * The node of that name, which this fault can strike.
   *
   * @throws Failure.Usage if the file has no such node, or it is a worker and this a master's fault
   */
  public NodeSpec target(ClusterSpec spec, NodeName name) {
    List<NodeSpec> possible = this == PROXY_RESTART ? spec.nodes() : spec.masters();
    return possible.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new Failure.Usage(
                DrillError.DRILL_TARGET_INVALID,
                spec.node(name).isPresent()
                    ? word() + ": " + name + " is a worker, but this fault needs a master"
                    : "the cluster file has no node named " + name,
                "Choose one of "
                    + (this == PROXY_RESTART ? "" : "the masters: ")
                    + possible.stream()
                        .map(node -> node.name().value())
                        .collect(Collectors.joining(", ", "", "."))));
  }
}
