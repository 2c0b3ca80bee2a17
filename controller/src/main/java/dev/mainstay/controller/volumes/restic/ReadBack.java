package dev.mainstay.controller.volumes.restic;

import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.volumes.bucket.S3Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Downloads objects of one repository to find damage. The name of an object is the SHA-256 of its
 * content, so this needs no key and no lock.
 *
 * @param directory of the repository in the bucket
 * @param record the file on this node that has the time at which each object was last read
 */
record ReadBack(S3Client bucket, String directory, Path record) {
  /** Each object is read again after at most about this time, if backups run that often. */
  private static final Duration CYCLE = Duration.ofDays(7);

  /**
   * Reads every object that this node has never read. Then it reads those that it has not read for
   * the longest time: the share of the cycle that has passed, and at least {@code leastBytes}.
   * Returns the names of the damaged ones.
   */
  List<String> findDamage(long leastBytes, Instant now) {
    Map<String, Long> sizes = bucket.list(directory);
    sizes.keySet().removeIf(name -> !name.matches("(data/..|index|snapshots)/[0-9a-f]{64}"));
    Map<String, Long> times = load();
    // A time in the future would keep an object from being read.
    times
        .entrySet()
        .removeIf(one -> !sizes.containsKey(one.getKey()) || one.getValue() > now.toEpochMilli());
    long elapsed = now.toEpochMilli() - times.values().stream().max(Long::compare).orElse(0L);
    double share = (double) elapsed / CYCLE.toMillis();
    long budget =
        Math.max(
            leastBytes, (long) (share * sizes.values().stream().mapToDouble(size -> size).sum()));
    List<String> damaged = new ArrayList<>();
    try {
      for (String name :
          sizes.keySet().stream()
              .sorted(Comparator.comparing(one -> times.getOrDefault(one, 0L)))
              .toList()) {
        if (times.containsKey(name)) {
          if (budget < 1) {
            break;
          }
          budget -= sizes.getOrDefault(name, 0L);
        }
        // The second download rules out an error on the way.
        if (Stream.of(name, name).anyMatch(this::isIntact)) {
          times.put(name, now.toEpochMilli());
        } else {
          times.remove(name);
          damaged.add(name);
        }
      }
    } finally {
      save(times);
    }
    return damaged;
  }

  /** Another cluster may have deleted it just now. restic's own check finds a missing object. */
  private boolean isIntact(String name) {
    return bucket.digest(directory + name).map(name::endsWith).orElse(true);
  }

  private Map<String, Long> load() {
    Map<String, Long> times = new HashMap<>();
    try {
      Json.read(Files.readAllBytes(record), JsonNode.class)
          .forEachEntry((name, time) -> times.put(name, time.asLong(0)));
    } catch (IOException | IllegalArgumentException lost) {
      // Everything is read again.
    }
    return times;
  }

  private void save(Map<String, Long> times) {
    try {
      Files.createDirectories(record.resolveSibling(""));
      Files.writeString(record, Json.write(times));
    } catch (IOException full) {
      System.err.println("cannot write " + record + ": " + full);
    }
  }
}
