package dev.mainstay.controller.volumes;

import dev.mainstay.controller.volumes.copy.CopyFailure;
import dev.mainstay.controller.volumes.copy.Obstacle;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Freezes the containers that can write to some volumes. The script ends the pause at its limit,
 * even if this program hangs or is killed.
 *
 * @param ids those of the container runtime
 * @param script the command for the steps of {@link AgentSettings#SCRIPT}
 */
record PodPause(List<String> ids, Duration limit, List<String> script) {
  private static final List<String> PROBES =
      List.of("livenessProbe", "readinessProbe", "startupProbe");

  /** The exit status of the script at the limit. */
  private static final int TIMED_OUT = 124;

  /** For {@code volumes}, among the {@code pods} of this node. */
  static PodPause of(
      List<LocalVolume> volumes, List<JsonNode> pods, Duration longest, List<String> script) {
    List<String> ids = new ArrayList<>();
    List<Duration> limits = new ArrayList<>(List.of(longest));
    for (JsonNode pod : pods) {
      List<String> writers =
          volumes.stream()
              .flatMap(volume -> Containers.using(volume, List.of(pod)).stream())
              .filter(Containers.Container::writes)
              .map(Containers.Container::id)
              .distinct()
              .toList();
      ids.addAll(writers);
      // The probe of a sidecar may depend on a paused container.
      Containers.specsIn(pod)
          .flatMap(container -> PROBES.stream().filter(container::has).map(container::path))
          .filter(_ -> !writers.isEmpty())
          .forEach(probe -> limits.add(tolerance(probe)));
    }
    return new PodPause(ids, Collections.min(limits), script);
  }

  /**
   * A probe fails if all its attempts time out, of which the first starts with the pause. Half of
   * that time is left for the application to catch up.
   */
  private static Duration tolerance(JsonNode probe) {
    return Duration.ofSeconds(
            (probe.path("failureThreshold").asLong(3) - 1) * probe.path("periodSeconds").asLong(10)
                + probe.path("timeoutSeconds").asLong(1))
        .dividedBy(2);
  }

  /**
   * See {@link LocalCopies.Pause}. Throws {@link CopyFailure} unless the pause has outlasted the
   * work.
   */
  void during(Consumer<Runnable> work) {
    if (ids.isEmpty()) {
      work.accept(() -> {});
      return;
    }
    List<String> command =
        Stream.of(script, List.of("pause", String.valueOf(limit.toMillis())), ids)
            .flatMap(List::stream)
            .toList();
    Process process = start(command);
    try (BufferedReader output = process.inputReader();
        OutputStream input = process.getOutputStream()) {
      if (!"paused".equals(output.readLine())) {
        throw new CopyFailure(
            Obstacle.PAUSE, "its containers could not be paused within " + limitText());
      }
      long start = System.nanoTime();
      work.accept(() -> {
        if (!process.isAlive()) {
          throw tooShort();
        }
      });
      System.err.println(
          "the last pass of a local copy took " + (System.nanoTime() - start) / 1_000_000 + " ms");
      input.write('\n');
    } catch (IOException ended) {
      throw tooShort();
    } catch (CopyFailure failed) {
      // The containers write again after the limit.
      throw hasSucceeded(process) || process.exitValue() != TIMED_OUT ? failed : tooShort();
    } finally {
      var _ = hasSucceeded(process);
    }
    if (!hasSucceeded(process)) {
      throw tooShort();
    }
  }

  private static Process start(List<String> command) {
    try {
      return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException failed) {
      throw new CopyFailure(Obstacle.PAUSE, "cannot pause its containers: " + failed.getMessage());
    }
  }

  /** Waits until the script has resumed the containers. */
  private static boolean hasSucceeded(Process process) {
    return process.onExit().join().exitValue() == 0;
  }

  private CopyFailure tooShort() {
    return new CopyFailure(
        Obstacle.PAUSE, "the local copy needs a longer pause than " + limitText());
  }

  private String limitText() {
    return BigDecimal.valueOf(limit.toMillis(), 3).stripTrailingZeros().toPlainString() + " s";
  }
}
