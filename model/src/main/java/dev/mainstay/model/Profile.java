package dev.mainstay.model;

import java.util.Locale;

/** A set of security settings that a cluster file selects by name. */
public enum Profile {
  /** The defaults of kubeadm. */
  NONE,
  /** The settings of the CIS Kubernetes Benchmark that do not affect workloads. */
  BASELINE,
  /** Everything that the automated checks of the CIS Kubernetes Benchmark require. */
  CIS;

  /** As the cluster file spells it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
