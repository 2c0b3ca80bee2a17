package dev.mainstay.cluster.nodes.labels;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Gives a node the labels that it had before its role changed. They are saved on its host before
 * the old Node is deleted, so that an interrupted run does not lose them.
 */
public record SavedLabels(NodeSpec node) implements RunnableAction {
  static final String PATH = "/etc/mainstay/saved-labels";
  private static final String SCRIPT = "nodes/labels/saved";

  /** The action that saves the labels which do not come from Kubernetes or the cluster file. */
  public static Action save(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    List<String> arguments = new ArrayList<>(List.of("write"));
    LabelChanges.former(spec, facts, node)
        .ifPresent(marks ->
            new TreeMap<>(LabelChanges.withCarried(spec, node, marks).labels())
                .forEach((key, value) -> {
                  if (!node.marks().labels().containsKey(key)) {
                    arguments.add(key + "=" + value);
                  }
                }));
    return new NodeScript(node, "saving the node's labels", SCRIPT, arguments);
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    // The host is not trusted, so its text must not be able to start another change.
    List<String> labels =
        onHost(context, "read")
            .lines()
            .filter(line -> line.matches("[A-Za-z0-9][\\w./-]*=[\\w.-]*"))
            .toList();
    if (!labels.isEmpty()) {
      List<String> change =
          new ArrayList<>(List.of("label", context.spec().kubernetesName(node).value()));
      change.addAll(labels);
      change.add("--");
      new ChangeLabels(change).run(context, progress);
    }
    onHost(context, "delete");
    return true;
  }

  private String onHost(StepContext context, String action) throws InterruptedException {
    return context.runOn(node, "restoring the node's labels", SCRIPT, List.of(action));
  }
}
