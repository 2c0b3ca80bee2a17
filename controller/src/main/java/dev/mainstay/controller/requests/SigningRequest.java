package dev.mainstay.controller.requests;

import dev.mainstay.controller.api.CertificateSigningRequest;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.CertificationRequest;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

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

  static Optional<SigningRequest> of(CertificateSigningRequest request) {
    return parse(
        new String(
            Base64.getDecoder().decode(request.spec().request()), StandardCharsets.US_ASCII));
  }

  /** Reads a text that is exactly one request in PEM; empty for any other text. */
  private static Optional<SigningRequest> parse(String pem) {
    try (PemReader reader = new PemReader(new StringReader(pem))) {
      PemObject block = reader.readPemObject();
      // With a second block the signer might read another request than this one.
      if (block == null
          || !block.getType().equals("CERTIFICATE REQUEST")
          || pem.indexOf("-----BEGIN") != pem.lastIndexOf("-----BEGIN")) {
        return Optional.empty();
      }
      CertificationRequestInfo request =
          CertificationRequest.getInstance(block.getContent()).getCertificationRequestInfo();
      List<String> names = new ArrayList<>();
      for (ASN1Encodable encoded :
          Objects.<ASN1Set>requireNonNullElse(request.getAttributes(), new DERSet())) {
        Attribute attribute = Attribute.getInstance(encoded);
        if (!attribute.getAttrType().equals(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest)) {
          continue;
        }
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
    } catch (IOException | RuntimeException malformed) {
      // The parser has many kinds of unchecked exceptions.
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
