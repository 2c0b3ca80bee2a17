package dev.mainstay.controller.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Reads certificates, and builds TLS contexts from them. */
public final class Tls {
  private static final Pattern BLOCK = Pattern.compile("-----BEGIN [A-Z ]+-----([^-]+)-----END");

  private Tls() {}

  /** A context for the result of {@link Access#issueCredentials}. */
  static SSLContext context(String pem) {
    List<byte[]> blocks =
        BLOCK
            .matcher(pem)
            .results()
            .map(block -> Base64.getMimeDecoder().decode(block.group(1)))
            .toList();
    if (blocks.size() < 3) {
      throw new IllegalStateException("the credentials are incomplete");
    }
    try {
      List<X509Certificate> certificates = new ArrayList<>();
      for (byte[] block : blocks.subList(1, blocks.size())) {
        certificates.add(certificate(block));
      }
      // The stores stay in memory. PKCS #12 would spend time on deriving a key from the password.
      KeyStore own = emptyStore();
      own.setKeyEntry(
          "controller",
          KeyFactory.getInstance(certificates.getFirst().getPublicKey().getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(blocks.getFirst())),
          new char[0],
          new X509Certificate[] {certificates.removeFirst()});

      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, new char[0]);
      return context(keys.getKeyManagers(), certificates);
    } catch (GeneralSecurityException | IOException invalid) {
      throw new IllegalStateException(
          "cannot use the credentials: " + invalid.getMessage(), invalid);
    }
  }

  /** A context that presents the certificates of {@code keys}, and trusts only {@code cas}. */
  public static SSLContext context(
      KeyManager @Nullable [] keys, Collection<? extends Certificate> cas) {
    try {
      KeyStore trusted = emptyStore();
      for (Certificate ca : cas) {
        trusted.setCertificateEntry("ca" + trusted.size(), ca);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }

  /** The first certificate in {@code encoded}, which is in PEM or DER. */
  public static X509Certificate certificate(byte[] encoded) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }
}
