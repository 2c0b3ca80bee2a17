package dev.mainstay.playground;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Boots the hosts of a playground, and configures their network. */
record HostBoot(PlaygroundState state, Optional<Path> prepared) {
  private static final Duration BOOT = Duration.ofMinutes(2);

  void powerOn(PlaygroundRecord record, PlaygroundRecord.Host host, PlaygroundProgress progress) {
    long start = System.nanoTime();
    HostProcess process = state.process(host.name());
    if (process.supervisor().isPresent()) {
      applyNetwork(record, host);
      awaitSsh(host, process);
      return;
    }
    start(record, host);
    awaitSsh(host, process);
    progress.done(
        host.name() + " at " + host.address() + " is ready",
        Duration.ofNanos(System.nanoTime() - start));
  }

  /** Powers a stopped host on, and does not wait for it. */
  void start(PlaygroundRecord record, PlaygroundRecord.Host host) {
    HostDisk disk = state.disk(host.name());
    mount(host, disk);
    writeNetwork(record, host);
    state.process(host.name()).start(state.bridge().name(), host.options());
    String cable = state.cable(host.name());
    if (Files.exists(disk.cut())) {
      Cable.down(cable);
    } else {
      Cable.up(cable);
    }
  }

  Path provideRootFileSystem(PlaygroundRecord.Host host, PlaygroundProgress progress) {
    RootFileSystems cache = new RootFileSystems(state.home().rootFileSystems());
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
              mainstay("playground down --name " + state.name()),
              mainstay("playground up --name " + state.name())));
    }
    return cache.provide(host.options(), progress);
  }

  private void mount(PlaygroundRecord.Host host, HostDisk disk) {
    LocalFiles.createDirectories(disk.directory());
    KeyPair hostKey = state.hostKey(host.name());
    disk.mount(
        provideRootFileSystem(host, PlaygroundProgress.SILENT),
        host.options().copyOf().map(this::original),
        prepared,
        host.options(),
        new HostDisk.Identity(
            host.name(),
            hostKey.privateKey(),
            hostKey.publicKey(),
            state.loginKey().publicKey(),
            Optional.of(state.order(host.name(), "user-data")).filter(Files::exists)));
  }

  /** The disk of the host {@code PLAYGROUND/HOST}, from which other disks are copied. */
  private HostDisk original(String host) {
    String[] names = host.split("/", 2);
    PlaygroundState playground = new PlaygroundState(state.home(), names[0]);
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
    state.disk(host.name()).write("etc/playground/network", record.network(host), "rw-r--r--");
  }

  /** Gives a running host the address and the routes that it should have, unless it has them. */
  void applyNetwork(PlaygroundRecord record, PlaygroundRecord.Host host) {
    HostProcess process = state.process(host.name());
    String wanted = record.network(host);
    // A host that boots right now reads the file at one moment or the other: wait for that.
    boolean running =
        process.supervisor().isPresent()
            && Await.until(
                BOOT, () -> process.supervisor().isEmpty() || !process.appliedNetwork().isEmpty());
    if (!running || process.appliedNetwork().equals(wanted)) {
      return;
    }
    state.disk(host.name()).writeScript();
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

  /** Does not wait for a host whose network is cut. */
  private void awaitSsh(PlaygroundRecord.Host host, HostProcess process) {
    HostDisk disk = state.disk(host.name());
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
      String why =
          up
              ? "the host stopped while it was booting"
              : "SSH logins are still not possible after %d s: %s"
                  .formatted(BOOT.toSeconds(), port.silence().orElse("/run/nologin still exists"));
      throw disk.bootFailure("%s (%s): %s".formatted(host.name(), host.address(), why));
    }
  }

  /** While a host boots, this file keeps everyone but root out. */
  private static boolean letsUsersIn(HostProcess process) {
    return process
        .init()
        .filter(init -> !Files.exists(Path.of("/proc/" + init + "/root/run/nologin")))
        .isPresent();
  }
}
