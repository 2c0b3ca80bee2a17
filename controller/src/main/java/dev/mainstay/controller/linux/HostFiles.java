package dev.mainstay.controller.linux;

import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Writes the controller's files. A reader never sees a part of one. */
public final class HostFiles {
  private static final Path REPORT = Path.of("/run/mainstay-node-failover.json");
  private static final Path METRICS = Path.of("/var/lib/mainstay/metrics");

  /** node_exporter reads these by default. */
  private static final List<Path> COLLECTORS =
      List.of(
          Path.of("/var/lib/prometheus/node-exporter"),
          Path.of("/var/lib/node_exporter/textfile_collector"));

  private HostFiles() {}

  public static void publish(Report report) {
    replace(REPORT, Json.write(report), false);
  }

  public static void publishMetrics(String text) {
    try {
      Files.createDirectories(METRICS);
    } catch (IOException failed) {
      throw new IllegalStateException("cannot create " + METRICS + ": " + failed, failed);
    }
    Stream.concat(Stream.of(METRICS), COLLECTORS.stream())
        .filter(Files::isDirectory)
        .forEach(directory -> replace(directory.resolve("mainstay-failover.prom"), text, false));
  }

  /**
   * The directory may belong to a user who could create a link at any time, so only a new file is
   * written to.
   */
  static void replace(Path file, String text, boolean isDurable) {
    Path part = file.resolveSibling("." + file.getFileName() + ".new");
    try {
      Files.deleteIfExists(part);
      Files.writeString(
          part,
          text,
          StandardOpenOption.CREATE_NEW,
          isDurable ? StandardOpenOption.SYNC : StandardOpenOption.WRITE);
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failed) {
      throw new IllegalStateException("cannot write " + file + ": " + failed, failed);
    }
  }
}
