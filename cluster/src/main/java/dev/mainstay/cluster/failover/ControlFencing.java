package dev.mainstay.cluster.failover;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.fencing.Budget;
import dev.mainstay.controller.http.HttpKubernetes;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a person does about automatic fencing. These are single writes to the API that must work
 * during any other run, so they take no lock.
 */
public record ControlFencing(Hosts hosts, ClusterSpec spec, Clock clock) {
  /** {@code by} appears in the status. */
  public void pause(String by) throws InterruptedException {
    ClusterFacts facts = observe();
    if (ControllerReports.query(new Queries(hosts), spec, facts.reachable(spec.masters()))
        .byMaster()
        .values()
        .stream()
        .anyMatch(ControllerReports.Controller::isEarlier)) {
      throw new Failure.Refused(
          FailoverError.FENCING_PAUSE_UNSUPPORTED,
          "cannot pause fencing, because a master runs the failover service of an earlier release",
          Message.of("Nothing was changed. Run %s first.", mainstay("apply")));
    }
    change(facts, Budget.PAUSED, by);
  }

  public void resume() throws InterruptedException {
    change(observe(), Budget.PAUSED, null);
  }

  /** Frees the place of a node in the budget. The node may have left the cluster. */
  public void acknowledge(String node) throws InterruptedException {
    ClusterFacts facts = observe();
    Set<String> fenced =
        FailoverRecords.query(new Queries(hosts), spec, facts)
            .budget()
            .map(budget -> budget.nodes().keySet())
            .orElse(Set.of());
    if (!fenced.contains(node)) {
      boolean isNode = spec.nodes().stream().anyMatch(one -> one.name().value().equals(node));
      throw new Failure.Usage(
          FailoverError.FENCE_TARGET_UNKNOWN,
          node
              + (isNode ? "" : " is not in the cluster file, and")
              + " does not count toward the limit `failover.fence.maxNodes`",
          fenced.isEmpty()
              ? "No node needs an acknowledgment."
              : "Name one of these nodes: " + String.join(", ", fenced) + ".");
    }
    change(facts, Budget.NODE + node, null);
  }

  private ClusterFacts observe() throws InterruptedException {
    ClusterFacts facts = new Observe(hosts, clock).all(spec.withNodes(spec.masters()));
    facts.requireManaged(spec);
    if (facts.api().isEmpty()) {
      throw new Failure.Refused(
          FailoverError.FENCE_NEEDS_API,
          "cannot change fencing, because no API server responds",
          Message.of("Nothing was changed. Run %s to find the cause.", mainstay("status")));
    }
    return facts;
  }

  private void change(ClusterFacts facts, String key, @Nullable String value)
      throws InterruptedException {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch.putObject("data").put(key, value);
    KubeClient api =
        KubeClient.doing(
            "changing the limits of fencing",
            new RemoteScripts(hosts),
            facts.readyMasters(spec).getFirst());
    if (api.find(ApiRequest.get(HttpKubernetes.FENCING)).isEmpty()) {
      ApiKind kind = ApiKind.CONFIG_MAP;
      api.change(
          List.of(
              ApiRequest.send(
                  "POST",
                  kind.path("kube-system"),
                  kind.named("kube-system", "mainstay-fencing").tree())));
    }
    api.change(List.of(ApiRequest.merge(HttpKubernetes.FENCING, patch)));
  }
}
