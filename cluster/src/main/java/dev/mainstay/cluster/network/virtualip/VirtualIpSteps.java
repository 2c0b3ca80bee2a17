package dev.mainstay.cluster.network.virtualip;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@link VirtualIpAction}s. */
record VirtualIpSteps(ClusterSpec spec, ClusterFacts facts, RemoteScripts remote) {
  /** Includes the wait for the host's step lock. */
  private static final Duration SCRIPT = Duration.ofMinutes(12);

  private static final Duration ELECTION = Duration.ofSeconds(30);

  /** A master that receives no advertisements claims the address within this time. */
  private static final Duration STABLE = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(300);

  /** Runs {@code action}, and returns whether it changed a host. */
  boolean run(VirtualIpAction action, Progress progress) throws InterruptedException {
    return switch (action) {
      case VirtualIpAction.Check() -> check();
      case VirtualIpAction.Configure(NodeSpec node, List<HostFile> files) -> {
        Secret input = HostFile.input(files);
        remote.feed(
            node,
            "configuring keepalived",
            "network/virtualip/configure",
            input,
            List.of(),
            SCRIPT);
        yield true;
      }
      case VirtualIpAction.Remove(NodeSpec node) -> {
        remote.run(node, "removing keepalived", "network/virtualip/remove", List.of(), SCRIPT);
        yield true;
      }
      case VirtualIpAction.Await() -> await(progress);
    };
  }

  private boolean check() throws InterruptedException {
    List<Problem> problems = new CheckVirtualIp(new Queries(remote)).check(spec, facts);
    if (!problems.isEmpty()) {
      throw failure(problems.getFirst());
    }
    return false;
  }

  private boolean await(Progress progress) throws InterruptedException {
    Duration stable = Wait.Timer.SYSTEM.now().plus(STABLE);
    List<Problem> problems = new ArrayList<>();
    Wait.upTo(ELECTION)
        .every(PAUSE)
        .stoppedBy(() -> !problems.isEmpty() && remote.endsWaits())
        .reporting(progress::at)
        .until(() -> {
          boolean isStable = Wait.Timer.SYSTEM.now().compareTo(stable) >= 0;
          problems.clear();
          problems.addAll(VirtualIpHealth.of(new Queries(remote), spec, facts).problems());
          if (!problems.isEmpty()) {
            return Wait.pending(problems.getFirst().what());
          }
          return isStable ? Wait.done() : Wait.pending("");
        });
    if (!problems.isEmpty()) {
      throw failure(problems.getFirst());
    }
    return false;
  }

  private static Failure failure(Problem problem) {
    return new Failure.Failed(problem.code(), problem.what(), problem.remedy());
  }
}
