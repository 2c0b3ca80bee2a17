package dev.mainstay.operations.servers;

import dev.mainstay.cluster.nodes.remove.KnownLogins;
import dev.mainstay.cluster.providers.Provider;
import dev.mainstay.cluster.servers.Inventory;
import dev.mainstay.cluster.servers.Member;
import dev.mainstay.cluster.servers.OwnServers;
import dev.mainstay.cluster.servers.Prices;
import dev.mainstay.cluster.servers.ProviderTypes;
import dev.mainstay.cluster.servers.ServerHealth;
import dev.mainstay.cluster.servers.ServerSteps;
import dev.mainstay.cluster.servers.ServersFeature;
import dev.mainstay.cluster.servers.ServersFeature.Findings;
import dev.mainstay.cluster.servers.TakeInventory;
import dev.mainstay.cluster.spares.FindNodeData;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Setting;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** A cluster whose file has a provider. */
public record ProvidedCluster(ManagedCluster cluster, Provider provider) {
  /** The content of servers.json. Its loss matters only while the provider is down. */
  private record Remembered(Inventory inventory, Prices prices, long at) {}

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
      if (Math.abs(cluster.clock().millis() - known.at()) >= maxAge.toMillis()) {
        known = refresh(Set.of());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return cluster.with(
        known
            .inventory()
            .current(cluster.spec())
            .with(
                ServersFeature.FINDINGS,
                Findings.of(new ServerHealth(file(), known.inventory()).problems(known.prices())))
            .with(AS_WRITTEN, Optional.of(file())));
  }

  /** An ID that was only guessed must not look like one that the user has set. */
  private static final Setting<Optional<ClusterSpec>> AS_WRITTEN =
      Setting.of("cluster file without servers", Optional.empty());

  /** The cluster as its file specifies it. */
  public ClusterSpec file() {
    return cluster
        .spec()
        .get(AS_WRITTEN)
        .map(written ->
            NodeGroups.withoutServers(cluster.spec())
                .with(NodeGroups.KEY, written.get(NodeGroups.KEY))
                .with(ServersFeature.FINDINGS, ServersFeature.FINDINGS.absent())
                .with(AS_WRITTEN, Optional.empty()))
        .orElse(cluster.spec());
  }

  /** See {@link TakeInventory#take}. */
  public Inventory inventory(Set<NodeName> suspects) throws InterruptedException {
    return refresh(suspects).inventory();
  }

  /** Refuses unless the cluster is running and nothing in its inventory is in doubt. */
  public Inventory confirmedInventory() throws InterruptedException {
    Inventory inventory = inventory(Set.of());
    if (inventory.state() != Inventory.State.RUNNING || !inventory.doubt().isEmpty()) {
      throw inventory.refusal();
    }
    return inventory;
  }

  private Remembered refresh(Set<NodeName> suspects) throws InterruptedException {
    Remembered before = remembered();
    Inventory inventory;
    try (Hosts hosts = cluster.connect()) {
      inventory = new TakeInventory(file(), provider, hosts).take(before.inventory(), suspects);
    }
    boolean needsPrices =
        !new ServerHealth(file(), inventory).strays().isEmpty()
            && !inventory.equals(before.inventory());
    return write(
        new Remembered(
            inventory,
            needsPrices ? pricesIfAvailable() : before.prices(),
            cluster.clock().millis()));
  }

  /** For a caller that only shows them. */
  public Prices pricesIfAvailable() throws InterruptedException {
    try {
      return Prices.query(provider, file());
    } catch (Failure _) {
      return new Prices(List.of());
    }
  }

  public ServerSteps steps(String id, Prices prices) {
    return new ServerSteps(new OwnServers(provider, file(), id), prices);
  }

  /** Describes the data that only the server of {@code member} has. */
  public Optional<String> localData(Inventory inventory, NodeName member) {
    ClusterSpec spec = inventory.current(file());
    List<NodeSpec> masters =
        spec.masters().stream()
            .filter(master -> !inventory.unreachable().contains(master.name()))
            .toList();
    try (Hosts hosts = cluster.connect()) {
      return Optional.of(
              String.join(
                  ", ",
                  new FindNodeData(hosts)
                      .on(
                          masters,
                          new KubernetesName(member + spec.nodeNames().suffix(spec.domain())))))
          .filter(data -> !data.isEmpty());
    }
  }

  /** A node that leaves is no longer in the configuration, but must be reached once more. */
  public void rememberLogins(Inventory inventory) {
    ClusterSpec file = file();
    Set<NodeName> names =
        inventory.members().stream().map(Member::name).collect(Collectors.toSet());
    List<NodeSpec> nodes =
        Stream.concat(
                inventory.members().stream(),
                inventory.readyServers().stream().filter(other -> !names.contains(other.name())))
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
