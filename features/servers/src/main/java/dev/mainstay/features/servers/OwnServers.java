package dev.mainstay.features.servers;

import dev.mainstay.features.servers.ServerPlan.Creation;
import dev.mainstay.features.servers.providers.Backoff;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.providers.ServerOrder;
import dev.mainstay.features.servers.providers.SharedSettings;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.GeneratedKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * With {@link OwnLoadBalancer}, the only code that changes anything at a provider. It reads each
 * server again first, and verifies each result.
 */
public record OwnServers(Provider provider, ClusterSpec file, String clusterId) {
  private static final int ATTEMPTS = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** See {@link Provider#prepare}. */
  public List<String> prepare(boolean isDryRun) throws InterruptedException {
    NodeGroups groups = file.get(NodeGroups.KEY);
    List<NodeSpec> templates =
        groups.groups().isEmpty()
            ? List.of(file.masters().getFirst())
            : groups.groups().stream().map(NodeGroup::template).toList();
    return provider.prepare(
        new SharedSettings(
            file.name().value(),
            clusterId,
            Prices.locations(file),
            groups.allow().stream().map(Cidr::toString).toList(),
            Stream.concat(templates.stream().map(node -> node.ssh().port()), Stream.of(6443))
                .distinct()
                .toList(),
            IngressSpec.of(file).isExposedBy(IngressSpec.Exposure.NODES)
                ? IngressSpec.PORTS
                : List.of()),
        isDryRun);
  }

  /** Orders a server, unless it exists. It does not wait for its boot. */
  public Server order(Creation creation, String loginKey, List<String> otherKeys)
      throws InterruptedException {
    if (creation.begun().isPresent()) {
      return current(creation.begun().get());
    }
    GeneratedKey firstKey = GeneratedKey.create();
    String image = NodeGroups.machineOf(file, creation.group()).image();
    String userData =
        UserData.of(
            firstKey,
            creation.group().template().ssh(),
            Stream.of(List.of(loginKey), otherKeys, file.get(NodeGroups.KEY).sshKeys())
                .flatMap(List::stream)
                .toList());
    for (Iterator<Offer> offers = creation.offers().iterator(); true; ) {
      Offer offer = offers.next();
      Map<String, String> labels =
          new HashMap<>(
              Map.of(
                  Provider.CLUSTER,
                  file.name().value(),
                  Provider.ID,
                  clusterId,
                  Labels.NODE,
                  creation.name().value(),
                  Labels.PRICE,
                  offer
                      .monthly()
                      .map(price -> price.movePointRight(2).toBigInteger().toString())
                      .orElse("none"),
                  Labels.MACHINE,
                  Labels.machine(offer.type(), offer.location(), image),
                  Labels.FIRST_KEY,
                  Labels.encode(firstKey.publicKey())));
      if (creation.isForLoad()) {
        labels.put(Labels.JOINING, "true");
      }
      try {
        return send(
            new ServerOrder(
                creation.name().in(file.domain()),
                creation.group().name(),
                offer.type(),
                offer.location(),
                image,
                labels,
                loginKey,
                userData));
      } catch (Failure failure) {
        if (failure.code() != ProviderError.SERVER_SOLD_OUT || !offers.hasNext()) {
          throw failure;
        }
      }
    }
  }

  /**
   * An order whose answer is lost is looked up before it is repeated. A taken name is never ordered
   * again.
   */
  private Server send(ServerOrder order) throws InterruptedException {
    for (int attempt = 1; true; attempt++) {
      try {
        return Optional.of(provider.create(order))
            .filter(server -> Labels.belongsTo(server, clusterId))
            .orElseThrow(() -> ProviderFailures.nameTaken(order.name()));
      } catch (Failure failure) {
        boolean isUnknown = failure.code() == ProviderError.PROVIDER_UNAVAILABLE;
        Optional<Server> found =
            isUnknown || failure.code() == ProviderError.SERVER_NAME_TAKEN
                ? find(order)
                : Optional.empty();
        if (found.isPresent()) {
          return found
              .filter(server -> Labels.belongsTo(server, clusterId))
              .orElseThrow(() -> ProviderFailures.nameTaken(order.name()));
        }
        if (!isUnknown || attempt == ATTEMPTS) {
          throw failure;
        }
      }
    }
  }

  private Optional<Server> find(ServerOrder order) throws InterruptedException {
    Backoff lag = new Backoff(Duration.ofSeconds(1));
    Optional<Server> found;
    do {
      found =
          provider.servers(order.cluster()).stream()
              .filter(server -> server.name().equals(order.name()))
              .findFirst();
    } while (found.isEmpty() && lag.pause());
    return found;
  }

  /** Powers a new server on, and returns it when it has an address. */
  public Server start(Server ordered, Duration timeout) throws InterruptedException {
    provider.start(ordered);
    return await(
            ordered,
            "running with an address",
            timeout,
            found ->
                found
                    .filter(server ->
                        server.hasState("running")
                            && Address.parse(server.address())
                                .filter(Address::isOfAHost)
                                .isPresent())
                    .isPresent())
        .orElseThrow();
  }

  void ejectSeed(Server server) throws InterruptedException {
    provider.ejectSeed(current(server));
  }

  /** Sets one label, or removes it if {@code value} is empty. */
  Server label(Server server, String key, String value) throws InterruptedException {
    Server current = current(server);
    Map<String, String> labels = new HashMap<>(current.labels());
    labels.compute(key, (_, _) -> value.isEmpty() ? null : value);
    provider.label(current, labels);
    return current.withLabels(labels);
  }

  /** Empty if the listing does not have it. */
  Optional<Server> serverOf(NodeSpec node) throws InterruptedException {
    return provider.servers(file.name().value()).stream()
        .filter(one -> Labels.belongsTo(one, clusterId) && Member.of(node).runsOn(one))
        .findFirst();
  }

  /**
   * True once the provider reports that the server of {@code node} is off or no longer exists. A
   * server that is only missing from the listing may still run.
   */
  public boolean powerOff(NodeSpec node) throws InterruptedException {
    Optional<Server> server = serverOf(node);
    if (server.isPresent()) {
      provider.powerOff(current(server.get()));
      await(
          server.get(),
          "off",
          TIMEOUT,
          found -> found.filter(one -> !one.hasState("off")).isEmpty());
    }
    String id = NodeGroup.serverId(node);
    return server.isPresent() || (!id.isEmpty() && provider.get(id).isEmpty());
  }

  /** Records that the node of a server that was ordered for load is in service. */
  public void markAsJoined(Server server) throws InterruptedException {
    label(server, Labels.JOINING, "");
  }

  /** Records that the removal of the server's node cannot be undone any more. */
  public void markAsLeaving(Server server) throws InterruptedException {
    label(server, Labels.LEAVING, "true");
  }

  /** Records that a person has confirmed the deletion of the whole cluster. */
  public void markForDestruction(Server server) throws InterruptedException {
    label(server, Labels.LEAVING, Labels.DESTROY);
  }

  /** False if it was already gone. */
  public boolean delete(Server server) throws InterruptedException {
    Optional<Server> current = read(server);
    if (current.isPresent()) {
      // Another run has finished its creation since the plan was made.
      if (Labels.isReady(current.get()) && !Labels.isReady(server)) {
        throw changed(server);
      }
      provider.delete(current.get());
      await(server, "deleted", TIMEOUT, Optional::isEmpty);
    }
    return current.isPresent();
  }

  /** False if it was already gone. */
  public boolean delete(Resource resource) throws InterruptedException {
    boolean exists = resources().contains(resource);
    if (exists) {
      provider.deleteResource(resource);
    }
    return exists;
  }

  public List<Resource> resources() throws InterruptedException {
    return provider.resources(file.name().value()).stream()
        .filter(resource -> !clusterId.isEmpty() && resource.clusterId().equals(clusterId))
        .toList();
  }

  /** Fails unless nothing of this cluster is left. */
  public void verifyNothingIsLeft() throws InterruptedException {
    List<String> left = new ArrayList<>(resources().stream().map(Resource::name).toList());
    for (Server server : provider.servers(file.name().value())) {
      if (Labels.belongsTo(server, clusterId) && read(server).isPresent()) {
        left.add("server " + server.name());
      }
    }
    if (!left.isEmpty()) {
      throw ProviderFailures.refused("it still has " + String.join(", ", left));
    }
  }

  Server current(Server server) throws InterruptedException {
    return read(server).orElseThrow(() -> changed(server));
  }

  /** A provider may reuse the ID of a deleted server. */
  private Optional<Server> read(Server server) throws InterruptedException {
    Optional<Server> current = provider.get(server.id());
    if (current
        .filter(found ->
            !found.id().equals(server.id())
                || !Labels.belongsTo(found, clusterId)
                || !Labels.node(found).equals(Labels.node(server)))
        .isPresent()) {
      throw changed(server);
    }
    return current;
  }

  private static Failure changed(Server server) {
    return new Failure.Refused(
        ServerError.SERVER_IDENTITY_CHANGED,
        server.name(),
        "the server with the ID "
            + server.id()
            + " is no longer the one that the plan was made for",
        "Mainstay left it alone. Run the same command again.");
  }

  private Optional<Server> await(
      Server server, String goal, Duration timeout, Predicate<Optional<Server>> isReached)
      throws InterruptedException {
    Backoff backoff = new Backoff(timeout);
    do {
      Optional<Server> current = read(server);
      if (isReached.test(current)) {
        return current;
      }
    } while (backoff.pause());
    throw ProviderFailures.unavailable(
        "the server %s is not %s after %s"
            .formatted(server.name(), goal, GoDuration.text(timeout)));
  }
}
