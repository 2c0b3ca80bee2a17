package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.model.Problem;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.Worded;
import dev.mainstay.model.autopilot.AutopilotSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A URL that autopilot calls. */
public enum Target implements Worded {
  WEBHOOK,
  HEARTBEAT;

  /** Its key in the cluster file. */
  public String key() {
    return "autopilot.alerts." + word();
  }

  public Optional<SecretSource> in(AutopilotSpec.Alerts alerts) {
    return this == WEBHOOK ? alerts.webhook() : alerts.heartbeat();
  }

  public static List<Target> of(AutopilotSpec.Alerts alerts) {
    return Stream.of(values()).filter(target -> target.in(alerts).isPresent()).toList();
  }

  /** The problem of a request that has failed because of {@code reason}. */
  public Problem failure(String reason) {
    return Problem.warning(
        AlertError.ALERT_DELIVERY_FAILED,
        key(),
        "the last request has failed: " + reason,
        "Check the URL, and that autopilot's machine can reach it.");
  }
}
