package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.HostFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Backups that include the keys of their cluster. */
public final class ClusterBackups {
  private ClusterBackups() {}

  /** One of the cluster {@code demo} in {@code folder}, with {@code services} as their network. */
  public static ClusterBackup in(Path folder, String services, String... moreLines)
      throws IOException {
    Path file = write(folder, services, moreLines);
    return ClusterBackup.open(
        file,
        Optional.of(Files.writeString(folder.resolve("identity"), AgeEncryptionTest.IDENTITY)));
  }

  static Path write(Path folder, String services, String... moreLines) throws IOException {
    byte[] snapshot = BackupFileTest.snapshot(1000);
    Path file = folder.resolve("demo.db.age");
    seal(file, snapshot);
    Files.writeString(BackupFile.recordOf(file), BackupFileTest.record(snapshot).text());
    seal(
        BackupFile.keysOf(file),
        ("cluster "
                + Fixture.ID
                + "\n"
                + new HostFile("/etc/kubernetes/pki/ca.crt", "644", "the CA\n").line()
                + new HostFile("/etc/kubernetes/pki/ca.key", "600", "the key\n").line()
                + new HostFile(
                        "/etc/kubernetes/manifests/kube-apiserver.yaml", "600", manifest(services))
                    .line()
                + String.join("", moreLines))
            .getBytes(StandardCharsets.US_ASCII));
    return file;
  }

  static String manifest(String services) {
    return "spec: {containers: [{command: [kube-apiserver, --service-cluster-ip-range=%s]}]}\n"
        .formatted(services);
  }

  private static void seal(Path file, byte[] content) throws IOException {
    try (OutputStream out =
        AgeEncryption.encrypting(
            Files.newOutputStream(file), List.of(AgeEncryptionTest.RECIPIENT))) {
      out.write(content);
    }
  }
}
