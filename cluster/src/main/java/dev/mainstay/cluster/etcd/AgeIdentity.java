package dev.mainstay.cluster.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.exceptionfactory.jagged.x25519.X25519KeyFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Secret;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;

/**
 * An X25519 key pair of {@code age}.
 *
 * @param recipient the public key, {@code age1...}
 */
public record AgeIdentity(Secret privateKey, String recipient) {
  public static AgeIdentity generate() {
    try {
      KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
      return new AgeIdentity(Secret.of(text(pair.getPrivate())), text(pair.getPublic()));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java runtime has no X25519", missing);
    }
  }

  /** The first identity in {@code file}; empty if the file is unreadable or has no valid one. */
  public static Optional<AgeIdentity> read(Path file) {
    try {
      Secret privateKey = AgeEncryption.identities(file).getFirst();
      Key publicKey =
          new X25519KeyFactory().translateKey(new SecretKeySpec(privateKey.reveal(), "X25519"));
      return Optional.of(new AgeIdentity(privateKey, text(publicKey)));
    } catch (Failure.Usage | GeneralSecurityException | IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  /** The content of a key file, as {@code age-keygen} writes it. It contains the private key. */
  public String fileText() {
    return "# public key: " + recipient + "\n" + new String(privateKey.reveal(), US_ASCII) + "\n";
  }

  private static String text(Key key) {
    return new String(key.getEncoded(), US_ASCII);
  }
}
