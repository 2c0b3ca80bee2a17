package dev.mainstay.cluster.spares;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Kind;
import dev.mainstay.cluster.hosts.delivery.DeliveryAction;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives a spare its artifacts. It receives no credentials.
 *
 * @param missing the artifacts that are not installed
 * @param containerd the files with which containerd starts; empty if the artifacts are only staged
 */
record PrepareSpare(
    NodeSpec node, SpareRecord wanted, List<Artifact> missing, List<HostFile> containerd)
    implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    configure(context, List.of(wanted.identityFile()), List.of("begin"));
    if (!missing.isEmpty()) {
      new DeliveryAction.DeliverDirectly(node, missing, containerd.isEmpty())
          .run(context, progress);
    }
    if (!containerd.isEmpty()) {
      progress.at("importing images");
      configure(
          context,
          containerd,
          Stream.concat(Stream.of("containerd"), wanted.artifacts().stream().sorted()).toList());
      new DeliveryAction.ImportImages(
              node, missing.stream().filter(artifact -> artifact.kind() == Kind.IMAGE).toList())
          .run(context, progress);
    }
    configure(context, List.of(wanted.artifactsFile()), List.of("finish"));
    return true;
  }

  private void configure(StepContext context, List<HostFile> files, List<String> arguments)
      throws InterruptedException {
    context.feed(node, "preparing the spare", "spares/configure", HostFile.input(files), arguments);
  }
}
