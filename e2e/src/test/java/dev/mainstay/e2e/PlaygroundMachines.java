package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.providers.Machines;
import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs the servers and the load balancer of a stand-in as playground hosts. */
record PlaygroundMachines(Cluster cluster, PlaygroundProvider playground) implements Machines {
  @Override
  public String boot(String name, String userData, String address) {
    ask("create", Map.of("name", name, "image", "debian-12", "userData", userData));
    if (!address.isEmpty()) {
      cluster.playground.start(host(name));
      cluster.playground.move(Map.of(host(name), new Address(address)), false);
    }
    return cluster.playground.host(host(name)).address().value();
  }

  @Override
  public void stop(String name) {
    cluster.playground.stop(host(name));
  }

  @Override
  public void delete(String name) {
    ask("delete", Map.of("id", id(name)));
  }

  private static NodeName host(String name) {
    return new NodeName(name.split("\\.", 2)[0]);
  }

  @Override
  public String startBalancer(List<Integer> ports, int healthPort, String healthPath) {
    ask(
        "provide-load-balancer",
        Map.of(
            "clusterId", "", "ports", ports, "healthPort", healthPort, "healthPath", healthPath));
    return ask("get-load-balancer", Map.of()).at("/loadBalancer/addresses/0").asString();
  }

  @Override
  public void addTarget(String name) {
    ask("add-target", Map.of("id", id(name)));
  }

  @Override
  public String health(String name) {
    String id = id(name);
    return ask("get-load-balancer", Map.of())
        .at("/loadBalancer/targets")
        .valueStream()
        .filter(target -> target.path("id").asString().equals(id))
        .map(target -> target.path("health").asString())
        .findFirst()
        .orElse("unknown");
  }

  @Override
  public void deleteBalancer() {
    ask("delete-resource", Map.of());
  }

  private String id(String name) {
    return ask("list", Map.of())
        .path("servers")
        .valueStream()
        .filter(server -> host(server.path("name").asString()).equals(host(name)))
        .findFirst()
        .orElseThrow()
        .path("id")
        .asString();
  }

  private JsonNode ask(String operation, Map<String, ?> fields) {
    try {
      JsonNode response =
          playground.handle(
              JsonMapper.shared().<ObjectNode>valueToTree(fields).put("operation", operation));
      assertThat(response.has("error")).as(response.toString()).isFalse();
      return response;
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
