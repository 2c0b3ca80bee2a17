package dev.mainstay.cluster.network.virtualip;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The actions that set up, change and remove the virtual IP. */
public sealed interface VirtualIpAction extends RunnableAction {
  /** Checks a new address again. During planning, a new host may lack the tools for that. */
  record Check() implements VirtualIpAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      failOn(
          new CheckVirtualIp(new Queries(context.remote())).check(context.spec(), context.facts()));
      return false;
    }
  }

  /** Writes {@code files} in their order, and waits until keepalived runs with them. */
  record Configure(NodeSpec node, List<HostFile> files) implements VirtualIpAction {
    @Override
    public List<HostFile> writtenFiles() {
      return files;
    }

    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      context.feed(
          node,
          "configuring keepalived",
          "network/virtualip/configure",
          HostFile.input(files),
          List.of());
      return true;
    }
  }

  /** Releases the address, and removes keepalived from a master. */
  record Remove(NodeSpec node) implements VirtualIpAction {
    @Override
    public List<HostFile> writtenFiles() {
      return VirtualIpFiles.PATHS.stream().map(HostFile::absent).toList();
    }

    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      context.runOn(node, "removing keepalived", "network/virtualip/remove", List.of());
      return true;
    }
  }

  /** Waits until exactly one master holds the address. */
  record Await() implements VirtualIpAction {
    private static final Duration ELECTION = Duration.ofSeconds(30);

    /** A master that receives no advertisements claims the address within this time. */
    private static final Duration STABLE = Duration.ofSeconds(2);

    private static final Duration PAUSE = Duration.ofMillis(300);

    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      RemoteScripts remote = context.remote();
      Duration stable = Wait.Timer.SYSTEM.now().plus(STABLE);
      List<Problem> problems = new ArrayList<>();
      Wait.upTo(ELECTION)
          .every(PAUSE)
          .stoppedBy(() -> !problems.isEmpty() && remote.endsWaits())
          .reporting(progress::at)
          .until(() -> {
            boolean isStable = Wait.Timer.SYSTEM.now().compareTo(stable) >= 0;
            problems.clear();
            problems.addAll(
                VirtualIpHealth.of(new Queries(remote), context.spec(), context.facts())
                    .problems());
            if (!problems.isEmpty()) {
              return Wait.pending(problems.getFirst().what());
            }
            return isStable ? Wait.done() : Wait.pending("");
          });
      failOn(problems);
      return false;
    }
  }

  private static void failOn(List<Problem> problems) {
    if (!problems.isEmpty()) {
      Problem first = problems.getFirst();
      throw new Failure.Failed(first.code(), first.what(), first.remedy());
    }
  }
}
