package dev.mainstay.cluster.remote;

import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Logs in to many hosts in parallel, so that their round trips do not add up. */
public final class Logins {

  private Logins() {}

  /** Those of {@code nodes} that did not let us in, and why; sorted by name. */
  public static Map<NodeName, Failure> refused(Hosts hosts, List<NodeSpec> nodes)
      throws InterruptedException {
    Map<NodeName, Failure> refused = new TreeMap<>();
    onEach(nodes, refused, hosts::login);
    return refused;
  }

  /** One failure for all {@code failures}, which must not be empty. A single one keeps its code. */
  public static Failure.Unreachable unreachable(
      ErrorCode code, List<Failure> failures, String advice, boolean retryable) {
    if (failures.size() == 1) {
      Failure only = failures.getFirst();
      return new Failure.Unreachable(
          only.code(),
          Message.join(": ", List.of(only.host(), only.what())),
          Message.join(" ", List.of(only.remedy(), advice)),
          retryable);
    }
    return new Failure.Unreachable(
        code,
        Message.join("\n", failures.stream().map(Failure::report).toList()),
        advice,
        retryable);
  }

  /**
   * Runs {@code task} for all nodes in parallel. A node is either in the result or added to {@code
   * failed}.
   */
  public static <T> Map<NodeName, T> onEach(
      List<NodeSpec> nodes, Map<NodeName, Failure> failed, FanOut.Task<NodeSpec, T> task)
      throws InterruptedException {
    Map<NodeName, T> results = new ConcurrentHashMap<>();
    Map<NodeName, Failure> failures = new ConcurrentHashMap<>();
    FanOut.map(
        nodes,
        node -> {
          try {
            results.put(node.name(), task.apply(node));
          } catch (Failure failure) {
            failures.put(node.name(), failure);
          }
          return node;
        });
    failed.putAll(failures);
    return new TreeMap<>(results);
  }
}
