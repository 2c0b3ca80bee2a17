package dev.mainstay.controller.volumes;

import dev.mainstay.controller.linux.Programs;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The running containers that mount a volume.
 *
 * @param script the command for the steps of {@link AgentSettings#SCRIPT}
 */
record Containers(List<Container> all, List<String> script) {
  /** A command that hangs would keep its volume from getting any backup. */
  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(10);

  private static final int ERROR_BYTES = 1 << 16;

  /** The marker follows only a complete output. A pipeline fails if any of its commands fails. */
  private static final String DUMP =
      """
      shell=sh options=
      if command -v bash > /dev/null; then shell=bash; fi
      if $shell -c 'set -o pipefail' 2> /dev/null; then options='-o pipefail'; else case $1 in *\\|*)
        echo 'The command has a pipeline, whose errors the shell of this container would hide.' >&2; exit 1 ;;
      esac; fi
      $shell -e $options -c "$1" && printf %s "$2"
      """;

  /** {@code id} is that of the container runtime. {@code writes} is false for read-only mounts. */
  record Container(String name, String id, boolean writes) {}

  static List<Container> using(LocalVolume volume, List<JsonNode> pods) {
    List<Container> found = new ArrayList<>();
    for (JsonNode pod : pods) {
      List<String> names = volume.namesIn(pod);
      Map<String, Boolean> writes = new LinkedHashMap<>();
      specsIn(pod)
          .forEach(container ->
              container
                  .path("volumeMounts")
                  .valueStream()
                  .filter(mount -> names.contains(mount.path("name").asString("")))
                  .forEach(mount ->
                      writes.merge(
                          container.path("name").asString(""),
                          !mount.path("readOnly").asBoolean(false),
                          Boolean::logicalOr)));
      List<String> mounting = List.copyOf(writes.keySet());
      Stream.concat(
              pod.at("/status/containerStatuses").valueStream(),
              pod.at("/status/initContainerStatuses").valueStream())
          .filter(status -> status.path("state").has("running"))
          .map(status ->
              new Container(
                  status.path("name").asString(""),
                  status.path("containerID").asString("").replaceFirst(".*://", ""),
                  writes.getOrDefault(status.path("name").asString(""), false)))
          .filter(container -> mounting.contains(container.name()))
          .sorted(Comparator.comparingInt(container -> mounting.indexOf(container.name())))
          .forEach(found::add);
    }
    return found;
  }

  static Stream<JsonNode> specsIn(JsonNode pod) {
    return Stream.concat(
        pod.at("/spec/containers").valueStream(), pod.at("/spec/initContainers").valueStream());
  }

  /**
   * Runs {@code command} in the container {@code name}, or in the first one if that is empty.
   *
   * @param errors gets the end of the command's error output. That may contain secrets, so it must
   *     reach neither a message nor the log, which support bundles include
   */
  Programs.Input dump(String name, String command, Path errors) {
    Container container =
        all.stream()
            .filter(one -> name.isEmpty() || one.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new IllegalStateException(
                    "the backup command cannot run, because no running container"
                        + (name.isEmpty() ? "" : " named " + name)
                        + " mounts the volume"));
    return out -> {
      String marker = UUID.randomUUID().toString();

      List<String> exec =
          List.of("exec", container.id(), "sh", "-c", DUMP, "mainstay", command, marker);
      Process process =
          new ProcessBuilder(Stream.concat(script.stream(), exec.stream()).toList()).start();
      CompletableFuture<byte[]> lastErrors =
          CompletableFuture.supplyAsync(
              () -> tail(process.getErrorStream()), Thread::startVirtualThread);
      try (InputStream in = process.getInputStream()) {
        process.getOutputStream().close();
        long size =
            copyWithout(marker.getBytes(StandardCharsets.US_ASCII), watched(in, process), out);
        int status = process.onExit().join().exitValue();
        Files.createDirectories(
            errors.getParent(),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.write(errors, lastErrors.completeOnTimeout(new byte[0], 5, TimeUnit.SECONDS).join());
        if (status != 0 || size <= 0) {
          throw new IllegalStateException(
              "the backup command "
                  + (status != 0
                      ? "failed"
                      : size < 0 ? "sent a truncated output" : "printed nothing")
                  + "; its errors are in "
                  + errors
                  + " on the node");
        }
      } finally {
        process.destroyForcibly();
      }
    };
  }

  /** The last {@link #ERROR_BYTES} of {@code stream}, so that a noisy command fills no disk. */
  private static byte[] tail(InputStream stream) {
    byte[] tail = new byte[0];
    try (stream) {
      for (byte[] part = stream.readNBytes(ERROR_BYTES);
          part.length > 0;
          part = stream.readNBytes(ERROR_BYTES)) {
        int kept = Math.min(tail.length, ERROR_BYTES - part.length);
        tail =
            ByteBuffer.allocate(kept + part.length)
                .put(tail, tail.length - kept, kept)
                .put(part)
                .array();
      }
      return tail;
    } catch (IOException killed) {
      return tail;
    }
  }

  /** Kills {@code process} if one read takes too long. */
  private static InputStream watched(InputStream output, Process process) {
    return new FilterInputStream(output) {
      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        var _ =
            read.orTimeout(LONGEST_SILENCE.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(_ -> process.toHandle().destroyForcibly());
        try {
          return super.read(buffer, offset, length);
        } finally {
          read.complete(true);
        }
      }
    };
  }

  /** Copies all but the final {@code marker}. Returns the size, or -1 if the marker is missing. */
  static long copyWithout(byte[] marker, InputStream in, OutputStream out) throws IOException {
    byte[] buffer = new byte[1 << 16];
    int held = 0;
    long size = 0;
    for (int count; (count = in.read(buffer, held, buffer.length - held)) >= 0; ) {
      int released = Math.max(0, held + count - marker.length);
      out.write(buffer, 0, released);
      size += released;
      held += count - released;
      System.arraycopy(buffer, released, buffer, 0, held);
    }
    return Arrays.equals(buffer, 0, held, marker, 0, marker.length) ? size : -1;
  }
}
