package dev.mainstay.cluster.certificates;

import dev.mainstay.model.Worded;

/** The kubelet certificates that Mainstay renews when the kubelet does not. */
public enum KubeletCertificate implements Worded {
  /** By which it speaks to the API; kubelet renews it itself as long as it and the API work. */
  CLIENT(HostCertificates.KUBELET_CLIENT),
  /** What its own port serves; signed by kubelet itself, for a year, and never renewed by it. */
  SERVER(HostCertificates.KUBELET_SERVER);

  private final String file;

  KubeletCertificate(String file) {

    this.file = file;
  }

  String file() {
    return file;
  }
}
