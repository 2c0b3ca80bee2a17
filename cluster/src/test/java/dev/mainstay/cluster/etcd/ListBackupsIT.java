package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.etcd.bucket.TestBuckets;
import dev.mainstay.endpoint.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("rclone")
final class ListBackupsIT {
  @Test
  void aBackupThatIsPrunedAfterTheListingIsNotDamaged(@TempDir Path directory) throws Exception {
    Path objects = Files.createDirectories(directory.resolve("bucket"));
    String record = RebuildSourceTest.backup("id", 1, true).record().text();
    for (String name : List.of("complete", "keyless", "torn")) {
      Files.writeString(objects.resolve(name + ".db.age"), "snapshot");
      Files.writeString(objects.resolve(name + ".db.age.pki"), "keys");
      Files.writeString(objects.resolve(name + ".db.age.json"), record);
    }
    Files.delete(objects.resolve("keyless.db.age.pki"));
    Files.writeString(objects.resolve("torn.db.age.json"), record.substring(0, 50));

    try (S3Server server = new S3Server("127.0.0.1", directory);
        Bucket bucket = TestBuckets.bucket(server.url() + "/bucket", S3Server.SECRET_KEY)) {
      List<String> listing = new ArrayList<>(bucket.list(""));
      listing.addAll(List.of("pruned.db.age", "pruned.db.age.pki", "pruned.db.age.json"));

      ListBackups.InBucket found = ListBackups.inBucket(bucket, listing);

      assertThat(found.complete()).map(ListBackups.Backup::name).containsExactly("complete.db.age");
      assertThat(found.damaged()).containsExactly("keyless.db.age", "torn.db.age");
    }
  }
}
