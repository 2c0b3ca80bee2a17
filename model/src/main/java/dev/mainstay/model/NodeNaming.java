package dev.mainstay.model;

/** How the Node objects and etcd members of a cluster are named. */
public enum NodeNaming implements Worded {
  /** With the cluster's domain: {@code m1.demo.internal}. */
  FULL,
  /** Without a domain, as kubeadm names nodes after their hostnames: {@code m1}. */
  SHORT;

  /** What follows the name from the cluster file in the name of a Node. May be empty. */
  public String suffix(Domain domain) {
    return this == FULL ? "." + domain : "";
  }
}
