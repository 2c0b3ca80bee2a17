package dev.mainstay.server.health;

import dev.mainstay.operations.json.EtcdJson;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.StatusJson;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of the last status check. It is a stored format.
 *
 * @param error why there is no status
 */
public record Check(
    Instant at,
    Health health,
    Optional<StatusJson> status,
    Optional<EtcdJson.Members> etcd,
    List<Addon> addons,
    Optional<String> error) {
  /**
   * An add-on in the cluster file. {@code problems} counts those that the status reports for it.
   */
  public record Addon(String name, String namespace, String source, long problems) {}

  List<ProblemJson> problems() {
    return status.map(StatusJson::problems).orElse(List.of());
  }
}
