package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.AgeIdentity;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.operations.servers.ProviderTemplate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupKeyTest {
  @TempDir Path directory = Path.of("");

  private Path key() {
    return directory.resolve("backup.key");
  }

  private Path init(String name) {
    Path file = directory.resolve(name);
    new InitOperation(file).writeTemplate();
    return file;
  }

  private ClusterSpec spec(Path file) {
    return ClusterFile.read(file, directory).spec().orElseThrow();
  }

  @Test
  void initWritesAPrivateKeyAndSetsItsRecipient() throws Exception {
    assertThat(spec(init("cluster.yaml")).etcdBackup().recipients())
        .containsExactly(AgeIdentity.read(key()).orElseThrow().recipient());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key())))
        .isEqualTo("rw-------");
  }

  @Test
  void initReusesAnExistingKey() throws Exception {
    AgeIdentity mine = AgeIdentity.generate();
    Files.writeString(key(), "# mine\n" + mine.fileText());
    assertThat(spec(init("cluster.yaml")).etcdBackup().recipients())
        .containsExactly(mine.recipient());
    assertThat(key()).hasContent("# mine\n" + mine.fileText());
  }

  @Test
  void theKeyIsAddedToGitignoreOnce() throws Exception {
    Path ignored = Files.writeString(directory.resolve(".gitignore"), "*.log");
    init("a.yaml");
    init("b.yaml");
    assertThat(Files.readAllLines(ignored)).containsExactly("*.log", "/backup.key");
  }

  @Test
  void initWritesNothingIfTheKeyFileHasOtherContent() throws Exception {
    Files.writeString(key(), "mine");
    assertThatThrownBy(() -> init("cluster.yaml")).hasMessageContaining("no valid age identity");
    assertThat(directory.toFile().list()).containsExactly("backup.key");
    assertThat(key()).hasContent("mine");
  }

  @Test
  void theCommentedBucketsAreValid() throws Exception {
    Path file = init("cluster.yaml");
    Files.writeString(
        file,
        Files.readString(file).replaceAll("# ( *(s3|every|keep|volumes|backup|password):)", "$1"));
    assertThat(spec(file).etcdBackup().uploadsTo()).isPresent();
    assertThat(spec(file).get(VolumeBackupKeys.VOLUMES).backup()).isPresent();
  }

  /** The console uses this template, and has no directory in which the user would find a key. */
  @Test
  void theTemplateOfAProviderHasNoRecipientByItself() {
    assertThat(new ProviderTemplate("demo", "hetzner", Map.of(), 3, 2).draft())
        .doesNotContain("recipient");
  }
}
