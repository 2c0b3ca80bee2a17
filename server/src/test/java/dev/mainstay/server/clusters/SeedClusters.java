package dev.mainstay.server.clusters;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.server.storage.DataDirectory;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Vault;
import dev.mainstay.ssh.KnownHosts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;

/**
 * Fills a data directory for bench/server. All clusters have the same file, so that ten played
 * hosts can stand for all of them. Every tenth cluster uses a port that accepts connections and
 * never responds. That port stays open until standard input is closed.
 */
public final class SeedClusters {
  private SeedClusters() {}

  /**
   * Arguments: the data directory, the cluster file of the played hosts, the number of clusters.
   */
  public static void main(String[] arguments) throws IOException {
    DataDirectory directory = DataDirectory.create(Path.of(arguments[0]));
    Path file = Path.of(arguments[1]);
    ClusterSpec spec = ClusterFile.read(file, file).spec().orElseThrow();
    String hostKey =
        new KnownHosts(ClusterHome.beside(file, spec.name()).knownHosts())
            .pinned(spec.nodes().getFirst().name())
            .orElseThrow();
    String text = Files.readString(file).replace("}}", "}, hostKey: '" + hostKey + "'}");
    String key = Files.readString(spec.nodes().getFirst().ssh().key().orElseThrow());
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String unreachable =
          text.replaceFirst("port: \\d+", "port: " + silent.getLocalPort())
              .replaceAll("127\\.77\\.[\\d.]+", "127.0.0.1");
      try (Database database = Database.sqlite(directory.sqliteFile())) {
        Vault vault = Vault.open(directory.keyFile(), database);
        Clusters clusters = new Clusters(database, vault, Clock.systemUTC());
        for (int i = 1; i <= Integer.parseInt(arguments[2]); i++) {
          String name = (i % 10 == 0 ? "silent-" : "played-") + i;
          clusters.create(
              name, FileSet.EMPTY.withClusterFile(i % 10 == 0 ? unreachable : text), "bench", "");
          new Secrets(database, vault, Clock.systemUTC()).set(name, Secrets.SSH_KEY, key, "bench");
        }
      }
      System.out.println("ready");
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }
}
