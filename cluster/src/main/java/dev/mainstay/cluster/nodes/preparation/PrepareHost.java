package dev.mainstay.cluster.nodes.preparation;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes files, runs the script, and configures the kernel.
 *
 * @param files those to write, and as absent files those to give back to the host
 * @param script the script to run; an absent file if the host must forget the last one
 * @param isRunning whether the host is a running node, which has to wait for its turn
 */
public record PrepareHost(
    NodeSpec node, List<HostFile> files, Optional<HostFile> script, boolean isRunning)
    implements RunnableAction {
  public PrepareHost {
    files = List.copyOf(files);
  }

  @Override
  public List<HostFile> writtenFiles() {
    return files;
  }

  @Override
  public List<String> signature() {
    return Stream.concat(files.stream(), script.stream()).map(HostFile::sha256).toList();
  }

  @Override
  public String toString() {
    return "prepare " + node.name();
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    return context
        .shared(
            PreparationSteps.class,
            () -> new PreparationSteps(context.spec(), context.facts(), context.remote()))
        .run(this, progress);
  }
}
