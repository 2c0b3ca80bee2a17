package dev.mainstay.server.clusters;

import dev.mainstay.bundle.Digests;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.NodeName;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.storage.Database;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the command line keeps beside a cluster file, such as the pinned host keys. Only autopilot's
 * logbook is encrypted, because it contains the configuration.
 */
public record StateFiles(Database database, Clusters clusters) {

  /** The files. Their names are a stored format. */
  enum Name {
    KNOWN_HOSTS,
    LOGINS,
    ADDRESSES,
    ARTIFACT_LOCK,
    AUTOPILOT,
    SERVERS;

    Path beside(Path clusterFile, String cluster) {
      ClusterHome home = ClusterHome.beside(clusterFile, new ClusterName(cluster));
      return switch (this) {
        case KNOWN_HOSTS -> home.knownHosts();
        case AUTOPILOT -> home.autopilot();
        case SERVERS -> home.servers();
        case LOGINS -> home.logins();
        case ADDRESSES -> home.addresses();
        case ARTIFACT_LOCK -> clusterFile.resolveSibling(clusterFile.getFileName() + ".lock");
      };
    }
  }

  /** {@code fingerprint} is what {@code ssh-keygen -l} prints. */
  public record HostKey(String node, String fingerprint) {}

  /** Empty if the file was never written. */
  String read(String cluster, Name name) {
    return database
        .text("SELECT content FROM state_files WHERE cluster = ? AND name = ?", cluster, name)
        .map(content ->
            name == Name.AUTOPILOT ? clusters.vault().unseal(purpose(cluster), content) : content)
        .orElse("");
  }

  void change(String cluster, Name name, UnaryOperator<String> change) {
    clusters.locked(
        cluster,
        _ ->
            database.update(
                "INSERT INTO state_files VALUES (?, ?, ?) ON CONFLICT (cluster, name) DO UPDATE SET"
                    + " content = excluded.content",
                cluster,
                name,
                stored(cluster, name, change.apply(read(cluster, name)))));
  }

  private String stored(String cluster, Name name, String content) {
    return name == Name.AUTOPILOT ? clusters.vault().seal(purpose(cluster), content) : content;
  }

  private static String purpose(String cluster) {
    return "autopilot " + cluster;
  }

  /** Applies the difference between two lists of host keys, and keeps what others have changed. */
  void changeHostKeys(String cluster, String before, String after) {
    Set<String> old = before.lines().collect(Collectors.toSet());
    Set<String> now = after.lines().collect(Collectors.toSet());
    change(
        cluster,
        Name.KNOWN_HOSTS,
        stored ->
            joined(
                Stream.concat(
                        stored.lines().filter(line -> now.contains(line) || !old.contains(line)),
                        after.lines().filter(line -> !old.contains(line)))
                    .distinct()));
  }

  /** Pins the keys in {@code lines} for the nodes that have none. */
  void addHostKeys(String cluster, String lines) {
    change(
        cluster,
        Name.KNOWN_HOSTS,
        stored -> {
          Set<String> pinned = stored.lines().map(StateFiles::node).collect(Collectors.toSet());
          return joined(
              Stream.concat(
                  stored.lines(), lines.lines().filter(line -> !pinned.contains(node(line)))));
        });
  }

  void forgetHostKey(String cluster, String node) {
    if (hostKeys(cluster).stream().noneMatch(key -> key.node().equals(node))) {
      throw Rejected.notFound("the host key of " + node);
    }
    change(
        cluster,
        Name.KNOWN_HOSTS,
        stored -> joined(stored.lines().filter(line -> !node(line).equals(node))));
  }

  public List<HostKey> hostKeys(String cluster) {
    return read(cluster, Name.KNOWN_HOSTS)
        .lines()
        .map(line -> line.split(" +", -1))
        .filter(words -> words.length >= 3 && NodeName.isValid(words[0]))
        .map(words -> new HostKey(words[0], words[1] + " " + fingerprint(words[2])))
        .toList();
  }

  static String fingerprint(String base64) {
    try {
      byte[] digest = Digests.sha256().digest(Base64.getDecoder().decode(base64));
      return "SHA256:" + Base64.getEncoder().withoutPadding().encodeToString(digest);
    } catch (IllegalArgumentException invalid) {
      return "(invalid key)";
    }
  }

  static String node(String line) {
    return line.split(" ", 2)[0];
  }

  private static String joined(Stream<String> lines) {
    return lines.map(line -> line + "\n").collect(Collectors.joining());
  }
}
