package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.KeyPair;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.signature.BuiltinSignatures;
import org.apache.sshd.common.signature.Signature;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("openssh")
@Tag("openssl")
final class KeyFormatsIT {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ssh-keygen -t ed25519 -a 1 -N sesame -f",
        "ssh-keygen -t ecdsa -m PEM -N sesame -f",
        "ssh-keygen -t rsa -b 1024 -m PEM -N sesame -f",
        "ssh-keygen -t ecdsa -m PKCS8 -N sesame -f",
        "openssl genpkey -algorithm ed25519 -out",
        "openssl genpkey -algorithm ed25519 -aes256 -pass pass:sesame -out"
      })
  void readsAKeyPairThatSigns(String command, @TempDir Path directory) throws Exception {
    assertThat(
            new ProcessBuilder((command + " key").split(" ", -1))
                .directory(directory.toFile())
                .start()
                .waitFor())
        .isZero();
    PrivateKeys.Key key =
        PrivateKeys.read(directory.resolve("key"), FilePasswordProvider.of("sesame"));
    assertThat(key.problem()).isEmpty();
    KeyPair pair = key.pair().orElseThrow();
    Signature signature = BuiltinSignatures.fromFactoryName(KeyUtils.getKeyType(pair)).create();
    signature.initSigner(null, pair.getPrivate());
    byte[] signed = signature.sign(null);
    signature.initVerifier(null, pair.getPublic());
    assertThat(signature.verify(null, signed)).isTrue();
  }
}
