package dev.mainstay.operations.json;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.certificates.CertificateList;
import java.time.Instant;
import java.util.List;

/** The output of {@code certs list}. */
public record CertificatesJson(
    String cluster, List<Item> certificates, List<ProblemJson> problems) {
  /** One certificate on one node. */
  public record Item(
      String node,
      String name,
      String file,
      boolean authority,
      String subject,
      String issuer,
      List<String> names,
      String notBefore,
      String notAfter,
      long days,
      String state,
      String sha256,
      List<Port> served) {}

  /** Whether a port presents the certificate that is on disk. */
  public record Port(int port, String match) {}

  public static CertificatesJson of(CertificateList list) {
    return new CertificatesJson(
        list.cluster().value(),
        list.rows().stream().map(row -> item(row, list.at())).toList(),
        ProblemJson.of(list.problems(), list.unreachable()));
  }

  private static Item item(CertificateList.Row row, Instant now) {
    Certificate certificate = row.certificate();
    return new Item(
        row.node(),
        row.name(),
        row.file(),
        certificate.authority(),
        certificate.subject(),
        certificate.issuer(),
        certificate.names(),
        certificate.notBefore().toString(),
        certificate.notAfter().toString(),
        certificate.left(now).toDays(),
        row.state().word(),
        certificate.sha256(),
        row.served().stream()
            .map(served -> new Port(served.port(), served.match().word()))
            .toList());
  }
}
