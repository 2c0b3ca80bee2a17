package dev.mainstay.cluster.etcd;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Digests;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.etcd.members.ObserveEtcd;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.CommonSteps;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Stdin;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Takes a backup of etcd.
 *
 * <pre>
 * 1. Choose a healthy follower if there is one, to spare the leader.
 * 2. On that master, take a snapshot, restore it into a temporary directory and compare it with
 *    the running members.
 * 3. Stream it to the control machine, and encrypt it on the way if requested.
 * 4. Compare the received data with the verified snapshot, give the file its final name and write
 *    its record. Only then delete older backups.
 * </pre>
 *
 * <p>A file that has its final name and a record was verified and arrived complete. Any other
 * snapshot exists only as a {@code .part} file.
 */
public record BackupEtcd(Hosts hosts, Clock clock) {
  private static final Duration DEADLINE = Duration.ofHours(2);

  private static final Duration READING = Duration.ofMinutes(1);

  private static final int BUFFER = 256 * 1024;

  /**
   * The options of a backup.
   *
   * @param folder the target directory; the file is named after the cluster and the time
   * @param file an explicit target file, which overrides {@code folder}
   * @param recipients the age recipients; empty for those of the cluster file, if it has any
   * @param keep how many backups of the cluster to keep in {@code folder}
   */
  public record Request(
      Path folder, Optional<Path> file, List<String> recipients, OptionalInt keep) {
    public Request {
      recipients = List.copyOf(recipients);
    }
  }

  /**
   * A completed backup.
   *
   * @param removed the older backups that were deleted
   * @param failed errors that did not prevent the backup, such as those of masters that were tried
   *     first
   */
  public record Made(Path file, BackupRecord record, List<Path> removed, List<Message> failed) {
    public Made {
      removed = List.copyOf(removed);
      failed = List.copyOf(failed);
    }

    /**
     * The keys of the cluster, with which the backup brings it back without any master; empty where
     * it has none.
     */
    public Optional<Path> authorities() {
      return record.encrypted().map(_ -> BackupFile.keysOf(file)).filter(Files::exists);
    }
  }

  /**
   * Makes it.
   *
   * @throws Failure.Failed if no master gives a snapshot that can be verified
   * @throws Failure.Unreachable if no master can be reached
   * @throws Failure.Usage if a recipient is none, or the file is there already
   */
  public Made backup(ClusterSpec spec, Request asked) throws InterruptedException {
    Request request =
        asked.recipients().isEmpty()
            ? new Request(
                asked.folder(), asked.file(), spec.etcdBackup().recipients(), asked.keep())
            : asked;
    AgeEncryption.check(request.recipients());
    Path file = request.file().orElse(request.folder().resolve(name(spec.name(), request)));
    if (Files.exists(file)) {
      throw new Failure.Usage(
          EtcdError.BACKUP_FILE_EXISTS,
          file + " already exists",
          "Choose another file name with `--out`.");
    }
    EtcdView view = new ObserveEtcd(hosts).managed(spec, clock);
    List<NodeSpec> sources = view.sources();
    if (sources.isEmpty()) {
      throw noSource(view);
    }
    List<Message> failed = new ArrayList<>();
    for (NodeSpec source : sources) {
      try {
        BackupRecord record = take(source, file, request.recipients(), failed);
        return new Made(file, record, retain(request, record), failed);
      } catch (Failure.Unreachable | Failure.Failed failure) {
        failed.add(failure.report());
      } catch (IOException broken) {
        throw new Failure.Failed(
            GeneralError.LOCAL_IO,
            "cannot write the backup " + file + ": " + FileErrors.reason(broken),
            FileErrors.WRITE_ADVICE);
      }
    }
    throw new Failure.Failed(
        EtcdError.BACKUP_FAILED,
        Message.of(
            "no backup was created, because no master provided a snapshot that could be verified\n"
                + "%s",
            Message.join("\n", failed)),
        Message.of("Run %s to check the members.", mainstay("etcd members")));
  }

  private static Failure noSource(EtcdView view) {
    if (view.facts().isEmpty()) {
      return Logins.unreachable(
          ObservationError.HOSTS_UNREACHABLE,
          List.copyOf(view.unreachable().values()),
          "No backup was created because no master is reachable.",
          true);
    }
    return new Failure.Failed(
        EtcdError.NO_ETCD_RESPONDS,
        "etcd does not respond on any reachable master",
        Message.of("Run %s to check the masters.", mainstay("status")));
  }

  private String name(ClusterName cluster, Request request) {
    return "%s-%s.db%s"
        .formatted(
            cluster,
            CommonSteps.TIME.format(clock.instant()),
            request.recipients().isEmpty() ? "" : ".age");
  }

