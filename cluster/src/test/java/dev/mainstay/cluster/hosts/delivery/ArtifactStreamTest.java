package dev.mainstay.cluster.hosts.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.Role;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArtifactStreamTest {
  private static final int SIZE = Fixture.ARTIFACT_SIZE;

  @TempDir private Path folder;

  private Bundle bundle;
  private final AtomicLong clock = new AtomicLong();
  private final List<String> said = new ArrayList<>();

  @BeforeEach
  void fillBundle() throws IOException {
    bundle = Fixture.filledBundle(folder);
  }

  /**
   * One artifact.
   *
   * @param form how it came
   * @param bytes a character each
   */
  private record Sent(String form, String bytes) {}

  /** Sends all artifacts over a line that takes {@code speed} bytes a second. */
  private List<Sent> send(long speed, Line line) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    OutputStream slow =
        new OutputStream() {
          @Override
          public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
          }

          @Override
          public void write(byte[] buffer, int from, int length) {
            clock.addAndGet(length * 1_000_000_000L / speed);
            bytes.write(buffer, from, length);
          }
        };
    new ArtifactStream(bundle, bundle.artifactsFor(Role.MASTER), Set.of(), line, false, said::add)
        .writeTo(slow);
    ByteArrayInputStream in = new ByteArrayInputStream(bytes.toByteArray());
    String header = line(in);
    while (!header.isEmpty()) {
      header = line(in);
    }
    List<Sent> sent = new ArrayList<>();
    for (String form = line(in); !form.isEmpty(); form = line(in)) {
      String[] words = form.split(" ", 2);
      sent.add(
          new Sent(
              words[0],
              new String(in.readNBytes(Integer.parseInt(words[1])), StandardCharsets.ISO_8859_1)));
    }
    return sent;
  }

  private static String line(ByteArrayInputStream in) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n' && next >= 0; next = in.read()) {
      line.write(next);
    }
    return line.toString(StandardCharsets.US_ASCII);
  }

  @Test
  void compressesOverASlowLineAlone() throws IOException {
    assertThat(send(100_000_000, new Line(clock::get)))
        .hasSize(5)
        .allMatch(sent -> sent.form().equals("plain") && sent.bytes().length() == SIZE);

    Line line = new Line(clock::get);
    List<Sent> slow = send(1_000_000, line);
    assertThat(slow.getFirst().form()).isEqualTo("plain");
    assertThat(slow.getLast().form()).isEqualTo("gzip");
    assertThat(
            new GZIPInputStream(
                    new ByteArrayInputStream(
                        slow.getLast().bytes().getBytes(StandardCharsets.ISO_8859_1)))
                .readAllBytes())
        .hasSize(SIZE);
    assertThat(send(1_000_000, line)).as("the next host").allMatch(s -> s.form().equals("gzip"));
  }

  @Test
  void saysHowLongItTakes() throws IOException {
    send(50_000, new Line(clock::get));
    assertThat(said).first().asString().matches("0 of 7 MB, about \\d+ min left");
  }
}
