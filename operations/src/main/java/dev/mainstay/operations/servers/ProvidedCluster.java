package dev.mainstay.operations.servers;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.remove.KnownLogins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.OwnLoadBalancer;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.ServerFindings;
import dev.mainstay.features.servers.ServerHealth;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.features.servers.StoredCluster;
import dev.mainstay.features.servers.TakeInventory;
import dev.mainstay.features.servers.logins.LoginSource;
import dev.mainstay.features.servers.logins.ReadKeys;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.removal.ServerData;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** A cluster whose file has a provider. */
public record ProvidedCluster(ManagedCluster cluster, Provider provider) {
  /** The content of servers.json. Its loss matters only while the provider is down. */
  private record Remembered(Inventory inventory, Prices prices, long at) {}

  public ProvidedCluster {
    cluster = cluster.asWritten();
  }

  public static Optional<ProvidedCluster> of(ManagedCluster cluster) {
    return cluster
        .spec()
        .get(ProviderAccess.KEY)
        .map(_ -> new ProvidedCluster(cluster, ProviderTypes.of(cluster.spec())));
  }

  /** See {@link LocateNodes#of}. */
  ManagedCluster located(Duration maxAge) {
    Remembered known = remembered();
    try {
      if (!isRecent(known, maxAge)) {
        known = refresh(Set.of(), timeout(maxAge, known.inventory()));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    Inventory inventory = known.inventory();
    ClusterSpec current = inventory.current(cluster.spec());
    if (maxAge.isZero()
        && !inventory.doubt().isEmpty()
        && !current.masters().getFirst().hasMachine()) {
      throw withoutMasters(inventory);
    }
    return cluster.located(
        current, ServerFindings.of(new ServerHealth(file(), inventory).problems(known.prices())));
  }

  /**
   * A process that watches the cluster can wait. Without members, the listing is the only source.
   */
  private static Optional<Duration> timeout(Duration maxAge, Inventory remembered) {
    return Optional.of(Duration.ofSeconds(remembered.members().isEmpty() ? 15 : 5))
        .filter(_ -> maxAge.isZero());
  }

  /** The failure if neither the provider nor this machine knows a master. */
  Failure withoutMasters(Inventory inventory) {
    return new Failure.Failed(
        ServerError.SERVERS_UNKNOWN,
        "provider",
        inventory.doubt() + "; the addresses of the nodes are therefore unknown",
        "Fix the cause, and check that the credentials belong to the right project. If the cluster"
            + " is running, add `--master-address ADDRESS` to the command.");
  }

  /** See {@link LocateNodes#through}. */
  void learnFrom(String address) throws InterruptedException {
    ClusterSpec file = file();
    SshSpec login = file.masters().getFirst().ssh().ofAnotherHost();
    // The key is pinned under this name only until the stored configuration provides all keys.
    NodeName name = new NodeName("master-address");
    KnownHosts known = new KnownHosts(cluster.home().knownHosts());
    try (Hosts hosts = cluster.connect()) {
      remember(
          StoredCluster.of(file, hosts, NodeSpec.masterAt(name, address, login)).toRemember(file));
    } finally {
      known.forget(name);
    }
  }

  /**
   * Lets this machine remember the nodes that a backup has, unless it knows later ones. New servers
   * then get names that the cluster has never used, and surviving ones are recognized.
   */
  void learnFrom(ClusterSpec stored, String clusterId) {
    Inventory backedUp = inBackup(Optional.of(stored), clusterId);
    Inventory known = remembered().inventory();
    if (!known.isProven()
        || (known.id().equals(backedUp.id())
            && known.last().entrySet().stream()
                .allMatch(
                    last -> last.getValue() <= backedUp.last().getOrDefault(last.getKey(), 0)))) {
      remember(backedUp);
    }
  }

  /** The members of a backup with the configuration {@code stored}, without any server. */
  Inventory inBackup(Optional<ClusterSpec> stored, String clusterId) {
    Inventory backedUp =
        stored
            .map(spec ->
                new StoredCluster(spec.masters().getFirst(), clusterId, spec).asInventory(file()))
            .orElse(Inventory.NONE.owning(clusterId));
    String id = file().get(NodeGroups.KEY).id();
    return id.isEmpty() ? backedUp : backedUp.owning(id);
  }

  /** The cluster as its file specifies it. */
  public ClusterSpec file() {
    return cluster.spec();
  }

  /** See {@link TakeInventory#take}. */
  public Inventory inventory(Set<NodeName> suspects) throws InterruptedException {
    return refresh(suspects, Optional.empty()).inventory();
  }

  /** The last inventory of this machine, unless it is older than {@code maxAge}. */
  public Inventory recentInventory(Duration maxAge) throws InterruptedException {
    Remembered known = remembered();
    return isRecent(known, maxAge) ? known.inventory() : inventory(Set.of());
  }

  private boolean isRecent(Remembered known, Duration maxAge) {
    return Math.abs(cluster.clock().millis() - known.at()) < maxAge.toMillis();
  }

  /** What is lost with {@code server}. */
  public List<Loss> dataOn(Inventory inventory, Server server) throws InterruptedException {
    return data(inventory, data -> data.on(List.of(server), _ -> Set.of()))
        .getOrDefault(server.id(), List.of());
  }

  /** Refuses unless the cluster is running and nothing in its inventory is in doubt. */
  public Inventory confirmedInventory() throws InterruptedException {
    Inventory inventory = inventory(Set.of());
    if (inventory.state() != Inventory.State.RUNNING || !inventory.doubt().isEmpty()) {
      throw inventory.refusal();
    }
    return inventory;
  }

  private Remembered refresh(Set<NodeName> suspects, Optional<Duration> timeout)
      throws InterruptedException {
    Remembered before = remembered();
    Inventory inventory;
    try (Hosts hosts = cluster.connect()) {
      inventory =
          new TakeInventory(file(), provider, hosts, timeout).take(before.inventory(), suspects);
    }
    inventory = inventory.withBalancer(balancer(inventory, before.inventory()));
    boolean hasLimit =
        file().get(NodeGroups.KEY).maxMonthly().isPresent() && inventory.doubt().isEmpty();
    boolean needsPrices =
        (hasLimit || !new ServerHealth(file(), inventory).strays().isEmpty())
            && !(inventory.servers().equals(before.inventory().servers())
                && !before.prices().offers().isEmpty());
    return write(
        new Remembered(
            inventory,
            needsPrices ? pricesIfAvailable() : before.prices(),
            cluster.clock().millis()));
  }

  /** A load balancer that the file no longer asks for is followed until it is gone. */
  private Optional<LoadBalancer> balancer(Inventory now, Inventory before)
      throws InterruptedException {
    Optional<LoadBalancer> known = before.balancer().filter(_ -> before.id().equals(now.id()));
    boolean mayExist =
        known.isPresent()
            || Stream.concat(Stream.of(file()), now.stored().stream())
                .anyMatch(OwnLoadBalancer::isWanted);
    if (mayExist && !now.id().isEmpty() && now.doubt().isEmpty()) {
      try {
        return new OwnLoadBalancer(new OwnServers(provider, file(), now.id())).find();
      } catch (Failure _) {
        // A plan repeats the request, and reports the failure.
      }
    }
    return known.map(LoadBalancer::withUnknownHealth);
  }

  /** The monthly list price of the servers and the load balancer. */
  public record Cost(BigDecimal monthly, String currency) {}

  /** Empty if the provider is down, or does not give every price. */
  public Optional<Cost> cost() throws InterruptedException {
    Prices prices = pricesIfAvailable();
    Inventory inventory = recentInventory(LocateNodes.WHILE_WATCHING);
    return prices
        .of(inventory)
        .filter(_ -> inventory.doubt().isEmpty() && !prices.currency().isEmpty())
        .map(monthly -> new Cost(monthly, prices.currency()));
  }

  /** For a caller that only shows them. */
  public Prices pricesIfAvailable() throws InterruptedException {
    try {
      return Prices.query(provider, file());
    } catch (Failure _) {
      return new Prices(List.of());
    }
  }

  public ServerSteps steps(Inventory inventory, Prices prices) {
    return new ServerSteps(
        new OwnServers(provider, inventory.withHistory(file()), inventory.id()), prices);
  }

  /** A query of what is lost with servers. */
  interface DataQuery<T> {
    T run(ServerData data) throws InterruptedException;
  }

  <T> T data(Inventory inventory, DataQuery<T> query) throws InterruptedException {
    ClusterSpec spec = inventory.keeping(file(), inventory.members());
    // A master that is off would delay each query.
    List<NodeSpec> masters =
        spec.masters().stream()
            .filter(_ -> inventory.state() == Inventory.State.RUNNING)
            .sorted(Comparator.comparing(master -> inventory.isDown(master.name())))
            .toList();
    try (Hosts hosts = cluster.connect()) {
      return query.run(new ServerData(provider, spec, new RemoteScripts(hosts), masters));
    }
  }

  /** {@code steps} whose new servers also accept the administrators of those in {@code current}. */
  ServerSteps withEarlierAdministrators(ServerSteps steps, ClusterSpec current)
      throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      ClusterSpec ordering = new ReadKeys(hosts).forNewServers(steps.servers().file(), current);
      return new ServerSteps(
          new OwnServers(provider, ordering, steps.servers().clusterId()), steps.prices());
    }
  }

