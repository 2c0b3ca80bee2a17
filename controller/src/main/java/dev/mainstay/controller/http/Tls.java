package dev.mainstay.controller.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Builds a TLS context from the result of {@link Access#issueCredentials}. */
final class Tls {
  private static final Pattern BLOCK = Pattern.compile("-----BEGIN [A-Z ]+-----([^-]+)-----END");

  private Tls() {}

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
        certificates.add(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(block)));
      }
      // The stores stay in memory. PKCS #12 would spend time on deriving a key from the password.
      KeyStore own = emptyStore();
      own.setKeyEntry(
          "controller",
          KeyFactory.getInstance(certificates.getFirst().getPublicKey().getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(blocks.getFirst())),
          new char[0],
          new X509Certificate[] {certificates.removeFirst()});
      KeyStore trusted = emptyStore();
      for (X509Certificate ca : certificates) {
        trusted.setCertificateEntry("ca" + trusted.size(), ca);
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, new char[0]);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException invalid) {
      throw new IllegalStateException(
          "cannot use the credentials: " + invalid.getMessage(), invalid);
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }
}
