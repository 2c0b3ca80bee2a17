package dev.mainstay.cluster.access;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a client needs to access a cluster: the CA to trust and a client certificate.
 *
 * @param person the subject of the certificate; empty for kubeadm's administrator
 * @param from the master that provided them
 * @param authority the cluster's CA certificate, as base64-encoded PEM
 * @param certificate the client certificate, in the same encoding
 * @param key the private key, in the same encoding
 */
public record Credentials(
    Optional<UserIdentity> person,
    NodeName from,
    String authority,
    String certificate,
    Secret key) {
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----");

  /** The client certificate, read. */
  public Certificate clientCertificate() {
    return Certificate.decode(certificate)
        .orElseThrow(() ->
            new Failure.Failed(
                AccessError.CREDENTIALS_INVALID,
                from + " returned a client certificate that cannot be parsed",
                "Run `kubeadm certs check-expiration` on that master to check its certificates."));
  }

  /** What tells this cluster from another one of the same name: its digest, begun. */
  String authorityId() {
    String digest = HostFile.sha256(plainAuthority().getBytes(StandardCharsets.US_ASCII));
    // with the word: digits alone may be a number to another reader of YAML
    return "sha256:" + digest.substring(0, 16);
  }

  /**
   * The authority's certificate alone, written as kubeadm writes it into admin.conf. A master's
   * ca.crt, which people's kubeconfigs have, may say more: openssl's text before it, or further
   * certificates. The digest is of this text, and not of the certificate's bytes, because it is in
   * people's kubeconfigs like that.
   */
  private String plainAuthority() {
    try {
      String pem = new String(Base64.getDecoder().decode(authority), StandardCharsets.ISO_8859_1);
      Matcher matcher = CERTIFICATE.matcher(pem);
      if (!matcher.find()) {
        return authority;
      }
      byte[] der = Base64.getMimeDecoder().decode(matcher.group(1));
      return base64(ClientKey.pem("CERTIFICATE", der));
    } catch (IllegalArgumentException torn) {
      return authority;
    }
  }

  String keyText() {
    return new String(key.reveal(), StandardCharsets.US_ASCII);
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }
}
