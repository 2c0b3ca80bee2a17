package dev.mainstay.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Stream;

/** Mutable: samples the resident memory of a process together with its descendants. */
final class PeakMemory implements AutoCloseable {
  private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
  private final LongAccumulator peak = new LongAccumulator(Math::max, 0);

  PeakMemory(Process process) {
    var _ =
        sampler.scheduleAtFixedRate(
            () ->
                peak.accumulate(
                    Stream.concat(Stream.of(process.toHandle()), process.descendants())
                        .mapToLong(PeakMemory::kilobytes)
                        .sum()),
            0,
            250,
            TimeUnit.MILLISECONDS);
  }

  private static long kilobytes(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .sum();
    } catch (IOException _) {
      // The process has exited.
      return 0;
    }
  }

  long megabytes() {
    return peak.get() / 1000;
  }

  @Override
  public void close() {
    sampler.close();
  }
}
