package dev.mainstay.cluster.etcd;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Digests;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An etcd snapshot file on the control machine, which may be encrypted. It is read as a stream
 * because it may not fit in memory.
 *
 * @param record the record next to it; empty if that is missing or truncated
 * @param identities the age identities, required if it is encrypted
 */
public record BackupFile(
    Path path, Optional<BackupRecord> record, boolean encrypted, List<Secret> identities) {
  private static final int BUFFER = 256 * 1024;
  private static final int CHECKSUM = 32;

  public BackupFile {
    identities = List.copyOf(identities);
  }

  /**
   * The result of reading the whole file.
   *
   * @param size bytes of the snapshot, decrypted
   * @param sha256 of the snapshot, decrypted
   */
  public record Checked(long size, String sha256) {}

  /** Where the record of the snapshot in {@code file} lies. */
  public static Path recordOf(Path file) {
    return file.resolveSibling(file.getFileName() + ".json");
  }

  /** Where the keys of its cluster lie, encrypted as {@code file} is. */
  static Path keysOf(Path file) {
    return file.resolveSibling(file.getFileName() + ".pki");
  }

  /**
   * Opens {@code path}.
   *
   * @param identity the file of age's identities
   * @throws Failure.Usage if there is no such file, or if it is encrypted and there is no identity
   */
  public static BackupFile open(Path path, Optional<Path> identity) {
    String name = String.valueOf(path.getFileName());
    if (name.endsWith(".json") || name.endsWith(".pki")) {
      throw new Failure.Usage(
          EtcdError.NOT_A_BACKUP_FILE,
          path + " is a metadata or key file, not the backup itself",
          "Pass %s instead.".formatted(name.substring(0, name.lastIndexOf('.'))));
    }
    try {
      Path beside = recordOf(path);
      boolean encrypted = AgeEncryption.isEncrypted(path);
      if (encrypted && identity.isEmpty()) {
        throw needsIdentity(path.toString());
      }
      return new BackupFile(
          path,
          Files.exists(beside) ? BackupRecord.parse(Files.readString(beside)) : Optional.empty(),
          encrypted,
          encrypted ? identity.map(AgeEncryption::identities).orElse(List.of()) : List.of());
    } catch (NoSuchFileException missing) {
      throw new Failure.Usage(
          EtcdError.NOT_A_BACKUP_FILE,
          path + " does not exist",
          Message.of("Check the path, or pass a name that %s lists.", mainstay("etcd backups")));
    } catch (IOException unreadable) {
      throw Files.isDirectory(path)
          ? new Failure.Usage(
              EtcdError.NOT_A_BACKUP_FILE,
              path + " is a directory, not a backup file",
              "Pass one of the backup files in it.")
          : new Failure.Failed(
              GeneralError.LOCAL_IO,
              path + " cannot be read: " + FileErrors.reason(unreadable),
              "Check the permissions of the file.");
    }
  }

  static Failure needsIdentity(String backup) {
    return new Failure.Usage(
        EtcdError.BACKUP_IDENTITY_REQUIRED,
        backup + " is encrypted",
        "Pass `--identity FILE`, where FILE is the private key file that matches the backup's"
            + " recipient, such as backup.key.");
  }

  /** The snapshot itself. */
  InputStream snapshot() throws IOException {
    InputStream in = Files.newInputStream(path);
    return encrypted ? AgeEncryption.decrypting(in, identities) : in;
  }

  /**
   * Reads all of it: etcd's own checksum at its end must fit, and what the record says.
   *
   * @throws Failure.Failed if it is no whole snapshot, or not the recorded one
   */
  Checked check() {
    MessageDigest whole = Digests.sha256();
    MessageDigest body = Digests.sha256();
    byte[] tail = new byte[0];
    long size = 0;
    try (InputStream in = new DigestInputStream(snapshot(), whole)) {
      byte[] buffer = new byte[BUFFER];
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        size += n;
        byte[] both = Arrays.copyOf(tail, tail.length + n);
        System.arraycopy(buffer, 0, both, tail.length, n);
        int sure = Math.max(0, both.length - CHECKSUM);
        body.update(both, 0, sure);
        tail = Arrays.copyOfRange(both, sure, both.length);
      }
    } catch (IOException broken) {
      throw broken(
          encrypted
              ? "decryption failed before the end of the file: " + broken.getMessage()
              : "reading failed before the end of the file: " + broken.getMessage());
    }
    Checked checked = new Checked(size, Digests.hex(whole));
    if (!Arrays.equals(tail, body.digest())) {
      throw broken(
          "it is truncated or damaged (the checksum at the end of the file does not match)");
    }
    record.ifPresent(said -> {
      if (!said.sha256().equals(checked.sha256()) || said.size() != checked.size()) {
        throw broken(
            "its SHA-256 is %s, but its metadata file specifies %s"
                .formatted(checked.sha256(), said.sha256()));
      }
    });
    return checked;
  }

  /**
   * The same, before anything is changed by it.
   *
   * @throws Failure.Refused instead
   */
  public Checked verified() {
    try {
      return check();
    } catch (Failure.Failed broken) {
      throw new Failure.Refused(
          broken.code(),
          String.valueOf(broken.getMessage()),
          Message.of("Nothing was changed. %s", broken.remedy()));
    }
  }

  private Failure broken(String what) {
    return new Failure.Failed(
        EtcdError.BACKUP_DAMAGED,
        path + " is not a usable backup: " + what,
        "Do not rely on this file. Use another backup, or take a new one.");
  }
}
