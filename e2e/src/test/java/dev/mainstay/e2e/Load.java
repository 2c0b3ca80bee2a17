package dev.mainstay.e2e;

import static org.awaitility.Awaitility.await;

import dev.mainstay.playground.Captured;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A steady load on the API through a node's local proxy: ten requests per second, each on a new TLS
 * connection with a client certificate and without retries.
 */
final class Load {
  /** What became of the requests. */
  record Tally(long sent, long failed, List<String> failures) {}

  private static final Path PROGRAM = build();

  private final Cluster cluster;
  private final String host;

  private Load(Cluster cluster, String host) {
    this.cluster = cluster;
    this.host = host;
  }

  /** Begins, and returns once the first requests were answered. */
  static Load start(Cluster cluster, String host) {
    return startAt(cluster, host, "m1");
  }

  /** The same, with the administrator's certificate of {@code master}. */
  static Load startAt(Cluster cluster, String host, String master) {
    return start(cluster, host, cluster.on(master, "cat /etc/kubernetes/admin.conf"));
  }

  /** The same with the credentials of a pod: a service account token, and the CA as it is now. */
  static Load withToken(Cluster cluster, String host) {
    String token = cluster.kubectl("create token default --duration 1h").strip() + "\n";
    return start(
        cluster,
        host,
        cluster.on("m1", "grep -v client- /etc/kubernetes/admin.conf") + "    token: " + token);
  }

  private static Load start(Cluster cluster, String host, String kubeconfig) {
    cluster.on(
        host,
        "rm -rf /run/load; mkdir -m 700 /run/load; cat > /run/load/kubeconfig <<'EOF'\n"
            + kubeconfig
            + "EOF");
    cluster.copy(PROGRAM, host, "/run/load/run");
    cluster.on(host, "systemd-run -q --collect --unit load /run/load/run");
    Load load = new Load(cluster, host);
    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> load.cluster.tryOn(host, "grep -qx ok /run/load/tally").exit() == 0);
    return load;
  }

  private static Path build() {
    Path program = Path.of("target/load").toAbsolutePath();
    Program.local(
        "env",
        "CGO_ENABLED=0",
        "go",
        "build",
        "-C",
        "load",
        "-buildvcs=false",
        "-o",
        program.toString());
    return program;
  }

  Tally stop() {
    cluster.on(host, "touch /run/load/stop");
    await("every request is answered or closed by the local proxy")
        .atMost(Duration.ofSeconds(30))
        .until(() -> cluster.tryOn(host, "test -e /run/load/done").exit() == 0);
    Captured tally = cluster.tryOn(host, "cat /run/load/tally; rm -rf /run/load");
    List<String> lines = tally.stdout().lines().toList();
    List<String> failures = lines.stream().filter(line -> line.startsWith("failed")).toList();
    failures.stream().limit(10).forEach(line -> System.out.println("e2e: " + line));
    return new Tally(lines.size(), failures.size(), failures);
  }
}
