package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.volumes.data.FindVolumeData;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Mutable: queries the cluster and its provider for one decision. */
public final class LiveLoad implements Load {
  private static final String SUBJECT = "the load of the cluster";
  private static final ApiRequest UNBOUND =
      ApiRequest.get(ApiKind.POD.path("")).with("fieldSelector", "spec.nodeName=");

  private final RemoteScripts remote;
  private final List<NodeSpec> masters;
  private final Servers servers;
  private final FindVolumeData data;
  private String version = "";

  /** What the provider reports. The results may be a little old. */
  public interface Servers {
    Provider provider();

    Inventory inventory() throws InterruptedException;

    Prices prices() throws InterruptedException;
  }

  /** {@code masters} are those that respond. */
  public LiveLoad(Hosts hosts, List<NodeSpec> masters, Servers servers) {
    this.remote = new RemoteScripts(hosts);
    this.masters = masters;
    this.servers = servers;
    this.data = new FindVolumeData(remote, masters);
  }

  @Override
  public Set<String> unschedulable() throws InterruptedException {
    JsonNode list = KubeClient.checking(SUBJECT, remote, masters).get(UNBOUND.with("limit", "100"));
    version = Fields.text(list, "/metadata/resourceVersion");
    return GoJson.items(list, Pod.class).stream()
        .filter(pod -> pod.unschedulable().isPresent())
        .map(pod -> pod.metadata().uid())
        .collect(Collectors.toSet());
  }

  /**
   * Waits until the scheduler fails to place a pod after {@link #unschedulable} was queried.
   *
   * @return false if it could not wait
   */
  public boolean awaitUnschedulable(Duration timeout) throws InterruptedException {
    String seconds = String.valueOf(timeout.toSeconds());
    try {
      return !version.isEmpty()
          && timeout.toSeconds() > 0
          && remote
              .tryRun(
                  masters.getFirst(),
                  "autopilot/scaling/await-unschedulable",
                  List.of(
                      UNBOUND
                          .with("watch", "1")
                          .with("resourceVersion", version)
                          .with("timeoutSeconds", seconds)
                          .path(),
                      seconds),
                  timeout.plusSeconds(3))
              .isSuccess();
    } catch (Failure _) {
      return false;
    }
  }

  @Override
  public Snapshot snapshot() {
    return Snapshot.query(new ApiLists(SUBJECT, remote, masters));
  }

  @Override
  public Inventory inventory() throws InterruptedException {
    return servers.inventory();
  }

  @Override
  public Prices prices() throws InterruptedException {
    return servers.prices();
  }

  @Override
  public boolean isBilledHourly() {
    return servers.provider().billsHourly();
  }

  @Override
  public List<String> dataOn(KubernetesName node) {
    return data.on(node).stream().filter(Loss::needsConsent).map(Loss::what).distinct().toList();
  }
}
