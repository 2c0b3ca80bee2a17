package dev.mainstay.features.volumes;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The disk on which a node keeps volumes.
 *
 * @param machine as {@code uname -m} prints it
 * @param rsync the digest of the installed archive; may be empty
 * @param room the bytes that can be added before the disk is full, or the kubelet evicts pods
 * @param directories in the order of the query
 */
public record Disk(String machine, String rsync, long room, List<Directory> directories) {
  /** The kubelet's default threshold for the file system of images. */
  private static final double RESERVE = 0.15;

  /** How long it may take to add up the files of a node. */
  public static final Duration WHOLE = Duration.ofMinutes(30);

  /** {@code identity} is empty if the directory is missing. */
  public record Directory(long bytes, String identity) {}

  /** Throws a {@link Failure} if the node cannot be inspected. */
  public static Disk query(
      RemoteScripts remote,
      NodeSpec node,
      String parent,
      List<String> directories,
      Duration deadline)
      throws InterruptedException {
    HostReport report =
        HostReport.parse(
            remote.read(
                node,
                "measuring volumes",
                "volumes/inspect",
                Stream.concat(Stream.of(parent), directories.stream()).toList(),
                deadline));

    long[] space =
        Stream.of(report.one("space").split(" ", -1)).mapToLong(Long::parseLong).toArray();
    return new Disk(
        report.one("machine"),
        report.one("rsync"),
        Math.max(0, space[0] - (report.has("shared") ? (long) (space[1] * RESERVE) : 0)) * space[2],
        report.all("directory").stream()
            .map(line -> (line + " ").split(" ", 2))
            .map(words -> new Directory(Long.parseLong(words[0]), words[1].strip()))
            .toList());
  }

  /** The same if only the directories matter. */
  public static Disk query(RemoteScripts remote, NodeSpec node, List<String> directories)
      throws InterruptedException {
    return query(remote, node, "/", directories, WHOLE);
  }

  /** The bytes in the directory of each of {@code items} whose node responds in time. */
  public static <T> Map<T, Long> measure(
      VolumeContext context,
      List<T> items,
      Function<T, String> node,
      Function<T, String> path,
      Duration deadline)
      throws InterruptedException {
    Map<T, Long> sizes = new HashMap<>();
    FanOut.map(
            items.stream().collect(Collectors.groupingBy(node)).values(),
            ofNode -> {
              try {
                Iterator<Directory> measured =
                    query(
                            context.remote(),
                            context.require(node.apply(ofNode.getFirst())),
                            "/",
                            ofNode.stream().map(path).toList(),
                            deadline)
                        .directories()
                        .iterator();
                return ofNode.stream()
                    .collect(Collectors.toMap(item -> item, _ -> measured.next().bytes()));
              } catch (Failure unknown) {
                return Map.<T, Long>of();
              }
            })
        .forEach(sizes::putAll);
    return sizes;
  }

  public long bytes() {
    return directories.stream().mapToLong(Directory::bytes).sum();
  }

  public List<String> identities() {
    return directories.stream().map(Directory::identity).toList();
  }
}
