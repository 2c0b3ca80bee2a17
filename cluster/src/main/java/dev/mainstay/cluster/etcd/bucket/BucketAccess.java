package dev.mainstay.cluster.etcd.bucket;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;

/** A bucket together with its credentials and its CA certificates. */
public final class BucketAccess {
  /** Where a master has its {@linkplain #settings settings}, with mode 600. */
  public static final String PATH = "/etc/mainstay/etcd-bucket.conf";

  private static final String KEY = "etcd.backup.s3";

  private final String section;
  private final BucketSpec spec;
  private final String accessKey;
  private final String secretKey;
  private final Optional<String> ca;

  /**
   * Reads the variables and files that {@code spec} refers to.
   *
   * @throws Failure.InvalidFile if one of them is missing or unusable
   */
  public BucketAccess(BucketSpec spec) {
    this(spec, KEY);
  }

  /** The same for the bucket in another {@code section} of the cluster file. */
  public BucketAccess(BucketSpec spec, String section) {
    this.section = section;
    this.spec = spec;
    this.accessKey = reveal(spec.accessKey(), "accessKey");
    this.secretKey = reveal(spec.secretKey(), "secretKey");
    this.ca = spec.ca().map(this::certificates);
  }

  private String reveal(SecretSource source, String key) {
    String value = source.reveal(section + "." + key, System.getenv()).strip();
    if (!value.matches("[!-~]+")) {
      throw new Failure.InvalidFile(
          BucketError.BUCKET_SETTINGS_INVALID,
          "%s.%s: the value contains spaces, line breaks or non-ASCII characters"
              .formatted(section, key),
          "Provide only the key, without any other text.");
    }
    return value;
  }

  private String certificates(Path file) {
    String problem;
    try {
      String pem = Files.readString(file, StandardCharsets.ISO_8859_1);
      if (pem.contains("-----BEGIN CERTIFICATE-----") && !pem.contains("PRIVATE KEY-----")) {
        return pem;
      }
      problem = "must contain PEM certificates and no private key";
    } catch (IOException unreadable) {
      problem = "cannot be read: " + FileErrors.reason(unreadable);
    }
    throw new Failure.InvalidFile(
        BucketError.BUCKET_SETTINGS_INVALID,
        "%s.ca: %s %s".formatted(section, file, problem),
        "Specify the CA certificate of the storage server. Paths are relative to the cluster"
            + " file.");
  }

  public BucketSpec spec() {
    return spec;
  }

  String section() {
    return section;
  }

  /** The CA certificates of the server, in PEM. */
  public Optional<String> ca() {
    return ca;
  }

  public String accessKey() {
    return accessKey;
  }

  public String secretKey() {
    return secretKey;
  }

  /** The content of the file on the masters, as {@code prelude-bucket.sh} reads it. */
  public Secret settings() {
    return Secret.of(
        """
        bucket %s
        prefix %s
        region %s
        user %s
        %s\
        """
            .formatted(
                spec.bucketUrl(),
                spec.prefix(),
                spec.signingRegion(),
                // escaped for curl's configuration format
                (accessKey + ":" + secretKey).replace("\\", "\\\\").replace("\"", "\\\""),
                ca.map(pem -> pem.getBytes(StandardCharsets.ISO_8859_1))
                    .map(pem -> "ca " + Base64.getEncoder().encodeToString(pem) + "\n")
                    .orElse("")));
  }

  /** The SHA-256 of {@link #settings}. */
  public String sha256() {
    return HostFile.sha256(settings().reveal());
  }
}
