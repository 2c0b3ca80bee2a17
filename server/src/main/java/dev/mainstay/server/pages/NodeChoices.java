package dev.mainstay.server.pages;

import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.server.health.Check;
import dev.mainstay.server.health.Observations;
import java.util.List;
import java.util.Optional;

/** The names that forms offer, as the last check found them. */
public record NodeChoices(List<String> masters, List<String> nodes, List<String> upgrades) {
  static NodeChoices of(Observations observations, String cluster) {
    Optional<StatusJson> status = observations.check(cluster).flatMap(Check::status);
    List<StatusJson.NodeJson> nodes = status.map(StatusJson::nodes).orElse(List.of());
    return new NodeChoices(
        nodes.stream()
            .filter(node -> node.role().equals("master"))
            .map(StatusJson.NodeJson::name)
            .toList(),
        nodes.stream().map(StatusJson.NodeJson::name).toList(),
        status.map(StatusJson::upgrades).orElse(List.of()));
  }
}