  private BackupRecord take(
      NodeSpec source, Path file, List<String> recipients, List<Message> failed)
      throws IOException, InterruptedException {
    BackupFolder.make(file.toAbsolutePath().normalize().resolveSibling(".").normalize());
    Path part = BackupFolder.part(file);
    try {
      MessageDigest written = Digests.sha256();
      BackupRecord record = receive(source, open(part, written, recipients));
      if (!recipients.isEmpty()) {
        record = record.with(new BackupRecord.Encrypted(recipients, Digests.hex(written)));
      }
      Optional<String> keys = keys(source, record, failed);
      BackupFolder.keep(part, file);
      // those of an earlier file of this name
      Files.deleteIfExists(BackupFile.keysOf(file));
      if (keys.isPresent()) {
        keepBeside(
            BackupFile.keysOf(file), keys.get().getBytes(StandardCharsets.US_ASCII), recipients);
      }
      // one of a file that is no longer there may be left
      keepBeside(
          BackupFile.recordOf(file), record.text().getBytes(StandardCharsets.UTF_8), List.of());
      return record;
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /**
   * The content of the {@code .pki} file; empty if the backup needs none. The CA keys grant
   * permanent access to the cluster, so only an encrypted backup gets them.
   */
  private Optional<String> keys(NodeSpec source, BackupRecord record, List<Message> failed)
      throws InterruptedException {
    boolean isEncrypted = record.encrypted().isPresent();
    if (!isEncrypted && record.encryptionConfig().isEmpty()) {
      return Optional.empty();
    }
    Output output =
        new RemoteScripts(hosts)
            .tryRun(
                source, "etcd/authorities", List.of(isEncrypted ? "all" : "encryption"), READING);
    BackupKeys keys = new BackupKeys(output.isSuccess() ? output.stdout() : "");
    if (!keys.decryptSecretsOf(record)) {
      throw new Failure.Failed(
          EtcdError.SNAPSHOT_TRANSFER_FAILED,
          source.name() + ": the encryption keys for Secrets changed during the backup",
          "Run the same command again.");
    }
    if (isEncrypted && !keys.hasAuthorities()) {
      failed.add(
          Message.from(
              "the cluster's CA keys are not included ("
                  + output.stderr().strip()
                  + "), so this backup can be restored only while at least one master survives"));
    }
    return Optional.of(output.stdout())
        .filter(_ -> keys.hasAuthorities() || record.encryptionConfig().isPresent());
  }

  private static void keepBeside(Path beside, byte[] content, List<String> recipients)
      throws IOException {
    Path part = BackupFolder.part(beside);
    try {
      try (OutputStream out = open(part, Digests.sha256(), recipients)) {
        out.write(content);
      }
      BackupFolder.keepAnew(part, beside);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** Writes a verified snapshot of {@code source} to {@code target}, and closes that. */
  private BackupRecord receive(NodeSpec source, OutputStream target)
      throws IOException, InterruptedException {
    SnapshotSink sink = new SnapshotSink(target);
    Output output;
    try (target) {
      output =
          hosts
              .login(source)
              .run(
                  new RemoteCommand(
                      Scripts.script("etcd/snapshot"), List.of(), Stdin.EMPTY, DEADLINE),
                  sink);
    } catch (Failure lost) {
      sink.rethrow();
      throw lost;
    }
    sink.rethrow();
    if (!output.isSuccess()) {
      throw RemoteScripts.failure(source, "taking an etcd snapshot", output);
    }
    BackupRecord record =
        BackupRecord.parse(sink.header())
            .orElseThrow(() ->
                new Failure.Failed(
                    EtcdError.SNAPSHOT_TRANSFER_FAILED,
                    source.name() + ": the snapshot has an invalid header: " + sink.header(),
                    "Run the same command again."));
    String received = sink.sha256();
    if (sink.bytes() != record.size() || !received.equals(record.sha256())) {
      throw new Failure.Failed(
          EtcdError.SNAPSHOT_TRANSFER_FAILED,
          "%s: the snapshot is incomplete or corrupt: received %d bytes with SHA-256 %s, but expected %d bytes with %s"
              .formatted(source.name(), sink.bytes(), received, record.size(), record.sha256()),
          "Run the same command again.");
    }
    return record;
  }

  private static OutputStream open(Path part, MessageDigest written, List<String> recipients)
      throws IOException {
    OutputStream out = Files.newOutputStream(part, StandardOpenOption.WRITE);
    return recipients.isEmpty()
        ? out
        : new BufferedOutputStream(
            AgeEncryption.encrypting(new DigestOutputStream(out, written), recipients), BUFFER);
  }

  private static List<Path> retain(Request request, BackupRecord record) throws IOException {
    List<Path> removed = new ArrayList<>();
    if (request.keep().isPresent() && request.file().isEmpty()) {
      List<BackupFolder.Backup> surplus =
          BackupFolder.list(request.folder()).stream()
              .filter(one -> one.record().clusterId().equals(record.clusterId()))
              .skip(request.keep().getAsInt())
              .toList();
      for (BackupFolder.Backup old : surplus) {
        BackupFolder.remove(old);
        removed.add(old.file());
      }
    }
    return removed;
  }

  /**
   * Mutable: receives the output of {@code etcd/snapshot.sh}, which is a header line followed by
   * the bytes of the snapshot.
   */
  private static final class SnapshotSink extends OutputStream {
    private static final int LONGEST = 16 * 1024;

    private final OutputStream target;
    private final MessageDigest digest = Digests.sha256();
    private final StringBuilder header = new StringBuilder();
    private boolean inBody;
    private long bytes;

    private Optional<IOException> broken = Optional.empty();

    SnapshotSink(OutputStream target) {
      this.target = target;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] buffer, int from, int length) throws IOException {
      int at = from;
      int end = from + length;
      while (!inBody && at < end) {
        if (buffer[at] == '\n') {
          inBody = true;
        } else if (header.length() < LONGEST) {
          header.append((char) (buffer[at] & 0xff));
        }
        at++;
      }
      if (at < end) {
        try {
          target.write(buffer, at, end - at);
        } catch (IOException full) {
          broken = Optional.of(full);
          throw full;
        }
        digest.update(buffer, at, end - at);
        bytes += end - at;
      }
    }

    /** Says what went wrong here, which the transport would call a lost connection. */
    void rethrow() throws IOException {
      if (broken.isPresent()) {
        throw broken.get();
      }
    }

    String header() {
      return new String(
          header.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    long bytes() {
      return bytes;
    }

    /** Call it once: it resets the digest. */
    String sha256() {
      return Digests.hex(digest);
    }
  }
}
