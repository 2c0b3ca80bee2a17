package dev.mainstay.cluster.access;

import dev.mainstay.controller.http.Tls;
import dev.mainstay.model.Failure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/**
 * A TLS configuration that uses the credentials of a kubeconfig and trusts only the cluster's CA.
 */
public final class ClientTls {
  private static final char[] IN_MEMORY = {};

  private final KeyManagerFactory keys;
  private final Collection<? extends Certificate> cas;

  private ClientTls(KeyManagerFactory keys, Collection<? extends Certificate> cas) {
    this.keys = keys;
    this.cas = cas;
  }

  /**
   * Reads {@code credentials}.
   *
   * @throws Failure.Failed if a part of them cannot be read
   */
  public static ClientTls of(Credentials credentials) {
    try {
      KeyStore own = KeyStore.getInstance("PKCS12");
      own.load(null, null);
      own.setKeyEntry(
          "client",
          privateKey(credentials.key().reveal()),
          IN_MEMORY,
          certificates(credentials.certificate()).toArray(Certificate[]::new));
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(own, IN_MEMORY);
      return new ClientTls(keys, certificates(credentials.authority()));
    } catch (GeneralSecurityException | IOException | IllegalArgumentException torn) {
      throw new Failure.Failed(
          AccessError.CREDENTIALS_INVALID,
          "the credentials from %s cannot be used: %s".formatted(credentials.from(), torn),
          "Run `kubeadm certs check-expiration` on that master to check its certificates.");
    }
  }

  /** A context with no sessions yet. */
  public SSLContext context() {
    return Tls.context(keys.getKeyManagers(), cas);
  }

  private static Collection<? extends Certificate> certificates(String base64)
      throws GeneralSecurityException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(Base64.getDecoder().decode(base64)));
  }

  /** kubeadm writes keys as PKCS#1 or SEC 1, which the JDK does not read. */
  private static PrivateKey privateKey(byte[] base64) throws GeneralSecurityException, IOException {
    try (PEMParser pem =
        new PEMParser(
            new InputStreamReader(
                new ByteArrayInputStream(Base64.getDecoder().decode(base64)),
                StandardCharsets.US_ASCII))) {
      Object read = pem.readObject();
      PrivateKeyInfo key =
          read instanceof PEMKeyPair pair
              ? pair.getPrivateKeyInfo()
              : read instanceof PrivateKeyInfo plain ? plain : null;
      if (key == null) {
        throw new IOException("no private key was found");
      }
      boolean rsa =
          key.getPrivateKeyAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption);
      return KeyFactory.getInstance(rsa ? "RSA" : "EC")
          .generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
    }
  }
}
