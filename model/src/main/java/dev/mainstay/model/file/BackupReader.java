package dev.mainstay.model.file;

import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads {@code etcd.backup.recipient} and the {@code s3} sections. */
record BackupReader(YamlFile yaml, Fields fields) {
  private static final Pattern URL =
      Pattern.compile("https?://[^/?#]+(/(?!\\.\\.?(/|$))[\\w.-]+)+");

  private static final String BECH32_ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
  private static final List<Integer> BECH32_GENERATOR =
      List.of(0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3);

  /** The prefix {@code age}, expanded as BIP 173 specifies and written in the Bech32 alphabet. */
  private static final String BECH32_PREFIX = "rrrqp89";

  /** The valid recipients in the section {@code backup}. */
  List<String> recipients(Section backup) {
    return backup.get("recipient").stream()
        .flatMap(value -> fields.oneOrMore(value).stream())
        .flatMap(value -> recipient(value).stream())
        .distinct()
        .toList();
  }

  /** A problem does not quote the text, because it may be a private key. */
  private Optional<String> recipient(Value value) {
    return yaml.text(
        value,
        BackupReader::isRecipient,
        ClusterFileError.INVALID_BACKUP_RECIPIENT,
        text ->
            text.startsWith("AGE-SECRET-KEY-")
                ? "is a private key, which does not belong in the cluster file"
                : "is not an age public key, or contains a typo",
        "Use the public key that `age-keygen -y KEY_FILE` prints: `age1` followed by 58 letters and"
            + " digits.");
  }

  /** Verifies the checksum too: nobody could decrypt a backup for a mistyped key. */
  private static boolean isRecipient(String text) {
    if (!text.matches("age1[" + BECH32_ALPHABET + "]{58}")) {
      return false;
    }
    int checksum = 1;
    String digits = BECH32_PREFIX + text.substring("age1".length());
    for (int i = 0; i < digits.length(); i++) {
      int top = checksum >>> 25;
      checksum = ((checksum & 0x1ffffff) << 5) ^ BECH32_ALPHABET.indexOf(digits.charAt(i));
      for (int bit = 0; bit < BECH32_GENERATOR.size(); bit++) {
        checksum ^= ((top >>> bit) & 1) * BECH32_GENERATOR.get(bit);
      }
    }
    return checksum == 1;
  }

  /** The bucket in the section {@code backup}; empty if there is none, or after a problem. */
  Optional<BucketSpec> bucket(Section backup, List<String> recipients) {
    Optional<Value> value = backup.get("s3");
    if (value.isEmpty()) {
      return Optional.empty();
    }
    if (recipients.isEmpty() && backup.get("recipient").filter(BackupReader::isSet).isEmpty()) {
      yaml.error(
          ClusterFileError.BUCKET_NEEDS_RECIPIENT,
          value.get(),
          "requires etcd.backup.recipient, because backups contain every Secret and the CA keys",
          "Create a key with `age-keygen -o backup.key`, and set `recipient` to the public key that"
              + " it prints.");
    }
    return bucket(backup).filter(_ -> !recipients.isEmpty());
  }

  /** The bucket of a section that has the key {@code s3}; empty after a problem. */
  Optional<BucketSpec> bucket(Section backup) {
    int problems = yaml.problems().size();
    Section s3 = backup.section("s3");
    for (String key : List.of("url", "accessKey", "secretKey")) {
      if (!s3.has(key) && !(s3.isEmpty() && yaml.problems().size() > problems)) {
        yaml.error(
            ClusterFileError.MISSING_KEY,
            backup.get("s3").orElseThrow(),
            key + " is missing",
            "Add the key, for example `s3: " + EtcdKeys.S3_EXAMPLE + "`.");
      }
    }
    Optional<URI> url = s3.get("url").flatMap(this::url);
    Optional<SecretSource> accessKey = s3.get("accessKey").flatMap(fields::secret);
    Optional<SecretSource> secretKey = s3.get("secretKey").flatMap(fields::secret);
    Optional<String> region = s3.text("region");
    Optional<Path> ca = s3.text("ca").map(fields.references()::file);
    return url.isEmpty() || accessKey.isEmpty() || secretKey.isEmpty()
        ? Optional.empty()
        : Optional.of(new BucketSpec(url.get(), accessKey.get(), secretKey.get(), region, ca));
  }

  private static boolean isSet(Value value) {
    return !(value.node() instanceof SequenceNode list && list.getValue().isEmpty());
  }

  /** A problem does not quote the text, because it may contain a password. */
  private Optional<URI> url(Value value) {
    Optional<String> text = yaml.text(value).map(url -> url.replaceFirst("/+$", ""));
    if (text.isEmpty()) {
      return Optional.empty();
    }
    if (text.get().contains("@")) {
      yaml.error(
          ClusterFileError.CREDENTIALS_IN_URL,
          value,
          "the URL must not contain credentials",
          "Use the keys `accessKey` and `secretKey` instead.");
      return Optional.empty();
    }
    Optional<URI> url = text.filter(URL.asMatchPredicate()).flatMap(Fields::parseUrl);
    if (url.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_URL,
          value,
          "is not the URL of a bucket",
          "Use a URL such as https://s3.example.com/BUCKET/PREFIX. The path may contain letters,"
              + " digits, dots, hyphens and underscores.");
    }
    return url;
  }
}
