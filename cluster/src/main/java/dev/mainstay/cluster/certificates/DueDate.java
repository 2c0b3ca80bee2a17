package dev.mainstay.cluster.certificates;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides when a certificate is due for renewal: 30 days before it expires, or when a third of its
 * validity remains, whichever is later. A certificate that is valid for only minutes is therefore
 * not renewed by every run. Nodes apply the same rule in {@code prelude-expiry.sh}.
 *
 * @param within a period before expiry that the user chose; empty for the default rule
 */
record DueDate(Optional<Duration> within) {
  static final DueDate RULE = new DueDate(Optional.empty());
  private static final Duration SPAN = Duration.ofDays(30);
  // kubeadm and Kubernetes set the start of a certificate back by this much
  private static final Duration BACKDATED = Duration.ofMinutes(5);
  private static final int OF_LIFE = 3;

  // kubelets renew their own when 10 to 30 percent of its life is left (client-go,
  // util/certificate, nextRotationDeadline): one with less than this has failed to
  private static final int OF_KUBELETS_LIFE = 20;

  boolean isDue(Certificate certificate, Instant now) {
    Duration span = within.orElse(shorter(certificate, OF_LIFE));
    return certificate.left(now).compareTo(span) < 0;
  }

  /**
   * Whether a kubelet should have renewed its certificate long ago; {@link #within} is not asked.
   */
  static boolean isOverdueOfKubelet(Certificate certificate, Instant now) {
    return certificate.left(now).compareTo(shorter(certificate, OF_KUBELETS_LIFE)) < 0;
  }

  private static Duration shorter(Certificate certificate, int part) {
    Duration life = certificate.life();
    Duration share = (life.compareTo(BACKDATED) > 0 ? life.minus(BACKDATED) : life).dividedBy(part);
    return share.compareTo(SPAN) < 0 ? share : SPAN;
  }
}
