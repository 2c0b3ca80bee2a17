package dev.mainstay.features.autopilot.policy;

import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import java.util.List;

/**
 * What autopilot does next.
 *
 * @param changes one action; empty if none is due
 * @param alerts what a person should know
 */
public record Decision(List<Change> changes, List<Problem> alerts) {
  public Decision {
    changes = List.copyOf(changes);
    alerts = List.copyOf(alerts);
  }
}
