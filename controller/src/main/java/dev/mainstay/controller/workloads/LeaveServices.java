package dev.mainstay.controller.workloads;

import java.util.ArrayList;
import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.EndpointSlice;
import java.util.HashSet;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Jobs;
import dev.mainstay.controller.api.Kubernetes;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import dev.mainstay.controller.api.Pod;
import java.util.Set;
import static java.util.Objects.requireNonNull;
/** Takes the pods of a dead node out of their Services. A running kubelet reverts that, and restarts nothing. */
public record LeaveServices(Kubernetes api, Host host, Jobs jobs) {
  /**
   * A pod stays ready only if none of its Services has a ready endpoint elsewhere. Readiness belongs
   * to the pod, so it cannot leave one Service and stay in another.
   *
   * @param unreachable the names of all Nodes that this master cannot reach
   * @param isMaster whether the node may have run the EndpointSlice controller
   */
  public void run(String nodeName, Set<String> unreachable, boolean isMaster) {
    Set<String> surviving = new HashSet<>();
    Map<EndpointSlice, List<Integer>> served = new LinkedHashMap<>();
    for (EndpointSlice slice : api.endpointSlices()) {
      boolean survives = false;
      List<Integer> positions = new ArrayList<>();
      for (int position = 0; position < slice.endpoints().size(); position++) {
        EndpointSlice.Endpoint endpoint = slice.endpoints().get(position);
        if (!endpoint.nodeName().equals(nodeName)) {
          survives |= endpoint.conditions().ready() && !unreachable.contains(endpoint.nodeName());
        } else if (endpoint.conditions().serving() && endpoint.targetRef() != null) {
          positions.add(position);
        }
      }
      if (!positions.isEmpty()) {
        served.put(slice, positions);
      }
      if (survives) {
        surviving.add(slice.service());
      }
    }
    Set<Pod.Ref> pods = new LinkedHashSet<>();
    List<Runnable> changes = new ArrayList<>();
    served.forEach((slice, positions) -> {
      if (surviving.contains(slice.service())) {
        positions.forEach(position -> pods.add(pod(slice, position)));
        // Headless Services wait for the next controller, because they often publish unready pods.
        if (isMaster && !slice.isHeadless()) {
          changes.add(() -> api.stopServing(slice, positions));
        }
      }
    });
    Condition unready = Condition.of("Ready", "False", "NodeDeclaredDead", host.now());
    pods.forEach(pod -> changes.add(() -> api.setCondition(pod, unready)));
    jobs.each(changes, Runnable::run);
  }

  /** Removes a master from the Service "kubernetes". A running API server adds itself again. */
  public void removeApiServer(String address) {
    List<String> servers = api.apiServers();
    if (servers.contains(address) && servers.size() > 1) {
      host.forgetApiServer(address);
      api.removeApiServer(address, servers.indexOf(address));
    }
  }

  private static Pod.Ref pod(EndpointSlice slice, int position) {
    EndpointSlice.Target target = requireNonNull(slice.endpoints().get(position).targetRef());
    return new Pod.Ref(slice.metadata().namespace(), target.name(), target.uid());
  }
}
