package dev.mainstay.cluster.steps;

import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.util.List;

/** Applies YAML texts in their order, through any ready master. */
public record ApplyManifests(String doing, List<String> manifests) implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    NodeSpec master = context.controlPlane().readyMaster();
    for (String manifest : manifests) {
      context
          .remote()
          .feed(
              master,
              doing,
              "steps/apply-manifest",
              Secret.of(manifest),
              List.of(),
              StepContext.API_DEADLINE);
    }
    return true;
  }
}
