package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Mutable: captures what crosses a playground's bridge, as another customer of a provider could.
 */
final class Eavesdropper implements AutoCloseable {

  private final Path file;
  private final Process process;

  /** Leaves out only the transfers of artifacts, which would overflow the capture. */
  Eavesdropper(Cluster cluster) throws IOException {
    file = Files.createTempFile("mainstay-e2e", ".pcap");
    process =
        new ProcessBuilder(
                "tcpdump",
                "-i",
                cluster.bridge(),
                "-B",
                "65536",
                "-U",
                "-w",
                "-",
                "not tcp port 22 and not tcp port 7446")
            .redirectOutput(file.toFile())
            .start();
    assertThat(process.errorReader(StandardCharsets.UTF_8).readLine()).contains("listening");
  }

  /** Whether any packet so far contained {@code text}. */
  boolean hasSeen(String text) {
    assertThat(process.isAlive()).isTrue();
    return !Program.local(
            "bash", "-c", "grep -acF -m 1 \"$1\" \"$2\" || [ $? = 1 ]", "-", text, file.toString())
        .strip()
        .equals("0");
  }

  /** The number of large packets so far on the UDP port {@code port}. */
  int largePackets(int port) {
    return Integer.parseInt(
        Program.local(
                "bash",
                "-c",
                "tcpdump -qnr - \"udp port $1 and greater 1400\" < \"$2\" 2> /dev/null | wc -l",
                "-",
                String.valueOf(port),
                file.toString())
            .strip());
  }

  @Override
  public void close() throws IOException {
    process.destroy();
    process.onExit().join();
    Files.delete(file);
  }
}
