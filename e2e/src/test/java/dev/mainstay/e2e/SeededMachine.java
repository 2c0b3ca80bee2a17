package dev.mainstay.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A virtual machine that gets everything from its seed; see nocloud in virtual-machine.sh. */
final class SeededMachine implements AutoCloseable {
  private final Path folder;
  private final Process process;

  /** Builds its disk in {@code folder}, and leaves it off. */
  SeededMachine(Cluster cluster, Path folder) throws IOException {
    this.folder = folder;
    Path log = folder.resolve("log");
    process =
        new ProcessBuilder(
                "src/test/resources/virtual-machine.sh",
                folder.toString(),
                "",
                "seeded",
                cluster.bridge(),
                "nocloud")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      await()
          .atMost(Duration.ofMinutes(30))
          .until(() -> !process.isAlive() || Files.exists(folder.resolve("built")));
    } catch (RuntimeException slow) {
      close();
      throw slow;
    }
    assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
  }

  void boot(byte[] seed, String mac) throws IOException {
    Files.write(folder.resolve("seed.iso"), seed);
    Files.writeString(folder.resolve("mac"), mac);
  }

  /** Returns when QEMU reports that the drive is empty. */
  void eject() throws IOException {
    try (SocketChannel monitor =
        SocketChannel.open(UnixDomainSocketAddress.of(folder.resolve("monitor")))) {
      monitor.write(UTF_8.encode("eject -f seed\ninfo block seed\n"));
      assertThat(
              new BufferedReader(Channels.newReader(monitor, UTF_8))
                  .lines()
                  .filter(line -> line.startsWith("seed"))
                  .findFirst())
          .hasValueSatisfying(drive -> assertThat(drive).contains("not inserted"));
    }
  }

  String console() throws IOException {
    return Files.readString(folder.resolve("console"), StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
