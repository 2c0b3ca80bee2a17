package dev.mainstay.controller.api;

import java.util.List;

/** A request for a certificate. Nodes write them, so only the user name is trusted. */
public record CertificateSigningRequest(Metadata metadata, Spec spec, Status status) {
  /** {@code request} is PEM in base64. */
  public record Spec(String signerName, String username, String request, List<String> usages) {}

  /** It has a condition once the request is approved or denied. */
  public record Status(List<Condition> conditions) {}

  public boolean isPendingFor(String signer) {
    return status.conditions().isEmpty() && spec.signerName().equals(signer);
  }
}
