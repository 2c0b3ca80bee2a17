package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The snapshot to restore.
 *
 * @param cluster Mainstay's ID of the cluster that the snapshot must belong to, or {@code -} if the
 *     masters must recognize it by their CA
 * @param encryptionConfig the keys for its Secrets, which replace those of the masters
 */
public record Snapshot(
    Stdin bytes, BackupFile.Checked checked, String cluster, Optional<Secret> encryptionConfig) {
  public static final Snapshot NONE =
      new Snapshot(Stdin.EMPTY, new BackupFile.Checked(0, ""), "", Optional.empty());

  /**
   * Restores it next to the data of the member {@code name}. {@code members} has the form {@code
   * NAME=URL,NAME=URL}.
   */
  public boolean prepareOn(
      NodeSpec node, String id, String name, String members, long bump, RemoteScripts remote)
      throws InterruptedException {
    if (encryptionConfig().isPresent()) {
      remote.feed(
          node,
          "copying the backup's encryption keys",
          "etcd/prepare-encryption",
          encryptionConfig().get(),
          List.of(id),
          Duration.ofMinutes(13));
    }
    remote.run(
        node,
        "restoring the snapshot into a new data directory",
        "etcd/prepare",
        List.of(
            id,
            checked().sha256(),
            String.valueOf(checked().size()),
            name,
            members,
            String.valueOf(bump),
            cluster()),
        bytes(),
        Duration.ofHours(2));
    return true;
  }
}
