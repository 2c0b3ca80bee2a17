package dev.mainstay.cluster.etcd.bucket;

import static dev.mainstay.cluster.etcd.bucket.TestBuckets.bucket;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.endpoint.S3Server;
import dev.mainstay.model.Failure;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The control machine reads from a real S3 server, which verifies the signatures. */
@Tag("rclone")
final class BucketIT {
  @TempDir private Path directory = Path.of("");

  private static void fails(String url, String secret, BucketError code) {
    try (Bucket bucket = bucket(url, secret)) {
      assertThatThrownBy(bucket::check)
          .isInstanceOfSatisfying(Failure.class, its -> assertThat(its.code()).isEqualTo(code))
          .hasMessageNotContaining(secret);
    }
  }

  @Test
  void listsSeveralPagesAndReadsObjects() throws Exception {
    Path objects = Files.createDirectories(directory.resolve("bucket/k8s/prod"));
    for (int i = 0; i < 1100; i++) {
      Files.writeString(objects.resolve("demo-" + i), "object " + i);
    }
    byte[] large = new byte[1_000_000];
    new Random(1).nextBytes(large);
    Files.write(objects.resolve("other"), large);
    try (S3Server server = new S3Server("127.0.0.1", directory);
        Bucket bucket = bucket(server.url() + "/bucket/k8s/prod", S3Server.SECRET_KEY)) {
      assertThat(bucket.list("demo-")).hasSize(1100).doesNotHaveDuplicates().contains("demo-999");
      assertThat(bucket.read("demo-7")).contains("object 7");
      assertThat(bucket.read("missing")).isEmpty();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      bucket.download("other", out);
      assertThat(out.toByteArray()).isEqualTo(large);
    }
  }

  @Test
  void tellsWrongSettingsFromAnOutage() throws Exception {
    Files.createDirectories(directory.resolve("bucket"));
    String url;
    try (S3Server server = new S3Server("127.0.0.1", directory);
        Bucket empty = bucket(server.url() + "/bucket/new/prefix", S3Server.SECRET_KEY)) {
      url = server.url();
      empty.check();
      fails(url + "/bucket", "wrong-secret", BucketError.BUCKET_ACCESS_DENIED);
      fails(url + "/other", S3Server.SECRET_KEY, BucketError.BUCKET_ACCESS_DENIED);
    }
    fails(url + "/bucket", S3Server.SECRET_KEY, BucketError.BUCKET_UNAVAILABLE);
  }
}
