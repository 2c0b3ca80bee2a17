package dev.mainstay.playground;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A named set of hosts on this machine, connected by their own bridge.
 *
 * <p>The record in {@code playground.json} is written before the resources that it describes are
 * created, and each step creates only what is missing. After a crash, the next {@link #up} or
 * {@link #down} therefore resumes from the current state. Operations that change something take the
 * playground's lock; read-only operations do not.
 */
public final class Playground {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration BOOT = Duration.ofMinutes(2);

  private final PlaygroundHome home;
  private final String name;
  private final Path directory;

  private Playground(PlaygroundHome home, String name) {
    this.home = home;
    this.name = name;
    this.directory = home.playground(name);
  }

  /** The playground of that name, whether it exists or not; {@code name} is one DNS label. */
  public static Playground of(PlaygroundHome home, String name) {
    if (!NodeName.isValid(name)) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_OPTION_INVALID,
          "\"" + name + "\" is not a valid playground name",
          "Use only lower-case letters, digits and hyphens.");
    }
    return new Playground(home, name);
  }

  /** The names of those that exist, sorted. */
  public static List<String> names(PlaygroundHome home) {
    if (!Files.isDirectory(home.state())) {
      return List.of();
    }
    try (Stream<Path> folders = Files.list(home.state())) {
      return folders
          .map(folder -> folder.getFileName().toString())
          .filter(NodeName::isValid)
          .filter(name -> of(home, name).exists())
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The cluster file that {@link #up} writes where there is none. */
  public Path clusterFile() {
    return directory.resolve("cluster.yaml");
  }

  /** The private key that every account of every host lets in. */
  public Path keyFile() {
    return directory.resolve("id_ed25519");
  }

  /** Whether there is anything of it, be it half made. */
  public boolean exists() {
    return Files.exists(recordFile());
  }

  /** The failure that reports that this playground does not exist, and lists those that do. */
  public PlaygroundException absence() {
    List<String> present = names(home);
    return new PlaygroundException(
        PlaygroundError.PLAYGROUND_NOT_FOUND,
        "there is no playground named " + name,
        Message.of(
            "Run %s to create it.%s",
            mainstay("playground up --name " + name),
            present.isEmpty()
                ? ""
                : " To use an existing playground, pass `--name` with one of: "
                    + String.join(", ", present)
                    + "."));
  }

  private Path recordFile() {
    return directory.resolve("playground.json");
  }

  /** Its hosts, masters first, each kind in the order of their names; empty if there are none. */
  public List<PlaygroundHost> hosts() {
    return PlaygroundRecord.read(recordFile()).stream()
        .flatMap(record -> record.hosts().stream())
        .map(this::now)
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

  private PlaygroundHost now(PlaygroundRecord.Host host) {
    HostState state =
        process(host.name()).supervisor().isEmpty()
            ? HostState.STOPPED
            : Files.exists(disk(host.name()).cut()) ? HostState.CUT : HostState.RUNNING;
    return new PlaygroundHost(host.name(), host.role(), host.address(), state);
  }

  /** Refuses at once where this machine or this user cannot have hosts. */
  public static void requireHosts() {
    Preflight.requireRoot();
  }

  /** Starts the slow parts of {@link #up} without creating the playground. */
  public MachinePreparation prepare(PlaygroundSpec spec, PlaygroundProgress progress) {
    return new MachinePreparation(home, spec, progress);
  }

  /**
   * Makes the hosts of {@code spec} and waits until ssh answers on all of them. On a playground
   * that exists, starts those of its {@link #nodes} that are stopped and changes nothing else.
   *
   * @throws PlaygroundException.Busy where another process is at work on it
   */
  public void up(PlaygroundSpec spec, PlaygroundProgress progress) {
    PlaygroundProgress one = oneAtATime(progress);
    Preflight.machine(spec, one);
    try (PlaygroundLock _ = lock()) {
      bridge().requireOwn();
      PlaygroundRecord record = record(spec);
      List<PlaygroundRecord.Host> hosts = hostsToRun(record, one);
      Preflight.room(directory, hosts.size(), one);
      for (PlaygroundRecord.Host host : hosts) {
        provideRootFileSystem(host, one);
      }
      Preflight.raiseLimits();
      bridge().make(record.subnets());
      writeClusterFile(record, spec);
      onAll(hosts, host -> powerOn(record, host, one));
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
      if (nodes.contains(host.name()) || process(host.name()).supervisor().isPresent()) {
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

  private PlaygroundRecord record(PlaygroundSpec spec) {
    Optional<PlaygroundRecord> present = PlaygroundRecord.read(recordFile());
    if (present.isPresent()) {
      return present.get();
    }
    try {
      Files.createDirectories(home.state());
      Files.createDirectories(directory);
      // it holds a private key
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw new PlaygroundException(
          GeneralError.LOCAL_IO,
          "cannot create " + directory + ": " + FileErrors.reason(e),
          "Check the permissions and the free disk space.",
          e);
    }
    // Two new playgrounds must not choose the same subnet.
    try (PlaygroundLock _ = PlaygroundLock.take("-subnets", "the subnet allocation", PATIENCE)) {
      Cidr subnet = Subnets.choose(name, takenSubnets());
      PlaygroundRecord record = new PlaygroundRecord(subnet, List.of());
      for (Map.Entry<NodeName, Role> host : spec.hosts().entrySet()) {
        record =
            record.with(
                newHost(record, host.getValue(), host.getKey(), spec.options(host.getKey())));
      }
      record.write(recordFile());
      return record;
    }
  }

  private static PlaygroundRecord.Host newHost(
      PlaygroundRecord record, Role role, NodeName host, HostOptions options) {
    return new PlaygroundRecord.Host(
        host,
        role,
        Subnets.assign(record.subnet(), role, host, record.addresses()),
        options,
        RootFileSystems.key(options));
  }

  private List<Cidr> takenSubnets() {
    List<Cidr> taken = new ArrayList<>(Bridge.networksOfThisMachine(bridge().name()));
    try (Stream<Path> siblings = Files.list(home.state())) {
      siblings
          .filter(sibling -> !sibling.equals(directory))
          .map(sibling -> PlaygroundRecord.read(sibling.resolve("playground.json")))
          .flatMap(Optional::stream)
          .forEach(record -> taken.addAll(record.subnets()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return taken;
  }

  private Path provideRootFileSystem(PlaygroundRecord.Host host, PlaygroundProgress progress) {
    RootFileSystems cache = new RootFileSystems(home.rootFileSystems());
    Path path = cache.path(host.rootFileSystem());
    if (Files.isDirectory(path)) {
      return path;
    }
    if (!host.rootFileSystem().equals(RootFileSystems.key(host.options()))) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_STATE_UNUSABLE,
          "the root file system of "
              + host.name()
              + " ("
              + path
              + ") is missing, and this Mainstay release cannot rebuild it",
          Message.of(
              "Run %s, then %s.",
              mainstay("playground down --name " + name),
              mainstay("playground up --name " + name)));
    }
    return cache.provide(host.options(), progress);
  }

  private void writeClusterFile(PlaygroundRecord record, PlaygroundSpec spec) {
    loginKey();
    record.hosts().forEach(host -> pin(host.name()));
    if (Files.exists(clusterFile())) {
      return;
    }
    try {
      Files.writeString(
          clusterFile(),
          ClusterFile.text(
              name,
              spec.kubernetes(),
              spec.families(),
              keyFile().toAbsolutePath(),
              record.hosts()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private KeyPair loginKey() {
    return KeyPair.provide(keyFile(), "mainstay playground " + name);
  }

  /** Known before the host boots, so that its first contact can be checked. */
  private KeyPair hostKey(NodeName host) {
    return KeyPair.provide(directory.resolve("keys").resolve(host.value()), host.value());
  }

  private void pin(NodeName host) {
    ClusterHome home = ClusterHome.beside(clusterFile(), new ClusterName(name));
    home.keepOutOfGit();
    new PinnedKeys(home.knownHosts()).pin(host, hostKey(host).withoutComment());
  }

  private void powerOn(
      PlaygroundRecord record, PlaygroundRecord.Host host, PlaygroundProgress progress) {
    long start = System.nanoTime();
    HostProcess process = process(host.name());
    if (process.supervisor().isPresent()) {
      applyNetwork(record, host);
      awaitSsh(host, process);
      return;
    }
    HostDisk disk = disk(host.name());
    mount(host, disk);
    writeNetwork(record, host);
    process.start(bridge().name(), host.options());
    String cable = cable(host.name());
    if (Files.exists(disk.cut())) {
      Cable.down(cable);
    } else {
      Cable.up(cable);
    }
    awaitSsh(host, process);
    progress.done(
        host.name() + " at " + host.address() + " is ready",
        Duration.ofNanos(System.nanoTime() - start));
  }

  private void mount(PlaygroundRecord.Host host, HostDisk disk) {
    try {
      Files.createDirectories(disk.directory());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    KeyPair hostKey = hostKey(host.name());
    disk.mount(
        provideRootFileSystem(host, PlaygroundProgress.SILENT),
        host.options().copyOf().map(this::original),
        host.options(),
        new HostDisk.Identity(
            host.name(), hostKey.privateKey(), hostKey.publicKey(), loginKey().publicKey()));
  }

  /** The disk of the host {@code PLAYGROUND/HOST}, which others begin as copies of. */
  private HostDisk original(String host) {
    String[] names = host.split("/", 2);
    Playground playground = of(home, names[0]);
    NodeName node = new NodeName(names[1]);
    if (playground.now(playground.known(playground.record(), node)).state() != HostState.STOPPED) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_HOST_RUNNING,
          host + " cannot be copied while it is running",
          "Stop the host first.");
    }
    return playground.disk(node);
  }

  private void writeNetwork(PlaygroundRecord record, PlaygroundRecord.Host host) {
    disk(host.name()).write("etc/playground/network", record.network(host), "rw-r--r--");
  }

  /** Gives a running host the address and the ways that it should have, unless it has them. */
  private void applyNetwork(PlaygroundRecord record, PlaygroundRecord.Host host) {
    HostProcess process = process(host.name());
    String wanted = record.network(host);
    // A host that boots right now reads the file at one moment or the other: wait for that.
    boolean running =
        process.supervisor().isPresent()
            && Await.until(
                BOOT, () -> process.supervisor().isEmpty() || !process.appliedNetwork().isEmpty());
    if (!running || process.appliedNetwork().equals(wanted)) {
      return;
    }
    disk(host.name()).writeScript();
    writeNetwork(record, host);
    Captured captured =
        Command.run(process.inside(List.of("systemctl", "restart", "playground-host.service")));
    if (captured.exit() != 0) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_COMMAND_FAILED,
          "cannot assign the address %s to %s: %s"
              .formatted(host.address(), host.name(), captured.stderr().strip()),
          "");
    }
  }

  /** A host whose cable is out is up when its process 1 is. */
  private void awaitSsh(PlaygroundRecord.Host host, HostProcess process) {
    HostDisk disk = disk(host.name());
    if (Files.exists(disk.cut())) {
      return;
    }
    SshPort port = new SshPort(host.address(), host.options().sshPort());
    boolean up =
        Await.until(
            BOOT,
            () ->
                process.supervisor().isEmpty()
                    || (port.silence().isEmpty() && letsUsersIn(process)));
    if (!up || process.supervisor().isEmpty()) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_BOOT_FAILED,
          "%s (%s): %s; the console log ends with:%n%s"
              .formatted(
                  host.name(),
                  host.address(),
                  up
                      ? "the host stopped while it was booting"
                      : "SSH logins are still not possible after %d s: %s"
                          .formatted(
                              BOOT.toSeconds(), port.silence().orElse("/run/nologin still exists")),
                  disk.consoleTail()),
          "Check the full console log in " + disk.console() + ".");
    }
  }

  /** While a host boots, this file keeps everyone but root out. */
  private static boolean letsUsersIn(HostProcess process) {
    return process
        .init()
        .filter(init -> !Files.exists(Path.of("/proc/" + init + "/root/run/nologin")))
        .isPresent();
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
      bridge().requireOwn();
      List<NodeName> hosts = hostsOnDisk();
      onAll(
          hosts,
          host -> {
            process(host).stop();
            disk(host).delete();
          });
      // Hosts whose folders were lost are still plugged in.
      List<String> plugged = bridge().machines();
      for (String machine : plugged) {
        ControlGroups.of(machine).clear();
        Cable.delete(MachineNames.cable(machine));
      }
      bridge().delete();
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

  /** By their folders, which are there even where the record is damaged. */
  private List<NodeName> hostsOnDisk() {
    Path folder = directory.resolve("hosts");
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> hosts = Files.list(folder)) {
      return hosts
          .filter(Files::isDirectory)
          .map(host -> host.getFileName().toString())
          .filter(NodeName::isValid)
          .map(NodeName::new)
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Powers the host off at once; its disk is kept. */
  public void stop(NodeName host) {
    change(record -> {
      known(record, host);
      process(host).stop();
    });
  }

  /** Powers the host on and waits until ssh answers, unless its cable is cut. */
  public void start(NodeName host) {
    change(record -> {
      PlaygroundRecord.Host known = known(record, host);
      Preflight.raiseLimits();
      bridge().make(record.subnets());
      powerOn(record, known, PlaygroundProgress.SILENT);
    });
  }

  /**
   * Makes the host's network go black: what is sent to it or by it is lost. It stays so over {@link
   * #stop} and {@link #start}, as a pulled cable does.
   */
  public void cut(NodeName host) {
    change(record -> {
      known(record, host);
      HostDisk disk = disk(host);
      try {
        if (!Files.exists(disk.cut())) {
          Files.createFile(disk.cut());
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (Cable.exists(cable(host))) {
        Cable.down(cable(host));
      }
    });
  }

  /** Undoes {@link #cut}. */
  public void heal(NodeName host) {
    change(record -> {
      known(record, host);
      try {
        Files.deleteIfExists(disk(host).cut());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (Cable.exists(cable(host))) {
        Cable.up(cable(host));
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
      to.keySet().forEach(host -> known(before, host));
      PlaygroundRecord after = before.moved(to);
      checkAddresses(after);
      after.write(recordFile());
      Bridge bridge = bridge();
      Set<Cidr> both = new HashSet<>(before.subnets());
      both.addAll(after.subnets());
      bridge.make(both);
      // Hosts that stay get a way to new subnets too.
      onAll(after.hosts(), host -> applyNetwork(after, host));
      bridge.addresses(after.subnets());
      bridge.forgetNeighbours();
      if (edit) {
        editClusterFile(text -> ClusterFile.moved(text, to));
        List<Address> nodes = nodes().stream().map(PlaygroundHost::address).toList();
        editClusterFile(
            text -> PlaygroundAddons.afterMove(text, before.subnets(), nodes, after.addresses()));
      }
    });
  }

  private void checkAddresses(PlaygroundRecord after) {
    List<Cidr> taken = takenSubnets();
    Map<Address, NodeName> seen = new LinkedHashMap<>();
    for (PlaygroundRecord.Host host : after.hosts()) {
      Address address = host.address();
      Cidr subnet = Subnets.of(address);
      NodeName other = seen.putIfAbsent(address, host.name());
      if (other != null) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_ADDRESS_UNAVAILABLE,
            "%s and %s cannot both have the address %s".formatted(other, host.name(), address),
            "Choose another address.");
      }
      if (address.equals(Subnets.gateway(subnet))
          || address.equals(subnet.network())
          || address.equals(subnet.address(255))) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_ADDRESS_UNAVAILABLE,
            host.name()
                + " cannot have the address "
                + address
                + ", because .0, .1 and .255 are reserved",
            "Choose another address.");
      }
      if (taken.stream().anyMatch(subnet::overlaps)) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_ADDRESS_UNAVAILABLE,
            "%s cannot have the address %s, because this machine or another playground uses %s"
                .formatted(host.name(), address, subnet),
            "Choose an address in another subnet.");
      }
    }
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
      editClusterFile(
          text -> PlaygroundAddons.withAll(text, spec.network(), subnet, record.addresses()));
    });
  }

  private void editClusterFile(UnaryOperator<String> edit) {
    try {
      WholeFile.write(clusterFile(), edit.apply(Files.readString(clusterFile())), "rw-r--r--");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
      PlaygroundRecord.Host more = newHost(before, role, host, options);
      Preflight.room(directory, 1, progress);
      provideRootFileSystem(more, progress);
      PlaygroundRecord after = before.with(more);
      after.write(recordFile());
      Preflight.raiseLimits();
      bridge().make(after.subnets());
      pin(host);
      powerOn(after, more, progress);
    });
    return host(host);
  }

  /** The host's line for cluster.yaml: {@code m4: 10.77.0.14}. */
  public String line(NodeName host) {
    try {
      boolean ipv6 =
          Files.exists(clusterFile()) && ClusterFile.isIpv6(Files.readString(clusterFile()));
      return ClusterFile.line(known(record(), host), ipv6);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Takes a host away for good, its disk with it; cluster.yaml and the pinned host key stay as they
   * are. A host that is added under its name is another machine.
   */
  public void remove(NodeName host) {
    change(record -> {
      known(record, host);
      process(host).stop();
      disk(host).delete();
      try {
        hostKey(host).delete();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      record.without(host).write(recordFile());
    });
  }

  /** The host of that name, as it is now. */
  public PlaygroundHost host(NodeName host) {
    return now(known(record(), host));
  }

  /** Whether a running host has a file at {@code path}, which is absolute. */
  public boolean hasFile(NodeName host, String path) {
    return Files.exists(disk(host).root().resolve(path.substring(1)));
  }

  /**
   * Runs a command on the host as root, with this process's own standard streams, also where the
   * host has no network; returns its exit status.
   */
  public int exec(NodeName host, List<String> command) {
    Preflight.requireRoot();
    known(record(), host);
    try {
      return Command.await(new ProcessBuilder(process(host).inside(command)).inheritIO().start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Like {@link #exec}, with the output returned and no standard input. */
  public Captured capture(NodeName host, List<String> command) {
    Preflight.requireRoot();
    known(record(), host);
    return Command.run(process(host).inside(command));
  }

  private PlaygroundRecord record() {
    return PlaygroundRecord.read(recordFile()).orElseThrow(this::absence);
  }

  private PlaygroundRecord.Host known(PlaygroundRecord record, NodeName host) {
    return record
        .host(host)
        .orElseThrow(() ->
            new PlaygroundException(
                PlaygroundError.PLAYGROUND_HOST_NOT_FOUND,
                "the playground " + name + " has no host named " + host,
                "Choose one of its hosts: "
                    + record.hosts().stream()
                        .map(each -> each.name().value())
                        .collect(Collectors.joining(", "))
                    + "."));
  }

  private void change(Consumer<PlaygroundRecord> change) {
    Preflight.requireRoot();
    record();
    try (PlaygroundLock _ = lock()) {
      bridge().requireOwn();
      change.accept(record());
    }
  }

  private PlaygroundLock lock() {
    return PlaygroundLock.take(name, "the playground " + name, PATIENCE);
  }

  private Bridge bridge() {
    return new Bridge(MachineNames.bridge(name), directory);
  }

  private HostDisk disk(NodeName host) {
    return new HostDisk(directory.resolve("hosts").resolve(host.value()));
  }

  private HostProcess process(NodeName host) {
    return new HostProcess(name, host, MachineNames.machine(name, host), disk(host));
  }

  private String cable(NodeName host) {
    return MachineNames.cable(MachineNames.machine(name, host));
  }

  /** Works on all at once and fails with the first failure after all came to an end. */
  private static <T> void onAll(List<T> items, Consumer<T> work) {
    List<Future<?>> futures = new ArrayList<>();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      items.forEach(item -> futures.add(executor.submit(() -> work.accept(item))));
    }
    for (Future<?> future : futures) {
      try {
        future.get();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof PlaygroundException failure) {
          throw failure;
        }
        throw new IllegalStateException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new PlaygroundException(GeneralError.INTERRUPTED, "interrupted", "", e);
      }
    }
  }

  private static PlaygroundProgress oneAtATime(PlaygroundProgress progress) {
    return new PlaygroundProgress() {
      @Override
      public synchronized void note(String line) {
        progress.note(line);
      }

      @Override
      public synchronized void note(Message line) {
        progress.note(line);
      }

      @Override
      public synchronized void done(String part, Duration elapsed) {
        progress.done(part, elapsed);
      }
    };
  }
}
