package dev.mainstay.bundle.download;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The CAs that downloads trust: those of the operating system, of {@code SSL_CERT_FILE} and {@code
 * SSL_CERT_DIR}, and of the Java installation. The Java in Mainstay's packages has none of its own.
 */
public final class TrustedCas {
  /** Debian and Ubuntu; Red Hat, old and new; SUSE; Alpine and macOS. */
  private static final List<Path> SYSTEM_FILES =
      Stream.of(
              "/etc/ssl/certs/ca-certificates.crt",
              "/etc/pki/tls/certs/ca-bundle.crt",
              "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
              "/etc/ssl/ca-bundle.pem",
              "/etc/ssl/cert.pem")
          .map(Path::of)
          .toList();

  private static final List<String> SYSTEM_STORES = List.of("Windows-ROOT", "KeychainStore-ROOT");
  private static final Pattern PEM =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

  private TrustedCas() {}

  /**
   * A TLS context that trusts all of them.
   *
   * @throws BundleException if {@code SSL_CERT_FILE} names a file without certificates
   */
  public static SSLContext context(Map<String, String> environment) {
    return only(all(environment, SYSTEM_FILES));
  }

  /** A TLS context that trusts {@code cas} and no other CA. */
  public static SSLContext only(Collection<? extends Certificate> cas) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (Certificate certificate : cas) {
        store.setCertificateEntry("ca" + store.size(), certificate);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }

  static Set<Certificate> all(Map<String, String> environment, List<Path> systemFiles) {
    Set<Certificate> all = new HashSet<>(ofJava());
    systemFiles.forEach(file -> all.addAll(inFile(file)));
    SYSTEM_STORES.forEach(type -> all.addAll(inStore(type)));
    String file = environment.getOrDefault("SSL_CERT_FILE", "");
    List<Certificate> named = file.isEmpty() ? List.of() : inFile(Path.of(file));
    if (!file.isEmpty() && named.isEmpty()) {
      throw new BundleException(
          BundleError.CA_FILE_INVALID,
          "SSL_CERT_FILE",
          file + " cannot be read or contains no PEM certificate",
          "Set the variable to the path of a PEM file that contains CA certificates, or unset it.");
    }
    all.addAll(named);
    for (String directory :
        environment.getOrDefault("SSL_CERT_DIR", "").split(File.pathSeparator, -1)) {
      if (!directory.isEmpty()) {
        all.addAll(inDirectory(Path.of(directory)));
      }
    }
    return all;
  }

  private static List<Certificate> ofJava() {
    try {
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init((KeyStore) null);
      return List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers());
    } catch (GeneralSecurityException unusable) {
      return List.of();
    }
  }

  private static List<Certificate> inStore(String type) {
    try {
      KeyStore store = KeyStore.getInstance(type);
      store.load(null, null);
      List<Certificate> found = new ArrayList<>();
      for (String alias : Collections.list(store.aliases())) {
        found.add(store.getCertificate(alias));
      }
      return found.stream().filter(Objects::nonNull).toList();
    } catch (GeneralSecurityException | IOException otherSystem) {
      return List.of();
    }
  }

  private static List<Certificate> inDirectory(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isRegularFile).flatMap(file -> inFile(file).stream()).toList();
    } catch (IOException ignoredAsByOpenSsl) {
      return List.of();
    }
  }

  /** Parses one certificate at a time: bundles have comments, and some that Java rejects. */
  private static List<Certificate> inFile(Path file) {
    List<Certificate> found = new ArrayList<>();
    Matcher pem;
    try {
      pem = PEM.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (IOException unreadable) {
      return found;
    }
    while (pem.find()) {
      try {
        found.add(
            CertificateFactory.getInstance("X.509")
                .generateCertificate(
                    new ByteArrayInputStream(pem.group().getBytes(StandardCharsets.ISO_8859_1))));
      } catch (CertificateException rejected) {
        // The other certificates in the file are still valid.
      }
    }
    return found;
  }
}
