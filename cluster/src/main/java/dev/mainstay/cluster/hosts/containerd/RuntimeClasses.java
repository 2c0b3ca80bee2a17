package dev.mainstay.cluster.hosts.containerd;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.RuntimeSpec;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps one RuntimeClass for each additional runtime. A class that somebody else created is left
 * alone.
 */
public final class RuntimeClasses {
  public static final String PHASE = "cluster/runtimes";

  private static final ApiKind KIND =
      new ApiKind("node.k8s.io/v1", "RuntimeClass", "runtimeclasses", false);

  private static final String CLASS =
      """
      apiVersion: node.k8s.io/v1
      kind: RuntimeClass
      metadata: {name: "NAME", labels: {app.kubernetes.io/managed-by: mainstay}}
      handler: "NAME"
      scheduling: {nodeSelector: {LABEL: "true"}}
      """;

  /** Creates and deletes RuntimeClasses, which are given by their names. */
  public record Change(Set<String> created, Set<String> deleted) implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      KubeClient api = context.api("changing RuntimeClasses");
      api.change(created.stream().map(Change::apply).toList());
      api.change(deleted.stream().map(name -> ApiRequest.delete(KIND.path("", name))).toList());
      return true;
    }

    private static ApiRequest apply(String name) {
      String manifest =
          CLASS.replace("NAME", name).replace("LABEL", RuntimeSpec.LABEL_PREFIX + name);
      return ApiRequest.patch(
              KIND.path("", name), "apply-patch+yaml", Manifests.documents(manifest).getFirst())
          .with("fieldManager", "mainstay");
    }
  }

  private RuntimeClasses() {}

  /** The step, if one is needed. If the API is down, this is left to the next plan. */
  public static Optional<Step<Action>> step(ClusterSpec spec, ClusterFacts facts) {
    if (facts.api().isEmpty() && facts.anyHost(HostFacts::isProvisioned)) {
      return Optional.empty();
    }
    Map<String, Boolean> existing = facts.api().map(ClusterApi::runtimeClasses).orElse(Map.of());
    Set<String> created =
        spec.nodes().stream()
            .flatMap(node -> spec.settingsOf(node).containerd().runtimes().keySet().stream())
            .collect(Collectors.toCollection(TreeSet::new));
    Set<String> deleted = new TreeSet<>(existing.keySet());
    deleted.removeIf(name -> created.contains(name) || !existing.getOrDefault(name, false));
    created.removeAll(existing.keySet());
    String what =
        Stream.concat(
                created.stream().map("create the RuntimeClass "::concat),
                deleted.stream().map("delete the RuntimeClass "::concat))
            .collect(Collectors.joining(", "));
    return what.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Steps.onCluster(
                PHASE + "/classes",
                StepReason.SETTINGS_DIFFER,
                what,
                Set.of(),
                new Change(created, deleted)));
  }
}
