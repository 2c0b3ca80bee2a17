package dev.mainstay.cluster.network.virtualip;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** The actions that set up, change and remove the virtual IP. */
public sealed interface VirtualIpAction extends RunnableAction {
  /** Checks a new address again. During planning, a new host may lack the tools for that. */
  record Check() implements VirtualIpAction {}

  /** Writes {@code files} in their order, and waits until keepalived runs with them. */
  record Configure(NodeSpec node, List<HostFile> files) implements VirtualIpAction {
    @Override
    public List<HostFile> writtenFiles() {
      return files;
    }
  }

  /** Releases the address, and removes keepalived from a master. */
  record Remove(NodeSpec node) implements VirtualIpAction {
    @Override
    public List<HostFile> writtenFiles() {
      return VirtualIpFiles.PATHS.stream().map(HostFile::absent).toList();
    }
  }

  /** Waits until exactly one master holds the address. */
  record Await() implements VirtualIpAction {}

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    return new VirtualIpSteps(context.spec(), context.facts(), context.remote())
        .run(this, progress);
  }
}
