package dev.mainstay.cluster.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.download.TrustedCas;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * An etcd backup together with the cluster's CA keys ({@code FILE.pki}). This is enough to rebuild
 * a cluster that has lost all its masters.
 */
public final class ClusterBackup {
  /** What the ids of restores begin with by which a cluster was made anew. */
  public static final String REBUILD = "rebuild-";

  private final BackupRecord record;
  private final Snapshot snapshot;
  private final BackupKeys files;

  private ClusterBackup(BackupRecord record, Snapshot snapshot, BackupKeys files) {
    this.record = record;
    this.snapshot = snapshot;
    this.files = files;
  }

  /**
   * Opens {@code path}; every byte of it is looked at.
   *
   * @param identity the file of age's identities
   * @throws Failure.Refused if it is no verified backup, or has no keys beside it
   */
  public static ClusterBackup open(Path path, Optional<Path> identity) {
    BackupFile file = BackupFile.open(path, identity);
    Path keys = BackupFile.keysOf(path);
    if (!Files.isRegularFile(keys)) {
      throw keysMissing(keys + " is missing");
    }
    BackupRecord record =
        file.record()
            .orElseThrow(() ->
                new Failure.Refused(
                    EtcdError.BACKUP_RECORD_MISSING,
                    "the backup's metadata file is missing, and no master is left to verify the"
                        + " backup",
                    "Nothing was changed. Copy the metadata file to %s."
                        .formatted(BackupFile.recordOf(path))));
    BackupFile.Checked checked = file.verified();
    BackupKeys files = BackupKeys.of(file, record.clusterId());
    if (!files.hasAuthorities()) {
      throw keysMissing(keys + " does not contain them");
    }
    // the first master gets the encryption keys for Secrets together with the CA keys
    return new ClusterBackup(
        record,
        new Snapshot(VerifyBackup.stream(file), checked, record.clusterId(), Optional.empty()),
        files);
  }

  private static Failure keysMissing(String but) {
    return new Failure.Refused(
        EtcdError.BACKUP_KEYS_MISSING,
        "no master is left, so the restore needs the cluster's CA keys, but " + but,
        "Nothing was changed. Copy that file from the backup's original directory. Only"
            + " encrypted backups (`.age`) include the keys.");
  }

  public String cluster() {
    return record.cluster();
  }

  public String clusterId() {
    return record.clusterId();
  }

  /** The cluster's domain; empty if the backup does not contain it. */
  public Optional<String> domain() {
    return files.domain();
  }

  public Instant at() {
    return record.at();
  }

  /** Whether a node whose {@code ca.crt} has this SHA-256 trusts another CA than the backup has. */
  public boolean hasOtherCaThan(String sha256) {
    // a master's file may have text before the certificate, which a worker's copy may lack
    return files
        .caCertificate()
        .filter(pem ->
            Stream.of(pem, pem.substring(Math.max(0, pem.indexOf("-----BEGIN"))))
                .map(HostFile::sha256)
                .noneMatch(sha256::equals))
        .isPresent();
  }

  /** Trusts only the CA of its cluster. */
  SSLContext trust() {
    try {
      byte[] pem = files.caCertificate().orElse("").getBytes(UTF_8);
      return TrustedCas.only(
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(pem)));
    } catch (CertificateException invalid) {
      throw keysMissing("its CA certificate is invalid: " + invalid.getMessage());
    }
  }

  /** The manifests of its control plane, by their component. */
  public Map<String, String> manifests() {
    return files.manifests();
  }

  /** The keys, {@code MODE PATH BASE64} a line. */
  public Secret keys() {
    return files.pki();
  }

  /**
   * Sends the data to {@code master}, which begins a cluster with it. {@code id} names it there.
   */
  public void sendTo(NodeSpec master, String id, ClusterSpec spec, RemoteScripts remote)
      throws InterruptedException {
    KubernetesName name = spec.kubernetesName(master);
    snapshot.prepareOn(
        master,
        id,
        name.value(),
        "%s=https://%s:2380".formatted(name, spec.dnsName(master)),
        // nobody knows what workers have seen: more than any restore before
        System.currentTimeMillis() * 1000,
        remote);
  }
}
