package dev.mainstay.cluster.steps;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

/** Runs the actions that the plans of several features share. */
public record CommonSteps(ClusterSpec spec, RemoteScripts remote, Clock clock) {
  /** A moment as names of files and folders have it: {@code 20261125T050000Z}. */
  public static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private static final Duration REGISTERING = Duration.ofMinutes(15);
  private static final Duration KEEPING = Duration.ofMinutes(12);

  /** Lets {@code node} register its Node again where the cluster has none; false where it has. */
  public boolean register(NodeSpec node) throws InterruptedException {
    return remote
        .run(
            node,
            "registering the node",
            "steps/register",
            List.of(
                spec.kubernetesName(node).value(),
                node.role().word(),
                node.marks().taints().isPresent() ? "taints-of-file" : "usual-taints",
                String.join(",", node.marks().taints().orElse(List.of()))),
            REGISTERING)
        .contains("registered");
  }

  /** Keeps a verified snapshot of etcd on {@code node}. */
  public boolean snapshot(NodeSpec node, String occasion) throws InterruptedException {
    String id = occasion + "-" + TIME.format(clock.instant());
    remote.run(node, "saving an etcd snapshot", "steps/keep-snapshot", List.of(id), KEEPING);
    return true;
  }
}
