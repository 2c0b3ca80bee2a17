package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupReaderTest {
  private static final String RECIPIENT =
      "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

  private static ClusterFile.Decoded decode(String backup) {
    return ClusterFile.decode(
        "{name: a, kubernetes: 1.36.8, masters: {m1: 192.0.2.1}, etcd: {backup: {%s}}}"
            .formatted(backup),
        Path.of("/files/cluster.yaml"),
        Path.of("/home/ada"));
  }

  private static String s3(String url) {
    return "s3: {url: \"%s\", accessKey: my-id, secretKey: hunter2}".formatted(url);
  }

  private static ClusterFile.Decoded withBucket(String url) {
    return decode("recipient: " + RECIPIENT + ", " + s3(url));
  }

  private static BucketSpec bucket(String url) {
    return withBucket(url).spec().orElseThrow().etcdBackup().bucket().orElseThrow();
  }

  @Test
  void splitsTheUrlIntoBucketAndPrefix() {
    BucketSpec nested = bucket("https://s3.example.com:9000/backups/k8s/prod/");
    assertThat(nested.bucketUrl()).isEqualTo("https://s3.example.com:9000/backups");
    assertThat(nested.prefix()).isEqualTo("k8s/prod/");
    assertThat(nested.signingRegion()).isEqualTo("us-east-1");

    BucketSpec regional = bucket("https://s3.eu-west-1.example.com/backups");
    assertThat(regional.prefix()).isEmpty();
    assertThat(regional.signingRegion()).isEqualTo("eu-west-1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://bucket/prefix",
        "https://s3.example.com",
        "https://s3.example.com/a/../b",
        "https://s3.example.com/a b",
        "https://s3.example.com/a?b",
        "https://id:hunter2@s3.example.com/a"
      })
  void refusesOtherUrlsWithoutQuotingThem(String url) {
    assertThat(withBucket(url).problems())
        .singleElement()
        .asString()
        .contains("etcd.backup.s3.url")
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "recipient: [], "})
  void refusesABucketWithoutARecipient(String recipient) {
    assertThat(decode(recipient + s3("https://s3.example.com/a")).problems())
        .extracting(Problem::code)
        .containsExactly(ClusterFileError.BUCKET_NEEDS_RECIPIENT);
  }

  @Test
  void resolvesPathsAgainstTheClusterFile() {
    String s3 = s3("https://s3.example.com/a").replace("}", ", ca: ca.pem}");
    assertThat(decode("recipient: " + RECIPIENT + ", " + s3).spec().orElseThrow().etcdBackup())
        .extracting(backup -> backup.bucket().orElseThrow().ca().orElseThrow())
        .isEqualTo(Path.of("/files/ca.pem"));
  }

  @Test
  void findsATypoInTheRecipient() {
    assertThat(decode("recipient: " + RECIPIENT.replace("ql3z", "qlz3")).problems())
        .extracting(Problem::code)
        .containsExactly(ClusterFileError.INVALID_BACKUP_RECIPIENT);
  }

  @Test
  void doesNotQuoteAPrivateKey() {
    assertThat(decode("recipient: AGE-SECRET-KEY-1HUNTER2").problems())
        .singleElement()
        .asString()
        .contains("is a private key")
        .doesNotContain("HUNTER2");
  }

  @Test
  void doesNotStoreTheCredentials() {
    assertThat(ClusterFileText.of(withBucket("https://s3.example.com/a").spec().orElseThrow()))
        .contains(RECIPIENT, "https://s3.example.com/a")
        .doesNotContain("my-id", "hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "s3.nl-ams.scw.cloud, nl-ams",
    "fsn1.your-objectstorage.com, fsn1",
    "s3.gra.io.cloud.ovh.net, gra",
    "s3.us-east-va.io.cloud.ovh.us, us-east-va",
    "s3.my-lab.example.com, us-east-1"
  })
  void findsOtherFormsOfARegionOnlyAtKnownProviders(String host, String region) {
    assertThat(bucket("https://" + host + "/backups").signingRegion()).isEqualTo(region);
  }
}
