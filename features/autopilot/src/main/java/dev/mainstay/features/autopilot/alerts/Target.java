package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.Worded;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.file.AutopilotKeys;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  /**
   * Throws {@link Failure.InvalidFile} if the URL is unavailable or invalid. It never quotes it.
   */
  public Optional<URI> url(AutopilotSpec.Alerts alerts, Map<String, String> environment) {
    return in(alerts).map(source -> parse(source.reveal(key(), environment)));
  }

  private URI parse(String text) {
    try {
      // The builder accepts only HTTP and HTTPS with a host.
      URI url = HttpRequest.newBuilder(URI.create(text.strip())).build().uri();
      // The client would silently omit a user name and a password.
      if (url.getUserInfo() == null && url.getPort() <= 0xffff) {
        return url;
      }
    } catch (IllegalArgumentException _) {
      // Its message has the URL.
    }
    throw new Failure.InvalidFile(
        AlertError.ALERT_URL_INVALID,
        key() + ": the value is not an HTTP or HTTPS URL",
        "Use a URL such as https://alerts.example.com/TOKEN, without a user name or spaces.");
  }

  /** The invalid URLs of {@code file}. One from the environment is checked where it is used. */
  public static List<Problem> check(ClusterSpec file) {
    List<Problem> problems = new ArrayList<>();
    for (Target target : values()) {
      try {
        var _ = target.url(file.get(AutopilotKeys.AUTOPILOT).alerts(), Map.of());
      } catch (Failure failure) {
        if (failure.code() == AlertError.ALERT_URL_INVALID) {
          problems.add(failure.asProblem());
        }
      }
    }
    return problems;
  }

  /** The problem of a request that has failed because of {@code reason}. */
  public Problem failure(String reason) {
    return Problem.error(
        AlertError.ALERT_DELIVERY_FAILED,
        key(),
        "the last request has failed: " + reason,
        "Check the URL, and that autopilot's machine can reach it.");
  }
}
