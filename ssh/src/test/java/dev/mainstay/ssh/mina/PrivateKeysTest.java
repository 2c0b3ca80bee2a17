package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Passphrases;
import dev.mainstay.ssh.config.Destination.Identities;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyPairResourceWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrivateKeysTest {
  @TempDir Path folder = Path.of("");

  private int read(String name, String text) throws IOException {
    Path key = Files.writeString(folder.resolve(name), text);
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    Identities named =
        new Identities(
            Identities.Origin.CLUSTER_FILE, List.of(key), List.of(), false, Optional.empty());
    return new PrivateKeys(Passphrases.NONE, Optional.empty()).load(named, false, "m1").size();
  }

  @Test
  void readsAKeyHoweverItWasCopied() throws Exception {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    OpenSSHKeyPairResourceWriter.INSTANCE.writePrivateKey(
        TestServer.key("ssh-ed25519"), "ada", null, written);
    String key = written.toString(StandardCharsets.UTF_8);
    List<String> copies =
        List.of(key, key.replace("\n", "\r\n"), "\ufeff" + key, key.strip(), "\n" + key.indent(2));
    for (String copy : copies) {
      assertThat(read("id", copy)).isEqualTo(1);
    }
  }

  @Test
  void saysHowToTurnAKeyOfPuttyIntoOneOfOpenSsh() {
    assertThatThrownBy(() -> read("id.ppk", "PuTTY-User-Key-File-3: ssh-ed25519\n"))
        .isInstanceOf(Failure.Unreachable.class)
        .extracting(failure -> ((Failure) failure).advice())
        .asString()
        .contains("puttygen " + folder.resolve("id.ppk"));
  }
}
