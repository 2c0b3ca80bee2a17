package dev.mainstay.features.autopilot.instance;

import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.autopilot.AutopilotFeature;
import dev.mainstay.features.autopilot.AutopilotReason;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the instances on the masters. Pure.
 *
 * <pre>
 * 1. Each master creates its key, and receives the files that differ.   (in parallel)
 * 2. Each machine accepts the keys of the current masters, and no other.
 * 3. Each instance is tested and started.                               (one at a time)
 * </pre>
 */
record PlanInstances(Planning plan, Installation wanted) {
  static final String PHASE = "autopilot/install";

  private static final Duration TRANSFER = Duration.ofHours(6);

  /** The keys that the steps of one run have created. */
  private record Created(Map<NodeName, String> keys) {
    static Map<NodeName, String> in(StepContext context) {
      return context.shared(Created.class, () -> new Created(new ConcurrentHashMap<>())).keys();
    }
  }

  void addSteps() {
    Set<String> keys = new HashSet<>();
    for (NodeSpec master : wanted.keys().withoutKey()) {
      keys.add(
          add(
              "key",
              master,
              "create the SSH key of its autopilot",
              Set.of(),
              new CreateKey(master)));
    }
    Set<String> before = new HashSet<>(plan.draft().ids(AutopilotFeature.PHASE));
    for (NodeSpec machine : wanted.keys().differing()) {
      before.add(
          add(
              "logins",
              machine,
              "let the current masters log in, and revoke the keys of former ones",
              keys,
              new Authorize(machine, wanted.keys())));
    }
    for (Installation.Update update : wanted.updates()) {
      if (!update.parts().isEmpty()) {
        add(
            "copy",
            update.master(),
            "copy " + describe(update.parts()),
            Set.of(),
            new Copy(update));
      }
    }
    for (Installation.Update update : wanted.updates()) {
      List<String> changes =
          Stream.concat(
                  update.parts().stream().map(part -> "+" + part.name()),
                  update.obsolete().stream().map("-"::concat))
              .toList();
      before.add(
          add(
              "start",
              update.master(),
              "test and start its autopilot",
              Set.copyOf(before),
              new NodeScript(
                  update.master(), "starting autopilot", "autopilot/instance/start", changes)));
    }
  }

  private record CreateKey(NodeSpec master) implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      String key =
          context.runOn(master, "creating an SSH key", "autopilot/instance/create-key", List.of());
      Created.in(context).put(master.name(), key.strip());
      return true;
    }
  }

  private record Authorize(NodeSpec machine, InstanceKeys keys) implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      String lines = String.join("\n", keys.lines(Created.in(context)));
      context.runOn(
          machine, "changing authorized_keys", "autopilot/instance/authorize", List.of(lines));
      return true;
    }
  }

  private static String describe(List<Part> parts) {
    return parts.stream()
        .map(part ->
            switch (part.name()) {
              case "lib" -> "this Mainstay";
              case Instance.CONFIG -> "the cluster file with its files and secrets";
              default -> "the bundle";
            })
        .distinct()
        .collect(Collectors.joining(", "));
  }

  private record Copy(Installation.Update update) implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      for (Part part : update.parts()) {
        progress.at("copying " + part.name());
        context
            .remote()
            .run(
                update.master(),
                "copying the files of autopilot",
                "autopilot/instance/receive",
                List.of(part.name()),
                part::writeTo,
                TRANSFER);
      }
      return true;
    }
  }

  /** The step follows all earlier ones of its node, which may reboot or reset the host. */
  private String add(
      String name, NodeSpec node, String what, Set<String> after, RunnableAction action) {
    Set<String> earlier = new HashSet<>(plan.draft().ids(node.name()));
    earlier.addAll(after);
    return plan.draft()
        .add(
            PHASE,
            Steps.onNode(
                PHASE + "/" + name,
                node,
                AutopilotReason.INSTANCE_DIFFERS,
                what,
                Disruption.NONE,
                earlier,
                plan.input().scope().logged().isPresent() ? new Optionally(action) : action));
  }

  /** A repair has succeeded even if its new master gets no instance. The status reports that. */
  private record Optionally(RunnableAction action) implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      try {
        return action.run(context, progress);
      } catch (Failure.Failed | Failure.Unreachable failure) {
        progress.warn(String.valueOf(failure.getMessage()));
        return false;
      }
    }
  }
}
