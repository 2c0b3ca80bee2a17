package dev.mainstay.cluster.certificates.serving;

import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;

/**
 * What a PKCS #10 request asks to have certified. The signature is not checked here: the API server
 * does that when it accepts the request.
 *
 * @param subject as RFC 2253 writes it
 * @param names the subject's alternative names: {@code DNS:name}, {@code IP:address}, or {@code
 *     other:name} for any other type
 */
record SigningRequest(String subject, List<String> names) {
  SigningRequest {
    names = List.copyOf(names);
  }

  /** Reads a text that is exactly one request in PEM; empty for any other text. */
  static Optional<SigningRequest> parse(String pem) {
    try (PEMParser parser = new PEMParser(new StringReader(pem))) {
      // With a second block the signer might read another request than this one.
      if (pem.indexOf("-----BEGIN") != pem.lastIndexOf("-----BEGIN")
          || !(parser.readObject() instanceof PKCS10CertificationRequest request)) {
        return Optional.empty();
      }
      List<String> names = new ArrayList<>();
      for (Attribute attribute :
          request.getAttributes(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest)) {
        for (ASN1Encodable extensions : attribute.getAttributeValues()) {
          GeneralNames found =
              GeneralNames.fromExtensions(
                  Extensions.getInstance(extensions), Extension.subjectAlternativeName);
          for (GeneralName name : found == null ? new GeneralName[0] : found.getNames()) {
            names.add(text(name));
          }
        }
      }
      return Optional.of(
          new SigningRequest(
              new X500Principal(request.getSubject().getEncoded()).getName(), names));
    } catch (IOException | IllegalArgumentException | IllegalStateException malformed) {
      return Optional.empty();
    }
  }

  private static String text(GeneralName name) throws UnknownHostException {
    return switch (name.getTagNo()) {
      case GeneralName.dNSName -> "DNS:" + name.getName();
      case GeneralName.iPAddress ->
          "IP:"
              + InetAddress.getByAddress(ASN1OctetString.getInstance(name.getName()).getOctets())
                  .getHostAddress();
      default -> "other:" + name.getName();
    };
  }
}
