package dev.mainstay.e2e;

import java.nio.file.Path;
import java.util.function.Supplier;

/** A PostgreSQL server in the namespace {@code default}. It accepts logins without a password. */
final class Postgres {
  private static final Path SOURCES =
      Path.of("src/test/resources/dev/mainstay/e2e/postgres").toAbsolutePath();
  static final Path IMAGE_SCRIPTS = Path.of("../examples/shop/playground").toAbsolutePath();
  static final CachedImage IMAGE =
      new CachedImage("example.test/postgresql:15", IMAGE_SCRIPTS.resolve("postgres-image.sh"));
  static final String POD = "postgres-0";
  static final String CLAIM = "data-" + POD;

  private final Cluster cluster;
  private final String service;
  private final Supplier<String> pod;

  /** The server that {@link #addon} runs. */
  Postgres(Cluster cluster) {
    this(cluster, "postgres", () -> POD);
  }

  /** The server behind {@code service}, whose writable instance currently runs in {@code pod}. */
  Postgres(Cluster cluster, String service, Supplier<String> pod) {
    this.cluster = cluster;
    this.service = service;
    this.pod = pod;
  }

  /** The entry under {@code addons} for a StatefulSet. List it after {@code local-storage}. */
  static String addon() {
    return "postgres: {manifests: %s, images: [%s]}"
        .formatted(SOURCES.resolve("postgres.yaml"), IMAGE.archive());
  }

  /** The name of the pod's Node, or an empty string while the pod is not scheduled. */
  String node() {
    return cluster.kubectl("get pod " + pod.get() + " -o jsonpath='{.spec.nodeName}'");
  }

  /** Runs statements that must succeed. Returns one line per row, with "|" between columns. */
  String sql(String statements) {
    return exec("psql -XqAt -v ON_ERROR_STOP=1 <<'END_OF_SQL'\n" + statements + "\nEND_OF_SQL")
        .strip();
  }

  /** Fails if pg_amcheck finds a corrupt table or index in any database. */
  void amcheck() {
    exec("pg_amcheck --all --install-missing --heapallindexed");
  }

  /** Starts a writer that connects through m1, and returns after its first acknowledged write. */
  PostgresWriter startWriter() {
    String address = cluster.kubectl("get service " + service + " -o jsonpath='{.spec.clusterIP}'");
    return PostgresWriter.start(cluster, "m1", address);
  }

  private String exec(String command) {
    return cluster.kubectl("exec -i " + pod.get() + " -c postgres -- " + command);
  }
}
