package dev.mainstay.features.volumes.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Mutable: the volumes on one node. It does what the scripts do, which DirectoriesIT runs. */
final class SimulatedDisk {
  static final String PARENT = "/data";

  /** Mutable: a directory. A container keeps it even if it is renamed. */
  static final class Directory {
    final long created;
    long changed;
    List<Integer> writes = new ArrayList<>();

    Directory(long created) {
      this.created = created;
      this.changed = created;
    }
  }

  /** By their paths, which may be in .kept or .deleted. */
  final Map<String, Directory> directories = new TreeMap<>();

  final Map<String, List<String>> records = new TreeMap<>();
  final Set<String> placeholders = new HashSet<>();
  String space = "1000000 4096 1000 1000 no";
  private final LongSupplier now;

  SimulatedDisk(LongSupplier now) {
    this.now = now;
  }

  static String in(String place, String path) {
    return path.replace(PARENT + "/", PARENT + "/" + place + "/");
  }

  Directory create(String path) {
    return directories.computeIfAbsent(path, _ -> new Directory(now.getAsLong()));
  }

  void record(String path, String lines) {
    records.computeIfAbsent(path, _ -> new ArrayList<>()).addAll(lines.lines().toList());
  }

  String scan() {
    StringBuilder out = new StringBuilder("cluster ours\ndisk " + space + " " + PARENT + "\n");
    directories.forEach((path, one) ->
        out.append(
            "directory %d %d %s\n%s"
                .formatted(
                    one.created,
                    one.changed,
                    path,
                    one.writes.isEmpty() ? "empty " + path + "\n" : "")));
    records.forEach((path, lines) ->
        lines.forEach(line -> out.append("recorded " + path + "\t" + line + "\n")));
    return out.toString();
  }

  String inspect(List<String> paths) {
    return "machine x86_64\nspace 1000000 1000000 4096\n"
        + paths.stream()
            .map(directories::get)
            .map(one ->
                one == null
                    ? "directory 0 \n"
                    : "directory %d 1-%d\n".formatted(one.writes.size(), one.created))
            .collect(Collectors.joining());
  }

  /** False if it is missing. */
  boolean activate(String path) {
    move(in(".kept", path), path);
    move(in(".deleted", path), path);
    if (directories.containsKey(path)) {
      record(path, "since " + now.getAsLong());
    }
    return directories.containsKey(path);
  }

  void retire(String path, String lines) {
    if (directories.containsKey(path)) {
      record(path, lines);
      move(path, in(".kept", path));
      placeholders.add(path);
    }
  }

  void tearDown(String path) {
    if (directories.containsKey(path)) {
      move(path, in(".deleted", path));
      placeholders.add(path);
    }
  }

  void delete(String path) {
    List.of(path, in(".kept", path), in(".deleted", path)).forEach(directories::remove);
    records.remove(path);
    placeholders.add(path);
  }

  private void move(String from, String to) {
    Directory directory = directories.remove(from);
    if (directory != null) {
      assertThat(directories.getOrDefault(to, new Directory(0)).writes)
          .as("what a rename replaces")
          .isEmpty();
      directory.changed = now.getAsLong();
      directories.put(to, directory);
    }
  }
}
