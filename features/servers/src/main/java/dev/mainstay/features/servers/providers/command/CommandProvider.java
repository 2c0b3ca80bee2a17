package dev.mainstay.features.servers.providers.command;

import static dev.mainstay.features.servers.providers.JsonApi.items;
import static dev.mainstay.features.servers.providers.JsonApi.text;

import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.features.servers.providers.LoadBalancers;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.ProviderSettings;
import dev.mainstay.features.servers.providers.ProviderType;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.providers.ServerOrder;
import dev.mainstay.features.servers.providers.SharedSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.MachineSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Version 1 of the protocol in docs/reference/providers.md. */
public final class CommandProvider implements Provider {
  public static final ProviderType TYPE =
      new ProviderType("command", Map.of(), "debian-12", CommandProvider::new);

  private final ProviderProgram program;

  private CommandProvider(ProviderSettings settings) {
    program =
        new ProviderProgram(
            settings
                .access()
                .program()
                .orElseThrow(() -> settings.invalid("", "must be the path of a program")));
  }

  @Override
  public List<Offer> offers(MachineSpec machine) throws InterruptedException {
    return items(program.read("offers", machine), "offers").stream()
        .map(CommandProvider::offer)
        .toList();
  }

  static Offer offer(JsonNode offer) {
    return new Offer(
        text(offer, "type"),
        text(offer, "location"),
        JsonApi.price(offer, "monthly"),
        text(offer, "currency"),
        offer.path("available").asBoolean(true),
        true);
  }

  @Override
  public Optional<LoadBalancers> loadBalancers() {
    return Optional.of(new CommandLoadBalancers(program));
  }

  @Override
  public void verify(MachineSpec machine) throws InterruptedException {
    List<String> problems = optionalPhrases(program.read("verify", machine), "problems");
    if (!problems.isEmpty()) {
      throw ProviderFailures.notPrepared(problems);
    }
  }

  @Override
  public List<Server> servers(String cluster) throws InterruptedException {
    return items(program.read("list", Map.of("cluster", cluster)), "servers").stream()
        .map(CommandProvider::server)
        .toList();
  }

  /** A program that ignores the ID may not show a cluster of another name. */
  @Override
  public List<Server> serversWithId(String cluster, String id) throws InterruptedException {
    return items(program.read("list", Map.of("cluster", cluster, "clusterId", id)), "servers")
        .stream()
        .map(CommandProvider::server)
        .filter(server -> server.label(ID).equals(id))
        .toList();
  }

  @Override
  public Optional<Server> get(String id) throws InterruptedException {
    return Optional.of(program.read("get", Map.of("id", id)).path("server"))
        .filter(server -> !server.isNull())
        .map(CommandProvider::server);
  }

  @Override
  public Server create(ServerOrder order) throws InterruptedException {
    return server(program.change("create", order).path("server"));
  }

  @Override
  public void start(Server server) throws InterruptedException {
    if (!server.hasState("running")) {
      program.change("start", Map.of("id", server.id()));
    }
  }

  @Override
  public void label(Server server, Map<String, String> labels) throws InterruptedException {
    program.change("label", Map.of("id", server.id(), "labels", labels));
  }

  @Override
  public void powerOff(Server server) throws InterruptedException {
    program.change("power-off", Map.of("id", server.id()));
  }

  @Override
  public void delete(Server server) throws InterruptedException {
    program.change("delete", Map.of("id", server.id()));
  }

  @Override
  public List<String> addedDisks(Server server) throws InterruptedException {
    return optionalPhrases(program.read("disks", Map.of("id", server.id())), "disks");
  }

  @Override
  public List<String> prepare(SharedSettings settings, boolean isDryRun)
      throws InterruptedException {
    JsonNode response =
        isDryRun ? program.read("plan", settings) : program.change("prepare", settings);
    if (isDryRun && !settings.allow().isEmpty() && !response.has("changes")) {
      throw new Failure.InvalidFile(
          ProviderError.PROVIDER_SETTING_INVALID,
          "provider.allow: the provider program manages no firewall",
          "Remove the key, or implement the operations `plan` and `prepare` in the program.");
    }
    return phrases(response.path("changes"));
  }

  @Override
  public List<Resource> resources(String cluster) throws InterruptedException {
    return program
        .read("resources", Map.of("cluster", cluster))
        .path("resources")
        .valueStream()
        .map(resource ->
            new Resource(text(resource, "id"), text(resource, "name"), text(resource, "clusterId")))
        .toList();
  }

  @Override
  public void deleteResource(Resource resource) throws InterruptedException {
    program.change("delete-resource", Map.of("id", resource.id()));
  }

  @Override
  public List<String> otherCosts() throws InterruptedException {
    return phrases(program.read("costs", Map.of()).path("costs"));
  }

  /** Only {@code {}} says that the program does not implement the operation. */
  private static List<String> optionalPhrases(JsonNode response, String name) {
    return response.isEmpty()
        ? List.of()
        : items(response, name).stream()
            .map(phrase -> phrase.isString() ? phrase.asString() : phrase.toString())
            .toList();
  }

  static List<String> phrases(JsonNode list) {
    return list.valueStream().map(phrase -> phrase.asString("")).toList();
  }

  private static Server server(JsonNode server) {
    if (text(server, "id").isEmpty() || !server.path("labels").isObject()) {
      throw ProviderFailures.unavailable("its response has no server with an id and labels");
    }
    return new Server(
        text(server, "id"),
        text(server, "name"),
        JsonApi.labels(server),
        text(server, "type"),
        text(server, "location"),
        text(server, "address"),
        text(server, "sshAddress"),
        text(server, "state"),
        text(server, "providerID"));
  }
}
