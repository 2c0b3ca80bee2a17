package dev.mainstay.playground;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A named set of hosts on this machine, connected by their own bridge.
 *
 * <p>The record in {@code playground.json} is written before the resources that it describes are
 * created, and each step creates only what is missing. After a crash, the next {@link #up} or
 * {@link #down} therefore resumes from the current state. Operations that change something take the
 * playground's lock; read-only operations do not.
 */
public final class Playground {
  private final PlaygroundState state;
  private final HostBoot boot;
  private final String name;
  private final Path directory;
  private final Duration lockTimeout;

  private Playground(PlaygroundHome home, String name, Duration lockTimeout) {
    this.state = new PlaygroundState(home, name);
    this.boot = new HostBoot(state, Optional.empty());
    this.name = name;
    this.directory = home.playground(name);
    this.lockTimeout = lockTimeout;
  }

  /** The playground of that name, whether it exists or not; {@code name} is one DNS label. */
  public static Playground of(PlaygroundHome home, String name) {
    if (!NodeName.isValid(name)) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_OPTION_INVALID,
          "\"" + name + "\" is not a valid playground name",
          "Use only lower-case letters, digits and hyphens.");
    }
    return new Playground(home, name, PlaygroundLock.TIMEOUT);
  }

  /** The same playground, whose operations wait at most {@code timeout} for its lock. */
  Playground withLockTimeout(Duration timeout) {
    return new Playground(state.home(), name, timeout);
  }

  /** The cluster file that {@link #up} writes where there is none. */
  public Path clusterFile() {
    return state.clusterFile();
  }

  /** The private key that every account of every host lets in. */
  public Path keyFile() {
    return state.keyFile();
  }

  /** Whether there is anything of it, be it half made. */
  public boolean exists() {
    return Files.exists(state.recordFile());
  }

  /** The failure that reports that this playground does not exist, and lists those that do. */
  public PlaygroundException absence() {
    return state.absence();
  }

  /** Its hosts, masters first, each kind in the order of their names; empty if there are none. */
  public List<PlaygroundHost> hosts() {
    return PlaygroundRecord.read(state.recordFile()).stream()
        .flatMap(record -> record.hosts().stream())
        .map(state::now)
        .toList();
  }

  /**
   * Those of its hosts that are nodes by the cluster file: it has their address, or their name with
   * one that no host has, as after a move that the file does not say yet. The others were replaced,
   * or added and not written there yet. All of them while there is no file.
   *
   * @throws PlaygroundException if the file cannot be read as YAML
   */
  public List<PlaygroundHost> nodes() {
    List<PlaygroundHost> hosts = hosts();
    if (!Files.exists(clusterFile())) {
      return hosts;
    }
    return ClusterFile.nodes(clusterFile(), hosts);
  }

  /** Refuses at once where this machine or this user cannot have hosts. */
  public static void requireHosts() {
    Preflight.requireRoot();
  }

  /** Starts the slow parts of {@link #up} without creating the playground. */
  public MachinePreparation prepare(PlaygroundSpec spec, PlaygroundProgress progress) {
    return new MachinePreparation(state.home(), spec, progress);
  }

  /**
   * Makes the hosts of {@code spec} and waits until ssh answers on all of them. On a playground
   * that exists, starts those of its {@link #nodes} that are stopped and changes nothing else.
   *
   * @throws PlaygroundException.Busy where another process is at work on it
   */
  public void up(PlaygroundSpec spec, PlaygroundProgress progress) {
    up(spec, Optional.empty(), progress);
  }

  /** The same, but new hosts start with the artifacts that {@link PreparedDisks} provides. */
  public void up(PlaygroundSpec spec, Optional<Path> prepared, PlaygroundProgress progress) {
    PlaygroundProgress one = oneAtATime(progress);
    Preflight.machine(spec, one);
    try (PlaygroundLock _ = lock()) {
      state.bridge().requireOwn();
      PlaygroundRecord record = new AddressAllocation(state).provideRecord(spec, spec.hosts());
      List<PlaygroundRecord.Host> hosts = hostsToRun(record, one);
      Preflight.room(directory, hosts.size(), one);
      for (PlaygroundRecord.Host host : hosts) {
        boot.provideRootFileSystem(host, one);
      }
      Preflight.raiseLimits();
      state.bridge().make(record.subnets());
      state.writeClusterFile(record, spec);
      onAll(hosts, host -> new HostBoot(state, prepared).powerOn(record, host, one));
    }
  }

  /**
   * All but those that are off and no node's: a machine that was replaced would run beside its
   * successor as the same node.
   */
  private List<PlaygroundRecord.Host> hostsToRun(
      PlaygroundRecord record, PlaygroundProgress progress) {
    Set<NodeName> nodes = nodes().stream().map(PlaygroundHost::name).collect(Collectors.toSet());
    List<PlaygroundRecord.Host> hosts = new ArrayList<>();
    for (PlaygroundRecord.Host host : record.hosts()) {
      if (nodes.contains(host.name())
          || PlaygroundProvider.shouldRun(state, host.name())
          || state.process(host.name()).supervisor().isPresent()) {
        hosts.add(host);
      } else {
        progress.note(
            Message.of(
                "%s stays stopped, because %s has no node at %s. Run %s to start the host, or %s to"
                    + " delete it.",
                host.name(),
                clusterFile(),
                host.address(),
                mainstay("playground start --name " + name + " " + host.name()),
                mainstay("playground remove --name " + name + " " + host.name())));
      }
    }
    return hosts;
  }

  /**
   * Removes everything that {@link #up} made, also after a crash in the middle or a reboot.
   *
   * @return whether there was anything
   */
  public boolean down(PlaygroundProgress progress) {
    Preflight.requireRoot();
    PlaygroundProgress one = oneAtATime(progress);
    long start = System.nanoTime();
    try (PlaygroundLock _ = lock()) {
      state.bridge().requireOwn();
      List<NodeName> hosts = state.hostsOnDisk();
      onAll(
          hosts,
          host -> {
            state.process(host).stop();
            state.disk(host).delete();
          });
      // Hosts whose folders were lost are still plugged in.
      List<String> plugged = state.bridge().machines();
      for (String machine : plugged) {
        ControlGroups.of(machine).clear();
        Cable.delete(MachineNames.cable(machine));
      }
      state.bridge().delete();
      boolean there = Files.exists(directory);
      Mounts.deleteTree(directory);
      if (there) {
        one.done(
            "removed playground %s with %s"
                .formatted(name, hosts.size() == 1 ? "1 host" : hosts.size() + " hosts"),
            Duration.ofNanos(System.nanoTime() - start));
      }
      return there || !plugged.isEmpty();
    }
  }

  /** Powers the host off at once; its disk is kept. */
  public void stop(NodeName host) {
    change(record -> {
      state.known(record, host);
      state.process(host).stop();
    });
  }

  /** Powers the host on and waits until ssh answers, unless its cable is cut. */
  public void start(NodeName host) {
    change(record -> {
      PlaygroundRecord.Host known = state.known(record, host);
      Preflight.raiseLimits();
      state.bridge().make(record.subnets());
      boot.powerOn(record, known, PlaygroundProgress.SILENT);
    });
  }

  /**
   * Makes the host's network go black: what is sent to it or by it is lost. It stays so over {@link
   * #stop} and {@link #start}, as a pulled cable does.
   */
  public void cut(NodeName host) {
    change(record -> {
      state.known(record, host);
      HostDisk disk = state.disk(host);
      if (!Files.exists(disk.cut())) {
        LocalFiles.write(disk.cut(), "", StandardOpenOption.CREATE_NEW);
      }
      if (Cable.exists(state.cable(host))) {
        Cable.down(state.cable(host));
      }
    });
  }

  /** Undoes {@link #cut}. */
  public void heal(NodeName host) {
    change(record -> {
      state.known(record, host);
      LocalFiles.deleteIfExists(state.disk(host).cut());
      if (Cable.exists(state.cable(host))) {
        Cable.up(state.cable(host));
      }
    });
  }

  /**
   * Gives hosts new addresses at the same moment; {@code edit} rewrites cluster.yaml as well,
   * keeping all else in it. A host may take the address of another one that moves away from it, and
   * hosts may move to another /24, in which {@code .1} is this machine's.
   */
  public void move(Map<NodeName, Address> to, boolean edit) {
    change(before -> {
      to.keySet().forEach(host -> state.known(before, host));
      PlaygroundRecord after = before.moved(to);
      new AddressAllocation(state).checkAddresses(after);
      after.write(state.recordFile());
      Bridge bridge = state.bridge();
      Set<Cidr> both = new HashSet<>(before.subnets());
      both.addAll(after.subnets());
      bridge.make(both);
      // Hosts that stay get a way to new subnets too.
      onAll(after.hosts(), host -> boot.applyNetwork(after, host));
      bridge.addresses(after.subnets());
      bridge.forgetNeighbours();
      if (edit) {
        state.editClusterFile(text -> ClusterFile.moved(text, to));
        List<Address> nodes = nodes().stream().map(PlaygroundHost::address).toList();
        state.editClusterFile(
            text -> PlaygroundAddons.afterMove(text, before.subnets(), nodes, after.addresses()));
      }
    });
  }

  /**
   * Adds NetworkPolicies and the built-in add-ons to the cluster file, unless it has them. The load
   * balancer gets free addresses in the subnet of the nodes.
   *
   * @param spec the content of the cluster file
   */
  public void addBuiltInAddons(ClusterSpec spec) {
    change(record -> {
      Cidr subnet =
          nodes().stream()
              .map(node -> Subnets.of(node.address()))
              .findFirst()
              .orElse(record.subnet());
      state.editClusterFile(
          text -> PlaygroundAddons.withAll(text, spec.network(), subnet, record.addresses()));
    });
  }

  /** Makes one more empty host and waits until ssh answers; cluster.yaml stays as it is. */
  public PlaygroundHost add(Role role, NodeName host, HostOptions options) {
    return add(role, host, options, PlaygroundProgress.SILENT);
  }

  /** Like the other one, telling how far it is: another Debian or other packages take a minute. */
  public PlaygroundHost add(
      Role role, NodeName host, HostOptions options, PlaygroundProgress progress) {
    change(before -> {
      if (before.host(host).isPresent()) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_HOST_EXISTS,
            "the playground " + name + " already has a host named " + host,
            "Choose another name, or remove that host first.");
      }
      PlaygroundRecord.Host more = AddressAllocation.newHost(before, role, host, options);
      Preflight.room(directory, 1, progress);
      boot.provideRootFileSystem(more, progress);
      PlaygroundRecord after = before.with(more);
      after.write(state.recordFile());
      Preflight.raiseLimits();
      state.bridge().make(after.subnets());
      state.pin(host);
      boot.powerOn(after, more, progress);
    });
    return host(host);
  }

  /** The host's line for cluster.yaml: {@code m4: 10.77.0.14}. */
  public String line(NodeName host) {
    boolean ipv6 =
        Files.exists(clusterFile()) && ClusterFile.isIpv6(LocalFiles.read(clusterFile()));
    return ClusterFile.line(state.known(state.record(), host), ipv6);
  }

  /**
   * Takes a host away for good, its disk with it; cluster.yaml and the pinned host key stay as they
   * are. A host that is added under its name is another machine.
   */
  public void remove(NodeName host) {
    change(record -> {
      state.known(record, host);
      state.process(host).stop();
      state.disk(host).delete();
      state.hostKey(host).delete();
      LocalFiles.deleteIfExists(state.order(host, "json"));
      LocalFiles.deleteIfExists(state.order(host, "user-data"));
      record.without(host).write(state.recordFile());
    });
  }

  /** The host of that name, as it is now. */
  public PlaygroundHost host(NodeName host) {
    return state.now(state.known(state.record(), host));
  }

  /** Whether a running host has a file at {@code path}, which is absolute. */
  public boolean hasFile(NodeName host, String path) {
    return Files.exists(state.disk(host).root().resolve(path.substring(1)));
  }

  /**
   * Runs a command on the host as root, with this process's own standard streams, also where the
   * host has no network; returns its exit status.
   */
  public int exec(NodeName host, List<String> command) {
    Preflight.requireRoot();
    state.known(state.record(), host);
    try {
      return Command.await(
          new ProcessBuilder(state.process(host).inside(command)).inheritIO().start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Like {@link #exec}, with the output returned and no standard input. */
  public Captured capture(NodeName host, List<String> command) {
    Preflight.requireRoot();
    state.known(state.record(), host);
    return Command.run(state.process(host).inside(command));
  }

  private void change(Consumer<PlaygroundRecord> change) {
    Preflight.requireRoot();
    state.record();
    try (PlaygroundLock _ = lock()) {
      state.bridge().requireOwn();
      change.accept(state.record());
    }
  }

  PlaygroundLock lock() {
    return PlaygroundLock.take(name, "the playground " + name, lockTimeout);
  }

  /** Works on all at once and fails with the first failure after all came to an end. */
  private static <T> void onAll(List<T> items, Consumer<T> work) {
    List<Future<?>> futures = new ArrayList<>();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      items.forEach(item -> futures.add(executor.submit(() -> work.accept(item))));
    }
    for (Future<?> future : futures) {
      if (future.state() == Future.State.FAILED) {
        throw future.exceptionNow() instanceof PlaygroundException failure
            ? failure
            : new IllegalStateException(future.exceptionNow());
      }
    }
  }

  private static PlaygroundProgress oneAtATime(PlaygroundProgress progress) {
    return new PlaygroundProgress() {
      @Override
      public synchronized void note(CharSequence line) {
        progress.note(line);
      }

      @Override
      public synchronized void done(String part, Duration elapsed) {
        progress.done(part, elapsed);
      }
    };
  }
}
