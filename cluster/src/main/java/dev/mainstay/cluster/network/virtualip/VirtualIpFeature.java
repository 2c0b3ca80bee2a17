package dev.mainstay.cluster.network.virtualip;

import static dev.mainstay.cluster.pipeline.Milestone.API_AVAILABLE;
import static dev.mainstay.cluster.pipeline.Milestone.CERTIFICATES_RENEWED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_JOINED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_STABLE;

import dev.mainstay.cluster.nodes.lifecycle.NodeLifecycle;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The {@code virtualIP} key: an address that keepalived moves to a healthy master. */
public final class VirtualIpFeature implements Feature {
  @Override
  public List<String> paths() {
    return VirtualIpFiles.PATHS;
  }

  @Override
  public List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose)
      throws InterruptedException {
    CheckVirtualIp check = new CheckVirtualIp(new Queries(hosts));
    return purpose == Purpose.PLAN
        ? check.beforePlan(cluster.spec(), cluster.facts())
        : check.check(cluster.spec(), cluster.facts());
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return PlanVirtualIp.postponement(input.spec(), input.bundle()).stream().toList();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.UPDATES, VirtualIpFeature::plan)
            .reportedAs(
                VirtualIpError.VIRTUAL_IP_SERVICE_STOPPED, VirtualIpError.VIRTUAL_IP_NOT_HELD)
            .phase(PlanVirtualIp.PHASE, PlanVirtualIp.TITLE));
  }

  /** It waits for no worker, whose drain may be blocked. */
  private static void plan(Planning plan) {
    Set<String> after =
        plan.after(MASTERS_STABLE, MASTERS_JOINED, CERTIFICATES_RENEWED, API_AVAILABLE);
    plan.spec().masters().forEach(master -> after.addAll(NodeLifecycle.of(plan).prepared(master)));
    new PlanVirtualIp(plan.spec(), plan.facts(), plan.input().bundle(), plan.draft()).plan(after);
  }

  @Override
  public StatusProbe statusProbe(Hosts hosts, Clock clock) {
    return (cluster, _) -> {
      List<Problem> problems = new ArrayList<>();
      List<StatusProbe.Endpoint> endpoints =
          new ProbeAddresses(hosts).check(cluster.spec(), cluster.facts(), problems);
      return new StatusProbe.Findings(problems, endpoints, List.of());
    };
  }
}
