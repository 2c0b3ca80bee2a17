package dev.mainstay.features.volumes.disks;

import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What one node has on its disks.
 *
 * @param cluster the ID of its cluster; empty if it has not joined one
 */
public record NodeDisks(
    String node, String cluster, List<Space> spaces, List<VolumeDirectory> directories) {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** A database cannot write its next log segment into less. */
  private static final long FULL = 16 << 20;

  /** The file system of one parent directory. */
  public record Space(String parent, long freeBytes, boolean isShort, boolean isFull) {}

  /**
   * Throws a {@link Failure} if the node cannot be inspected.
   *
   * @param paths directories whose parents are searched, beside those that the node knows
   */
  public static NodeDisks query(
      RemoteScripts remote, NodeSpec machine, String node, Collection<String> paths)
      throws InterruptedException {
    List<String> parents =
        paths.stream().map(path -> path.replaceFirst("/[^/]*$", "")).distinct().sorted().toList();
    return parse(
        node,
        remote.read(
            machine,
            "listing the directories of volumes",
            "volumes/disks/scan",
            parents,
            DEADLINE));
  }

  /** Reads the output of the script {@code volumes/disks/scan}. */
  public static NodeDisks parse(String node, String output) {
    Map<String, List<String>> lines = KeyedLines.parse(output);
    Function<String, List<String>> all = key -> lines.getOrDefault(key, List.of());
    Map<String, Map<String, String>> records = new HashMap<>();
    for (String line : all.apply("recorded")) {
      String[] fields = line.split("\t", 2);
      String[] entry = fields[fields.length - 1].split(" ", 2);
      if (fields.length == 2 && entry.length == 2) {
        records.computeIfAbsent(fields[0], _ -> new HashMap<>()).put(entry[0], entry[1]);
      }
    }
    Set<String> empty = Set.copyOf(all.apply("empty"));
    return new NodeDisks(
        node,
        String.join("", all.apply("cluster")),
        all.apply("disk").stream().map(NodeDisks::space).toList(),
        all.apply("directory").stream()
            .map(line -> directory(node, line, empty, records))
            .filter(one -> !one.path().endsWith(".partial"))
            .toList());
  }

  private static Space space(String line) {
    String[] words = line.split(" ", 6);
    long free = Long.parseLong(words[0]) * Long.parseLong(words[1]);
    boolean isShort = words[4].equals("yes");
    boolean hasNoInode = words[2].equals("0") && !words[3].equals("0");
    return new Space(words[5], free, isShort, isShort && (free < FULL || hasNoInode));
  }

  private static VolumeDirectory directory(
      String node, String line, Set<String> empty, Map<String, Map<String, String>> records) {
    String[] words = line.split(" ", 3);
    String location = words[2];
    VolumeDirectory.Place place =
        Stream.of(VolumeDirectory.Place.KEPT, VolumeDirectory.Place.DELETED)
            .filter(one ->
                location.substring(0, location.lastIndexOf('/') + 1).endsWith("/" + one.prefix))
            .findFirst()
            .orElse(VolumeDirectory.Place.IN_PLACE);
    int name = location.lastIndexOf('/') + 1;
    String path = location.substring(0, name - place.prefix.length()) + location.substring(name);
    return new VolumeDirectory(
        node,
        path,
        place,
        Instant.ofEpochSecond(Long.parseLong(words[0])),
        Instant.ofEpochSecond(Long.parseLong(words[1])),
        empty.contains(location),
        records.getOrDefault(path, Map.of()));
  }

  /** The directory that a volume with {@code path} mounts. */
  public Optional<VolumeDirectory> inPlace(String path) {
    return directories.stream()
        .filter(one -> one.path().equals(path) && one.place() == VolumeDirectory.Place.IN_PLACE)
        .findFirst();
  }

  /** The same directory, also if it was set aside. */
  public Optional<VolumeDirectory> anywhere(String path) {
    return inPlace(path)
        .or(() -> directories.stream().filter(one -> one.path().equals(path)).findFirst());
  }
}
