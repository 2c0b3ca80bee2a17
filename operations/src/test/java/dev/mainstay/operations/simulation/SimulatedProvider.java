package dev.mainstay.operations.simulation;

import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.providers.ServerOrder;
import dev.mainstay.features.servers.providers.SharedSettings;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.operations.simulation.World.Fault;
import dev.mainstay.operations.simulation.World.Machine;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A provider whose servers are the machines of a {@link World}. */
record SimulatedProvider(World world) implements Provider {
  private <T> T request(String name, Supplier<T> effect) {
    synchronized (world) {
      world.request(name);
      if (world.fault == Fault.DOWN) {
        throw ProviderFailures.unavailable("it is down");
      }
      T result = effect.get();
      world.schedule();
      world.rules.afterRequest();
      return result;
    }
  }

  @Override
  public List<Offer> offers(MachineSpec machine) {
    return request(
        "offers",
        () ->
            Stream.of("small", "large")
                .flatMap(type ->
                    Stream.of("a", "b", "c")
                        .map(location ->
                            new Offer(
                                type,
                                location,
                                Optional.of(BigDecimal.TEN),
                                "EUR",
                                world.fault != Fault.SOLD_OUT,
                                true)))
                .toList());
  }

  @Override
  public List<Server> servers(String cluster) {
    return request(
        "list",
        () ->
            world.machines.values().stream()
                .filter(machine -> machine.isRunning || world.fault != Fault.INCOMPLETE_LISTING)
                .map(SimulatedProvider::server)
                .filter(server -> server.label(CLUSTER).equals(cluster))
                .toList());
  }

  @Override
  public List<Server> serversWithId(String cluster, String id) {
    return servers(cluster);
  }

  @Override
  public Optional<Server> get(String id) {
    return request("get", () -> find(id).map(SimulatedProvider::server));
  }

  private Optional<Machine> find(String id) {
    return world.machines.values().stream().filter(machine -> machine.id.equals(id)).findFirst();
  }

  private static Server server(Machine machine) {
    return new Server(
        machine.id,
        machine.node + ".demo.internal",
        machine.labels,
        machine.type,
        machine.location,
        machine.address,
        "",
        machine.isRunning ? "running" : "off",
        "");
  }

  @Override
  public Server create(ServerOrder order) {
    return request(
        "create",
        () -> {
          Machine machine = new Machine();
          machine.node = order.name().replaceFirst("\\..*", "");
          if (world.machines.containsKey(machine.node)) {
            throw ProviderFailures.nameTaken(order.name());
          }
          if (world.fault == Fault.QUOTA && world.machines.size() >= world.quota) {
            throw ProviderFailures.refused("the quota is reached");
          }
          machine.id = "id-" + ++world.lastId;
          machine.type = order.type();
          machine.location = order.location();
          machine.image = order.image();
          machine.address = "10.77.0." + (1 + world.lastId);
          machine.labels = order.labels();
          machine.hangsAtBoot = world.newServersHang;
          machine.hostKey =
              order.userData().replaceFirst("(?s).*\"ed25519_public\":\"(\\S+ \\S+) .*", "$1");
          machine.lastingKey = SimulatedHosts.newKey();
          world.machines.put(machine.node, machine);
          if (world.fault == Fault.LOST_RESPONSES) {
            throw ProviderFailures.unavailable("the response was lost");
          }
          return server(machine);
        });
  }

  @Override
  public void start(Server server) {
    request("start", () -> find(server.id()).orElseThrow().isRunning = true);
  }

  @Override
  public void label(Server server, Map<String, String> labels) {
    request("label", () -> find(server.id()).orElseThrow().labels = Map.copyOf(labels));
  }

  @Override
  public void powerOff(Server server) {
    request("power-off", () -> find(server.id()).orElseThrow().isRunning = false);
  }

  @Override
  public void delete(Server server) {
    request(
        "delete",
        () -> {
          Machine machine = find(server.id()).orElseThrow();
          if (machine.isProtected) {
            throw ProviderFailures.refused("the server is protected");
          }
          world.rules.beforeDeletion(machine);
          return world.machines.remove(machine.node);
        });
  }

  @Override
  public List<String> addedDisks(Server server) {
    return request(
        "disks",
        () ->
            find(server.id()).stream()
                .flatMap(machine -> machine.data.stream())
                .filter(data -> data.contains("disk"))
                .toList());
  }

  @Override
  public List<String> prepare(SharedSettings settings, boolean isDryRun) {
    return request("prepare", List::of);
  }

  @Override
  public List<Resource> resources(String cluster) {
    return request("resources", List::of);
  }

  @Override
  public void deleteResource(Resource resource) {
    throw new AssertionError("there is no " + resource);
  }
}
