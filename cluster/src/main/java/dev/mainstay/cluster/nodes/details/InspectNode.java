package dev.mainstay.cluster.nodes.details;

import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.ClusterSpec;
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
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries a node's host and the API of all masters in parallel. Either source is enough for a
 * result.
 */
public record InspectNode(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  /** {@code error} says why there is no value. */
  private record Answer<T>(Optional<T> value, String error) {}

  public NodeDetails inspect(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    BlockingQueue<Answer<ApiView>> answers = new LinkedBlockingQueue<>();
    List<String> name = List.of(spec.kubernetesName(node).value());
    List<Thread> queries =
        spec.masters().stream()
            .map(master ->
                Thread.ofVirtual()
                    .start(() ->
                        answers.add(
                            query(
                                master,
                                "the Node in the API",
                                "nodes/details/api",
                                name,
                                ApiView::parse))))
            .toList();
    try {
      Answer<HostView> host =
          query(node, "the host", "nodes/details/host", List.of(), HostView::parse);
      Answer<ApiView> api = answers.take();
      for (int left = queries.size() - 1; left > 0 && api.value().isEmpty(); left--) {
        api = answers.take();
      }
      return combine(api, host);
    } finally {
      queries.forEach(Thread::interrupt);
    }
  }

  private <T> Answer<T> query(
      NodeSpec node,
      String subject,
      String script,
      List<String> arguments,
      Function<String, Optional<T>> parser) {
    try {
      return new Answer<>(
          parser.apply(
              new Queries(hosts).require(List.of(node), subject, script, arguments, DEADLINE)),
          "could not check " + subject + ": the response is incomplete");
    } catch (RuntimeException failed) {
      // Every query must yield an answer, because the caller counts them.
      return new Answer<>(Optional.empty(), String.valueOf(failed.getMessage()));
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
      List<ApiView.Pod> listed, Optional<List<HostView.Container>> containers) {
    Map<String, ApiView.Pod> inApi = new HashMap<>();
    listed.forEach(pod -> inApi.put(pod.metadata().namespace() + "/" + pod.metadata().name(), pod));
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
      String key, Optional<ApiView.Pod> listed, Optional<List<HostView.Container>> containers) {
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
        listed.map(ApiView.Pod::summary),
        containers.map(
            all -> all.stream().filter(one -> one.state().equals("CONTAINER_RUNNING")).count()),
        Math.max(restarts, listed.map(ApiView.Pod::restarts).orElse(0L)));
  }
}
