package dev.mainstay.ssh;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.Base64;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.util.OpenSSHPrivateKeyUtil;
import org.bouncycastle.crypto.util.OpenSSHPublicKeyUtil;

/** An Ed25519 key pair in the formats of OpenSSH. */
public record GeneratedKey(String privateKey, String publicKey) {
  public static GeneratedKey create() {
    Ed25519PrivateKeyParameters key = new Ed25519PrivateKeyParameters(new SecureRandom());
    try {
      return new GeneratedKey(
          "-----BEGIN OPENSSH PRIVATE KEY-----\n"
              + Base64.getMimeEncoder(64, new byte[] {'\n'})
                  .encodeToString(OpenSSHPrivateKeyUtil.encodePrivateKey(key))
              + "\n-----END OPENSSH PRIVATE KEY-----\n",
          "ssh-ed25519 "
              + Base64.getEncoder()
                  .encodeToString(OpenSSHPublicKeyUtil.encodePublicKey(key.generatePublicKey()))
              + " mainstay");
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  @Override
  public String toString() {
    return publicKey;
  }
}
