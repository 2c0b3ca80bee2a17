package dev.mainstay.e2e;

import dev.mainstay.endpoint.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A bucket for the backups of a playground, on an S3 server that listens on its bridge. */
final class BackupBucket implements AutoCloseable {
  final Path identity;
  final Path secretKey;
  private final S3Server server;

  /** The access key for volumes must not reach the etcd backups. */
  private final S3Server etcdServer;

  BackupBucket(Cluster cluster, Path directory) throws IOException, InterruptedException {
    Files.createDirectories(directory.resolve("s3/backups"));
    identity = Files.writeString(directory.resolve("etcd.key"), EtcdE2E.IDENTITY + "\n");
    secretKey = Files.writeString(directory.resolve("secret-key"), S3Server.SECRET_KEY + "\n");
    String address =
        Program.local(
                "ip", "-o", "route", "get", cluster.playground.hosts().getFirst().address().value())
            .replaceFirst("(?s).* src (\\S+) .*", "$1");
    server = new S3Server(address, directory.resolve("s3"));
    etcdServer = new S3Server(address, directory.resolve("s3"), "unused");
  }

  /** The lines for the cluster file. */
  String settings() {
    return """
    etcd:
      backup:
        keep: 2
        recipient: %s
        s3: {url: "%s/backups/k8s", accessKey: %s, secretKey: {file: %s}}
    """
        .formatted(EtcdE2E.RECIPIENT, etcdServer.url(), S3Server.ACCESS_KEY, secretKey);
  }

  /** The value of the key {@code volumes}. */
  String volumes(String every) {
    return "{backup: {every: %s, keep: 2, password: \"it's a $ecret\", s3: {url: \"%s/backups/volumes\", accessKey: %s, secretKey: {file: %s}}}}"
        .formatted(every, server.url(), S3Server.OTHER_ACCESS_KEY, secretKey);
  }

  void stop() {
    server.close();
    etcdServer.close();
  }

  @Override
  public void close() {
    stop();
  }
}
