package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A host with its own kernel that is attached to a playground; see virtual-machine.sh. */
final class VirtualMachine implements AutoCloseable {
  /** The first time a kernel may have to be built. */
  private static final Duration START = Duration.ofMinutes(30);

  final String address;
  private final Path key;
  private final Path folder;
  private final Process process;

  /** Starts one of {@code kind} with its disk in {@code folder}, and waits for its sshd. */
  VirtualMachine(Cluster cluster, String kind, Path folder) throws IOException {
    this.address =
        cluster.playground.hosts().getFirst().address().value().replaceFirst("[0-9]+$", "99");
    this.key = cluster.playground.keyFile();
    this.folder = folder;
    Path log = folder.resolve("log");
    this.process =
        new ProcessBuilder(
                "src/test/resources/virtual-machine.sh",
                folder.toString(),
                key + ".pub",
                address,
                cluster.bridge(),
                kind)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      await()
          .atMost(START)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> !process.isAlive() || answers());
    } catch (RuntimeException silent) {
      close();
      throw silent;
    }
    assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
  }

  private boolean answers() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, 22), 1_000);
      return socket.getInputStream().read() == 'S';
    } catch (IOException notYet) {
      return false;
    }
  }

  /** Reboots an emulated machine, and waits for its sshd. */
  void reboot() {
    run("touch /run/before-reboot; systemd-run -q --on-active 1 systemctl reboot");
    await()
        .atMost(START)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> run("test ! -e /run/before-reboot"));
  }

  /** What a script prints there; it must succeed. */
  String run(String script) {
    return Program.local(
        "ssh",
        "-o",
        "LogLevel=ERROR",
        "-i",
        key.toString(),
        "-o",
        "StrictHostKeyChecking=accept-new",
        "-o",
        "UserKnownHostsFile=" + folder.resolve("known"),
        "root@" + address,
        script);
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
