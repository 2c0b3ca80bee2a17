package dev.mainstay.model;

/** A set of security settings that a cluster file selects by name. */
public enum Profile implements Worded {
  /** The defaults of kubeadm. */
  NONE,
  /** The settings of the CIS Kubernetes Benchmark that do not affect workloads. */
  BASELINE,
  /** Everything that the automated checks of the CIS Kubernetes Benchmark require. */
  CIS
}
