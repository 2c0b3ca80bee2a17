package dev.mainstay.cluster.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.model.components.EncryptionFile;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class KeyScriptsIT extends ScriptSandbox {
  /** Generates the key $key, and makes it the one that writes. */
  private String encrypt() throws IOException {
    return """
    key=$(%s 1)
    %s $key > /run/lines
    %s $(sha256sum < /run/lines | cut -c1-64) $key identity < /run/lines > /dev/null
    """
        .formatted(
            script("encryption/generate-key"),
            script("encryption/export-keys"),
            script("encryption/set-providers"));
  }

  @Test
  void onlyRootCanReadTheKeyAndTheReportDoesNotContainIt() throws Exception {
    Result result =
        sandbox(
            encrypt() + "stat -c %a " + EncryptionFile.PATH + "\n" + script("encryption/state"));
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .matches("600\nencryption-providers (key-1-[0-9a-f]{12}) identity\nencryption-key \\1\n");
  }

  @Test
  void aFileWithADamagedKeyCountsAsMissingAndTheKeyIsStillAvailable() throws Exception {
    Result result =
        sandbox(
            encrypt()
                + "sed -i 's/secret: \"./secret: \"_/' "
                + EncryptionFile.PATH
                + "\n"
                + script("encryption/state"));
    assertThat(result.out()).matches("encryption-key key-1-[0-9a-f]{12}\n");
  }

  @Test
  void theUsersOwnFileIsRecognized() throws Exception {
    Result result =
        sandbox(
            "mkdir -p /etc/kubernetes/pki/encryption; echo 'providers: []' > "
                + EncryptionFile.PATH
                + "\n"
                + script("encryption/state"));
    assertThat(result.out()).isEqualTo("encryption-foreign 1\n");
  }

  @Test
  void aKeyThatDidNotArriveChangesNothing() throws Exception {
    Result result =
        sandbox(
            encrypt()
                + fed("encryption/set-providers", "", "key-2-ab", "identity")
                + "\n"
                + script("encryption/state"));
    assertThat(result.err()).contains("key-2-ab did not arrive");
    assertThat(result.out()).startsWith("encryption-providers key-1-");
  }
}
