package dev.mainstay.cluster.spares;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.remote.SingleFlight;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Mutable: inspects the spares while the status inspects the nodes. */
final class SparesProbe implements StatusProbe {
  private final InspectSpares inspect;
  private final SingleFlight<NodeSpec, Spare> inspections = new SingleFlight<>();

  SparesProbe(InspectSpares inspect) {
    this.inspect = inspect;
  }

  @Override
  public void begin(ClusterSpec file) {
    InspectSpares.machines(file)
        .forEach(spare -> inspections.begin(spare, () -> inspect.one(file, spare)));
  }

  @Override
  public StatusProbe.Findings finish(ClusterState cluster, Duration timeout)
      throws InterruptedException {
    List<Problem> problems = new ArrayList<>();
    List<StatusProbe.Machine> spares = new ArrayList<>();
    for (NodeSpec machine : InspectSpares.machines(cluster.file())) {
      Spare spare =
          inspections
              .take(machine, timeout)
              .orElseGet(() -> Spare.unreachable(machine, ClusterHealth.timedOut(machine, timeout)))
              .checked(cluster.file(), cluster.facts());
      problems.addAll(spare.warnings());
      spares.add(new StatusProbe.Machine(machine, spare.state().word()));
    }
    return new StatusProbe.Findings(problems, List.of(), spares);
  }
}
