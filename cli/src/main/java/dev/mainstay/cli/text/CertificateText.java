package dev.mainstay.cli.text;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.certificates.CertificateList;
import dev.mainstay.cluster.certificates.CertificateList.Match;
import dev.mainstay.cluster.certificates.CertificateList.Row;
import dev.mainstay.cluster.certificates.CertificateList.Served;
import dev.mainstay.cluster.certificates.CertificateList.State;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;

/** A list of certificates as a table or as Prometheus metrics. */
public final class CertificateText {
  private CertificateText() {}

  /** For people: one line a certificate, then what is wrong. */
  public static Message table(CertificateList list) {
    Table table = new Table("NODE", "CERTIFICATE", "EXPIRES", "STATE", "SERVED", "ISSUER", "NAMES");
    for (Row row : list.rows()) {
      Certificate certificate = row.certificate();
      table.row(
          row.node(),
          row.name(),
          left(certificate.left(list.at())),
          state(row.state()),
          row.served().stream().map(CertificateText::served).collect(Collectors.joining(" ")),
          certificate.issuer().replaceFirst("^CN=", ""),
          certificate.authority()
              ? "(CA)"
              : certificate.names().isEmpty()
                  ? certificate.subject()
                  : String.join(" ", certificate.names()));
    }
    return ProblemText.below(table.toString(), list.problems());
  }

  private static String state(State state) {
    return state == State.VALID ? "ok" : state == State.ENDED ? "expired" : state.word();
  }

  private static String served(Served served) {
    return switch (served.match()) {
      case SAME -> String.valueOf(served.port());
      case OTHER -> served.port() + ":OTHER";
      case SILENT -> served.port() + ":closed";
      case UNKNOWN -> served.port() + ":?";
    };
  }

  /** In the largest unit that still tells something: {@code 364d}, {@code 5h}, {@code -3m}. */
  static String left(Duration left) {
    Duration size = left.abs();
    String text =
        size.toDays() >= 2
            ? size.toDays() + "d"
            : size.toHours() >= 2
                ? size.toHours() + "h"
                : size.toMinutes() >= 2 ? size.toMinutes() + "m" : size.toSeconds() + "s";
    return left.isNegative() ? "-" + text : text;
  }

  /** In Prometheus' text format; times are seconds since the epoch. */
  public static String metrics(ClusterSpec spec, CertificateList list) {
    StringBuilder text = new StringBuilder();
    String cluster = list.cluster().value();
    head(text, "mainstay_certificate_not_after_seconds", "When the certificate expires.");
    for (Row row : list.rows()) {
      text.append(
          "mainstay_certificate_not_after_seconds{%s,authority=\"%s\"} %d%n"
              .formatted(
                  labels(cluster, row),
                  row.certificate().authority(),
                  row.certificate().notAfter().getEpochSecond()));
    }
    head(
        text,
        "mainstay_certificate_served",
        "1 if the port serves the certificate on disk, 0 if it serves another one or none.");
    for (Row row : list.rows()) {
      for (Served served : row.served()) {
        if (served.match() != Match.UNKNOWN) {
          text.append(
              "mainstay_certificate_served{%s,port=\"%d\"} %d%n"
                  .formatted(
                      labels(cluster, row), served.port(), served.match() == Match.SAME ? 1 : 0));
        }
      }
    }
    head(text, "mainstay_certificates_host_seen", "1 if the host's certificates could be listed.");
    for (NodeSpec node : spec.nodes()) {
      boolean seen = list.rows().stream().anyMatch(row -> row.node().equals(node.name().value()));
      text.append(
          "mainstay_certificates_host_seen{cluster=\"%s\",node=\"%s\"} %d%n"
              .formatted(cluster, node.name(), seen ? 1 : 0));
    }
    head(text, "mainstay_certificates_listed_seconds", "When the certificates were listed.");
    text.append(
        "mainstay_certificates_listed_seconds{cluster=\"%s\"} %d%n"
            .formatted(cluster, list.at().getEpochSecond()));
    return text.toString();
  }

  private static void head(StringBuilder text, String metric, String help) {
    text.append(
        String.format(Locale.ROOT, "# HELP %s %s%n# TYPE %s gauge%n", metric, help, metric));
  }

  private static String labels(String cluster, Row row) {
    return "cluster=\"%s\",node=\"%s\",name=\"%s\",file=\"%s\""
        .formatted(cluster, row.node(), row.name(), row.file());
  }
}
