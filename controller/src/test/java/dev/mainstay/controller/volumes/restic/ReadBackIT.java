package dev.mainstay.controller.volumes.restic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.volumes.bucket.S3Client;
import dev.mainstay.controller.volumes.bucket.Sha256;
import dev.mainstay.endpoint.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("rclone")
final class ReadBackIT {
  @Test
  void readsNewObjectsImmediatelyAndAPartOfTheOldOnesEachDay(@TempDir Path directory)
      throws Exception {
    Path objects = Files.createDirectories(directory.resolve("s3/bucket/claim/index"));
    List<Path> files = new ArrayList<>();
    for (int i = 10; i < 24; i++) {
      files.add(
          Files.writeString(
              objects.resolve(Sha256.of(String.valueOf(i).getBytes(UTF_8))), String.valueOf(i)));
    }
    try (S3Server server = new S3Server("127.0.0.1", directory.resolve("s3"))) {
      S3Client bucket =
          new S3Client(
              Map.of(
                  "BUCKET_URL",
                  server.url() + "/bucket",
                  "AWS_DEFAULT_REGION",
                  "us-east-1",
                  "AWS_ACCESS_KEY_ID",
                  S3Server.ACCESS_KEY,
                  "AWS_SECRET_ACCESS_KEY",
                  S3Server.SECRET_KEY),
              Duration.ofSeconds(30));
      ReadBack readBack = new ReadBack(bucket, "claim/", directory.resolve("record"));
      Instant start = Instant.parse("2027-01-01T00:00:00Z");
      assertThat(readBack.findDamage(0, start)).isEmpty();
      bucket.write("claim/index/" + Collections.max(files).getFileName(), "no".getBytes(UTF_8));
      bucket.write("claim/index/" + "0".repeat(64), "no".getBytes(UTF_8));

      assertThat(readBack.findDamage(0, start)).containsExactly("index/" + "0".repeat(64));
      bucket.delete("claim/index/" + "0".repeat(64));
      for (int day = 1; day < 7; day++) {
        assertThat(readBack.findDamage(0, start.plus(Duration.ofDays(day)))).isEmpty();
      }
      assertThat(readBack.findDamage(0, start.plus(Duration.ofDays(7))))
          .containsExactly("index/" + Collections.max(files).getFileName());
    }
  }
}
