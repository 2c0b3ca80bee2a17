package dev.mainstay.ssh.mina;

import dev.mainstay.ssh.config.Destination;
import dev.mainstay.ssh.config.HostPattern;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.sshd.client.config.hosts.KnownHostEntry;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.signature.BuiltinSignatures;
import org.apache.sshd.common.signature.Signature;

/** Mutable (a cache): the host keys that the user trusts in OpenSSH's known_hosts files. */
final class UserKnownHosts {
  private final Map<Path, List<KnownHostEntry>> files = new ConcurrentHashMap<>();

  /**
   * The known_hosts entries for one host.
   *
   * @param authorities the CA keys from {@code @cert-authority} lines
   */
  record Entries(
      String host, List<PublicKey> keys, List<PublicKey> authorities, List<PublicKey> revoked) {
    static final Entries NONE = new Entries("", List.of(), List.of(), List.of());

    /** Whether the host's key or certificate is trusted. */
    boolean vouchFor(PublicKey presented) {
      return contains(keys, plain(presented))
          || (presented instanceof OpenSshCertificate certificate && isValid(certificate));
    }

    boolean revoke(PublicKey presented) {
      return contains(revoked, plain(presented))
          || (presented instanceof OpenSshCertificate certificate
              && contains(revoked, certificate.getCaPubKey()));
    }

    // checked here because only some of MINA's key exchanges check a certificate
    private boolean isValid(OpenSshCertificate certificate) {
      if (certificate.getType() != OpenSshCertificate.Type.HOST
          || !contains(authorities, certificate.getCaPubKey())
          || !OpenSshCertificate.isValidNow(certificate)
          || !HostPattern.matches(List.copyOf(certificate.getPrincipals()), host)) {
        return false;
      }
      try {
        Signature verifier =
            BuiltinSignatures.fromFactoryName(certificate.getSignatureAlgorithm()).create();
        verifier.initVerifier(null, certificate.getCaPubKey());
        verifier.update(null, certificate.getMessage());
        return verifier.verify(null, certificate.getSignature());
      } catch (Exception unverifiable) {
        // MINA declares nothing narrower
        return false;
      }
    }
  }

  /** The key itself, without a certificate around it. */
  static PublicKey plain(PublicKey key) {
    return key instanceof OpenSshCertificate certificate ? certificate.getCertPubKey() : key;
  }

  static boolean contains(List<PublicKey> keys, PublicKey key) {
    return keys.stream().anyMatch(one -> KeyUtils.compareKeys(one, key));
  }

  /** As in OpenSSH, the entries without a port apply where there are none for the host's port. */
  Entries find(Destination.TrustedKeys where) {
    Entries exact = find(where, _ -> true);
    if (where.port() == 22 || !exact.keys().isEmpty() || !exact.authorities().isEmpty()) {
      return exact;
    }
    Entries plain = find(new Destination.TrustedKeys(where.files(), where.host(), 22), _ -> true);
    plain.revoked().addAll(exact.revoked());
    return plain;
  }

  /** Only the revoked keys, which spares comparing the host with every hashed entry. */
  Entries findRevoked(Destination.TrustedKeys where) {
    return find(where, entry -> "revoked".equals(entry.getMarker()));
  }

  private Entries find(Destination.TrustedKeys where, Predicate<KnownHostEntry> wanted) {
    Entries found =
        new Entries(where.host(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    String listed = where.port() == 22 ? where.host() : "[" + where.host() + "]:" + where.port();
    for (Path file : where.files()) {
      for (KnownHostEntry entry : files.computeIfAbsent(file, UserKnownHosts::read)) {
        if (wanted.test(entry) && matches(entry, where, listed.toLowerCase(Locale.ROOT))) {
          List<PublicKey> kind =
              switch (Optional.ofNullable(entry.getMarker()).orElse("")) {
                case "" -> found.keys();
                case "cert-authority" -> found.authorities();
                case "revoked" -> found.revoked();
                default -> new ArrayList<>();
              };
          key(entry).ifPresent(kind::add);
        }
      }
    }
    return found;
  }

  /** In OpenSSH a wildcard also matches {@code [host]:port}. In MINA it implies port 22. */
  private static boolean matches(
      KnownHostEntry entry, Destination.TrustedKeys where, String listed) {
    return entry.isHostMatch(where.host(), where.port())
        || (entry.getPatterns() != null
            && entry.getPatterns().size() == 1
            && entry.getPatterns().stream()
                .anyMatch(its ->
                    !its.isNegated()
                        && its.getPort() == 0
                        && its.getPattern().matcher(listed).matches()));
  }

  private static Optional<PublicKey> key(KnownHostEntry entry) {
    try {
      return Optional.ofNullable(entry.getKeyEntry().resolvePublicKey(null, null, null));
    } catch (IOException | GeneralSecurityException | RuntimeException unsupported) {
      return Optional.empty();
    }
  }

  /** As OpenSSH does, this skips a file or a line that cannot be read. */
  private static List<KnownHostEntry> read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
          .lines()
          .flatMap(line -> parse(line).stream())
          .toList();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  private static Optional<KnownHostEntry> parse(String line) {
    try {
      return Optional.ofNullable(KnownHostEntry.parseKnownHostEntry(line));
    } catch (RuntimeException malformed) {
      return Optional.empty();
    }
  }
}
