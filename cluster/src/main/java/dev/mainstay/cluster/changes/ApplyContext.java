package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.gate.AllowedRemoval;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.model.NodeName;
import java.util.List;

/**
 * What one plan needs to know about the run that it belongs to.
 *
 * @param level how the plan is confirmed
 * @param command the arguments of the whole command, for advice
 * @param allowed the removals that have passed the gate before this plan was made
 * @param features instances that know more about this run than those of {@link Features#ALL}, and
 *     take their places
 * @param isLast whether no other work follows, so that the cluster must be healthy in the end
 */
public record ApplyContext(
    RunOptions options,
    Consent.Level level,
    String command,
    List<AllowedRemoval> allowed,
    List<Feature> features,
    boolean isLast) {
  /** Applies the cluster file, and removes nothing. */
  public static final ApplyContext PLAIN = of(RunOptions.NONE, Consent.Level.NONE);

  /** The context of a plan that fulfils {@code options} by itself. */
  public static ApplyContext of(RunOptions options, Consent.Level level) {
    return new ApplyContext(options, level, options.arguments(), List.of(), List.of(), true);
  }

  ApplyContext without(Scope.Work work) {
    return new ApplyContext(options.without(work), level, command, allowed, features, isLast);
  }

  Consent consent() {
    return options.consent(level);
  }

  public boolean hasAllowed(NodeName node) {
    return allowed.stream().anyMatch(removal -> removal.node().equals(node));
  }
}
