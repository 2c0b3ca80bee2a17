package dev.mainstay.cluster.etcd.bucket;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** Tests the backup bucket from a master, and installs its settings there. */
public record ConnectBucket(NodeSpec node, BucketAccess access) implements RunnableAction {
  @Override
  public List<HostFile> writtenFiles() {
    return List.of(
        new HostFile(
            BucketAccess.PATH,
            "600",
            new String(access.settings().reveal(), HostFile.BYTES),
            HostFile.BYTES));
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    context.feed(
        node, "testing the backup bucket", "etcd/bucket/connect", access.settings(), List.of());
    return true;
  }
}
