package dev.mainstay.cluster.nodes.details;

import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries a node's host and the API of all masters in parallel. Either source is enough for a
 * result.
 */
public record InspectNode(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final Duration API_TIMEOUT = Duration.ofSeconds(10);
  private static final String API_SUBJECT = "the Node in the API";

  /** {@code error} says why there is no value. */
  private record Answer<T>(Optional<T> value, String error) {
    static <T> Answer<T> of(Exception failed) {
      return new Answer<>(Optional.empty(), String.valueOf(failed.getMessage()));
    }
  }

  public NodeDetails inspect(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    BlockingQueue<Answer<ApiView>> answers = new LinkedBlockingQueue<>();
    KubernetesName name = spec.kubernetesName(node);
    List<Thread> queries =
        spec.masters().stream()
            .map(master -> Thread.ofVirtual().start(() -> answers.add(queryApi(master, name))))
            .toList();
    try {
      Answer<HostView> host = queryHost(node);
      Answer<ApiView> api = answers.take();
      for (int left = queries.size() - 1; left > 0 && api.value().isEmpty(); left--) {
        api = answers.take();
      }
      return combine(api, host);
    } finally {
      queries.forEach(Thread::interrupt);
    }
  }

  private Answer<ApiView> queryApi(NodeSpec master, KubernetesName name) {
    try {
      KubeClient api = KubeClient.checking(API_SUBJECT, new RemoteScripts(hosts), List.of(master));
      return new Answer<>(Optional.of(ApiView.query(api.within(API_TIMEOUT), name)), "");
    } catch (Failure.Unreachable down) {
      return Answer.of(Queries.failed(API_SUBJECT, String.valueOf(down.getMessage())));
    } catch (RuntimeException | InterruptedException failed) {
      // Every query must yield an answer, because the caller counts them.
      return Answer.of(failed);
    }
  }

  private Answer<HostView> queryHost(NodeSpec node) {
    try {
      return new Answer<>(
          HostView.parse(
              new Queries(hosts)
                  .require(List.of(node), "the host", "nodes/details/host", List.of(), DEADLINE)),
          "could not check the host: the response is incomplete");
    } catch (RuntimeException failed) {
      return Answer.of(failed);
    }
  }

  private static NodeDetails combine(Answer<ApiView> api, Answer<HostView> host) {
    Optional<List<HostView.Container>> containers = host.value().flatMap(HostView::containers);
    List<String> errors = new ArrayList<>();
    if (api.value().isEmpty()) {
      errors.add(api.error());
    }
    if (containers.isEmpty()) {
      errors.add(
          host.value().isEmpty()
              ? host.error()
              : "could not list the containers: containerd does not respond");
    }
    return new NodeDetails(
        api.value().map(ApiView::object),
        host.value().map(HostView::usage),
        api.value().isEmpty() && containers.isEmpty()
            ? Optional.empty()
            : Optional.of(pods(api.value().map(ApiView::pods).orElse(List.of()), containers)),
        errors);
  }

  private static List<NodeDetails.NodePod> pods(
      List<Pod> listed, Optional<List<HostView.Container>> containers) {
    Map<String, Pod> inApi = new HashMap<>();
    listed.forEach(pod -> inApi.put(pod.qualifiedName(), pod));
    Map<String, List<HostView.Container>> onHost =
        containers.orElse(List.of()).stream()
            .collect(Collectors.groupingBy(HostView.Container::pod));
    return Stream.concat(inApi.keySet().stream(), onHost.keySet().stream())
        .distinct()
        .sorted()
        .map(key ->
            pod(
                key,
                Optional.ofNullable(inApi.get(key)),
                containers.map(_ -> onHost.getOrDefault(key, List.of()))))
        .toList();
  }

  private static NodeDetails.NodePod pod(
      String key, Optional<Pod> listed, Optional<List<HostView.Container>> containers) {
    String[] names = key.split("/", 2);
    long restarts =
        containers.orElse(List.of()).stream()
            .map(HostView.Container::metadata)
            .collect(
                Collectors.toMap(HostView.Metadata::name, HostView.Metadata::attempt, Math::max))
            .values()
            .stream()
            .mapToLong(Long::longValue)
            .sum();
    return new NodeDetails.NodePod(
        names[0],
        names[1],
        listed.map(ApiView::summary),
        containers.map(
            all -> all.stream().filter(one -> one.state().equals("CONTAINER_RUNNING")).count()),
        Math.max(restarts, listed.map(ApiView::restarts).orElse(0L)));
  }
}
