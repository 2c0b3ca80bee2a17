package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AgeIdentityTest {
  @TempDir Path directory = Path.of("");

  private Path file(String text) throws Exception {
    return Files.writeString(directory.resolve("backup.key"), text);
  }

  @Test
  void aGeneratedKeyFileDecryptsWhatIsEncryptedForItsRecipient() throws Exception {
    AgeIdentity identity = AgeIdentity.generate();
    Path file = file(identity.fileText());
    ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
    try (OutputStream out = AgeEncryption.encrypting(encrypted, List.of(identity.recipient()))) {
      out.write(42);
    }
    try (InputStream in =
        AgeEncryption.decrypting(
            new ByteArrayInputStream(encrypted.toByteArray()), AgeEncryption.identities(file))) {
      assertThat(in.readAllBytes()).containsExactly(42);
    }
    assertThat(AgeIdentity.read(file)).contains(identity);
    assertThat(identity.toString()).doesNotContain("AGE-SECRET-KEY");
  }

  @Test
  void derivesTheRecipientFromThePrivateKeyAndNotFromTheComment() throws Exception {
    Path file = file(AgeEncryptionTest.IDENTITY.replace(AgeEncryptionTest.RECIPIENT, "age1other"));
    assertThat(AgeIdentity.read(file).map(AgeIdentity::recipient))
        .contains(AgeEncryptionTest.RECIPIENT);
  }

  @Test
  void aMissingEmptyOrDamagedFileHasNoIdentity() throws Exception {
    assertThat(AgeIdentity.read(directory.resolve("missing"))).isEmpty();
    assertThat(AgeIdentity.read(file(""))).isEmpty();
    assertThat(AgeIdentity.read(file("AGE-SECRET-KEY-1"))).isEmpty();
    assertThat(AgeIdentity.read(file(AgeEncryptionTest.IDENTITY.replace("AFJD", "AFJJ"))))
        .isEmpty();
  }
}