  /** See {@link LoginSource#warnings}. */
  List<Problem> lockouts(Inventory inventory) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return new LoginSource(hosts, cluster.home()).warnings(inventory.current(file()));
    }
  }

  /** A node that leaves is no longer in the configuration, but must be reached once more. */
  public void rememberLogins(Inventory inventory) {
    ClusterSpec file = file();
    List<NodeSpec> nodes =
        Stream.concat(
                inventory.members().stream(),
                inventory.readyServers().stream()
                    .filter(other -> !inventory.hasMember(other.name())))
            .filter(member -> file.machine(member.name()).filter(NodeSpec::hasMachine).isEmpty())
            .map(member -> member.in(file))
            .toList();
    KnownHosts known = new KnownHosts(cluster.home().knownHosts());
    nodes.stream()
        .filter(node -> !known.pinned(node.name()).equals(node.ssh().hostKey()))
        .forEach(node -> known.pin(node.name(), node.ssh().hostKey().orElseThrow()));
    new KnownLogins(cluster.home().logins()).remember(nodes, Set.of());
  }

  /** Replaces what this machine remembers. The next command takes an inventory again. */
  public void remember(Inventory inventory) {
    write(new Remembered(inventory, new Prices(List.of()), 0));
  }

  /** The nodes that this machine has managed, except for those that the file lists. */
  public List<NodeName> unlistedLogins() {
    ClusterSpec file = file();
    return new KnownLogins(cluster.home().logins())
        .all().keySet().stream()
            .filter(name -> file.machine(name).filter(NodeSpec::hasMachine).isEmpty())
            .sorted()
            .toList();
  }

  /** Lets the next apply create a new cluster. */
  void forget() {
    unlistedLogins().forEach(new KnownLogins(cluster.home().logins())::forget);
    remember(Inventory.NONE);
  }

  /** Makes a process that watches the cluster take an inventory again. */
  public void expire() {
    Remembered known = remembered();
    write(new Remembered(known.inventory(), known.prices(), 0));
  }

  private Remembered remembered() {
    try {
      return Objects.requireNonNull(
          JsonMapper.shared().readValue(cluster.home().servers(), Remembered.class));
    } catch (JacksonException _) {
      return new Remembered(Inventory.NONE, new Prices(List.of()), 0);
    }
  }

  private Remembered write(Remembered content) {
    try {
      cluster.home().keepOutOfGit();
      Files.createDirectories(cluster.home().directory());
      WholeFile.write(
          cluster.home().servers(), JsonMapper.shared().writeValueAsString(content), "rw-r--r--");
    } catch (IOException _) {
      // A command that changes nothing also works in a read-only directory.
    }
    return content;
  }
}
