package dev.mainstay.cluster.certificates;

import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Worded;
import java.time.Instant;
import java.util.List;

/**
 * All certificates and kubeconfigs of a cluster.
 *
 * @param at when they were inspected
 * @param rows by node in the file's order, then by file
 * @param unreachable the hosts that could not be inspected, with the reason
 */
public record CertificateList(
    ClusterName cluster,
    Instant at,
    List<Row> rows,
    List<Problem> problems,
    List<Failure> unreachable) {
  public CertificateList {
    rows = List.copyOf(rows);
    problems = List.copyOf(problems);
    unreachable = List.copyOf(unreachable);
  }

  /**
   * One certificate.
   *
   * @param name kubeadm's name of it, where it has one: {@code apiserver}, {@code admin.conf}
   * @param served what each port that should present it actually presents
   */
  public record Row(
      String node,
      String name,
      String file,
      Certificate certificate,
      State state,
      List<Served> served) {
    public Row {
      served = List.copyOf(served);
    }
  }

  /** Whether a certificate is valid, due for renewal or expired. */
  public enum State implements Worded {
    VALID,
    /** To be renewed; of an authority: to be thought of. */
    DUE,
    ENDED
  }

  /** The certificate that a port actually presents. */
  public record Served(int port, Match match) {}

  /** How the certificate on a port compares with the one on disk. */
  public enum Match implements Worded {
    SAME,
    /** Another certificate than the one on disk. */
    OTHER,
    /** Nothing: nobody listens, or not with TLS. */
    SILENT,
    /** The host has no openssl to look with. */
    UNKNOWN
  }
}
