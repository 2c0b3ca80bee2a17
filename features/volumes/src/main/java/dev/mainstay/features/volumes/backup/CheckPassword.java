package dev.mainstay.features.volumes.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.volumes.restic.KeyFile;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Refuses a password with which the existing backups could neither continue nor be restored. */
record CheckPassword(String url, String password) {
  /** Each one takes about a second. A few may have been created with a wrong password. */
  private static final int MOST_REPOSITORIES = 5;

  /**
   * Throws {@link Failure.Refused} if the password opens none of the repositories in the bucket.
   */
  void against(Bucket bucket) throws InterruptedException {
    List<String> closed = new ArrayList<>();
    for (String namespace : bucket.directories("")) {
      for (String claim : bucket.directories(namespace)) {
        List<KeyFile> keys = keys(bucket, claim);
        if (keys.stream().anyMatch(key -> key.hasPassword(password.getBytes(UTF_8)))) {
          return;
        }
        if (!keys.isEmpty()
            && closed.add(claim.replaceFirst("/$", ""))
            && closed.size() == MOST_REPOSITORIES) {
          throw refusal("the backups of " + String.join(", ", closed));
        }
      }
    }
    if (!closed.isEmpty()) {
      throw refusal("the backups of " + String.join(", ", closed));
    }
  }

  private static List<KeyFile> keys(Bucket bucket, String claim) throws InterruptedException {
    List<KeyFile> keys = new ArrayList<>();
    for (String name : bucket.list(claim + "keys/")) {
      if (name.matches("[\\w./-]+")) {
        bucket
            .read(name)
            .flatMap(text -> KeyFile.parse(name, text.getBytes(UTF_8)))
            .filter(key -> !key.isQuick())
            .ifPresent(keys::add);
      }
    }
    return keys;
  }

  /**
   * For a bucket that only the nodes reach: the same URL must keep the password of {@code nodes}.
   */
  void against(Queries queries, List<NodeSpec> nodes) {
    if (nodes.isEmpty()) {
      return;
    }
    List<String> digests =
        queries
            .require(
                nodes,
                "the password of the backups",
                "volumes/backup/secrets",
                List.of(),
                Duration.ofSeconds(30))
            .lines()
            .toList();
    if (digests.contains(HostFile.sha256(url))
        && !digests.contains(HostFile.sha256(url + password))) {
      throw refusal("the backups that the nodes make");
    }
  }

  private static Failure refusal(String backups) {
    return new Failure.Refused(
        VolumeError.VOLUME_BACKUP_PASSWORD_WRONG,
        "volumes.backup.password",
        "is not the password of " + backups,
        "Nothing was changed. Provide the password of the existing backups. To start again with a"
            + " new password, also choose a new prefix in `volumes.backup.s3.url`.");
  }
}
