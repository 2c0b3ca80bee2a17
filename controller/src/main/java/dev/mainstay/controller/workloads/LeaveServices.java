package dev.mainstay.controller.workloads;

import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.EndpointSlice;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Jobs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Takes the pods of a dead node out of their Services. A running kubelet reverts that, and restarts
 * nothing.
 */
public record LeaveServices(Kubernetes api, Host host, Jobs jobs) {
  /**
   * What leaves the Services.
   *
   * @param positions of the endpoints in each slice that may be edited directly
   */
  record Departure(Set<Pod.Ref> pods, Map<EndpointSlice, List<Integer>> positions) {}

  /**
   * Marks the pods as not ready, and then the endpoints that have not followed yet.
   *
   * @param unreachable the names of all Nodes that this master cannot reach
   * @param isMaster whether the node may have run the EndpointSlice controller
   * @param start where this master begins in the list of pods, from 0 to 1
   */
  public void run(String nodeName, Set<String> unreachable, boolean isMaster, double start) {
    Departure departure = departure(api.endpointSlices(), nodeName, unreachable);
    List<Runnable> changes = new ArrayList<>();
    if (isMaster) {
      changes.addAll(sliceEdits(departure));
    }
    Condition unready = Condition.of("Ready", "False", "NodeDeclaredDead", host.now());
    inOrder(departure.pods(), start)
        .forEach(pod -> changes.add(() -> api.setCondition(pod, unready)));
    jobs.each(changes, Runnable::run);
    // After several changes in a row, the EndpointSlice controller backs off for a second or more.
    jobs.each(sliceEdits(departure(api.endpointSlices(), nodeName, unreachable)), Runnable::run);
  }

  private List<Runnable> sliceEdits(Departure departure) {
    return departure.positions().entrySet().stream()
        .<Runnable>map(slice -> () -> api.stopServing(slice.getKey(), slice.getValue()))
        .toList();
  }

  /**
   * Every master marks every pod. In the same order, their writes would conflict, and three masters
   * would be slower than one.
   */
  static List<Pod.Ref> inOrder(Set<Pod.Ref> pods, double start) {
    List<Pod.Ref> ordered = new ArrayList<>(pods);
    ordered.sort(Comparator.comparing(Pod.Ref::namespace).thenComparing(Pod.Ref::name));
    Collections.rotate(ordered, -(int) Math.round(start * ordered.size()));
    return ordered;
  }

  /**
   * A pod stays ready only if none of its Services has a ready endpoint elsewhere. Readiness
   * belongs to the pod, so it cannot leave one Service and stay in another.
   */
  static Departure departure(
      Collection<EndpointSlice> slices, String nodeName, Set<String> unreachable) {
    Set<String> surviving = new HashSet<>();
    for (EndpointSlice slice : slices) {
      if (slice.endpoints().stream()
          .anyMatch(endpoint ->
              endpoint.conditions().ready() && !unreachable.contains(endpoint.nodeName()))) {
        surviving.add(slice.service());
      }
    }
    Departure departure = new Departure(new LinkedHashSet<>(), new LinkedHashMap<>());
    for (EndpointSlice slice : slices) {
      for (int position = 0; position < slice.endpoints().size(); position++) {
        EndpointSlice.Endpoint endpoint = slice.endpoints().get(position);
        EndpointSlice.Target pod = endpoint.targetRef().orElse(null);
        if (endpoint.nodeName().equals(nodeName)
            && endpoint.conditions().serving()
            && pod != null
            && surviving.contains(slice.service())) {
          departure.pods().add(new Pod.Ref(slice.metadata().namespace(), pod.name(), pod.uid()));
          // Headless Services wait for the next controller, because they often publish unready
          // pods.
          if (!slice.isHeadless()) {
            departure.positions().computeIfAbsent(slice, _ -> new ArrayList<>()).add(position);
          }
        }
      }
    }
    return departure;
  }

  /** Removes a master from the Service "kubernetes". A running API server adds itself again. */
  public void removeApiServer(String address) {
    List<String> servers = api.apiServers();
    if (servers.contains(address) && servers.size() > 1) {
      host.forgetApiServer(address);
      api.removeApiServer(address, servers.indexOf(address));
    }
  }
}
