package dev.mainstay.operations;

import dev.mainstay.cluster.etcd.AgeIdentity;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.model.Failure;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The age key beside a new cluster file, which decrypts the etcd backups.
 *
 * @param recipient its public key
 */
public record BackupKey(Path file, String recipient) {
  private static final String NAME = "backup.key";

  /** Creates the key unless it exists, and keeps it out of Git. */
  static BackupKey provide(NewClusterFile target) {
    if (!Files.exists(target.file().resolveSibling(NAME))) {
      target.writeSecret(NAME, AgeIdentity.generate().fileText());
    }
    BackupKey key = beside(target.file());
    target.keepOutOfGit(NAME);
    return key;
  }

  static BackupKey beside(Path clusterFile) {
    Path file = clusterFile.resolveSibling(NAME);
    return AgeIdentity.read(file)
        .map(identity -> new BackupKey(file, identity.recipient()))
        .orElseThrow(() ->
            new Failure.Usage(
                EtcdError.AGE_IDENTITY_INVALID,
                file + " is unreadable or contains no valid age identity",
                "Check its permissions, or move it away. Then run the same command again."));
  }

  /** Where the user should keep it. */
  public String advice() {
    return "Keep a copy outside the cluster and its buckets, for example in a password manager."
        + " Without the key, nobody can restore a backup.";
  }
}
