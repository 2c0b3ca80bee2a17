package dev.mainstay.model;

import java.time.Duration;
import java.util.List;

/**
 * Settings for the certificates that kubeadm issues.
 *
 * @param validity how long certificates are valid; a change applies from their next renewal
 * @param caValidity how long the CA certificates are valid; they are issued once, when the cluster
 *     is created
 * @param certSANs additional names and addresses for the API server certificate
 */
public record CertificateSpec(
    Duration validity, Duration caValidity, List<String> certSANs, Renewal renewal) {
  /** Who renews certificates. */
  public enum Renewal implements Worded {
    /** The nodes, by themselves. */
    AUTOMATIC,
    /** Only a command on the control machine. */
    MANUAL
  }

  /** kubeadm's own: a year, and ten years. */
  public static final CertificateSpec DEFAULT =
      new CertificateSpec(
          Duration.ofDays(365),
          Duration.ofDays(3650),
          List.of(),
          CertificateSpec.Renewal.AUTOMATIC);

  public CertificateSpec {
    certSANs = List.copyOf(certSANs);
  }

  /**
   * The validity of a kubelet certificate that Mainstay signs. Kubernetes signs them for a year.
   */
  public Duration kubeletValidity() {
    return validity.compareTo(DEFAULT.validity) < 0 ? validity : DEFAULT.validity;
  }

  /** Shorter ones would end before the cluster is made. */
  public static final Duration SHORTEST = Duration.ofSeconds(15);
}
