package dev.mainstay.model;

/**
 * The name of a node's Node object. kubeadm gives a master's etcd member the same name. It does not
 * have to resolve; see {@link DnsName}.
 */
public record KubernetesName(String value) {
  @Override
  public String toString() {
    return value;
  }
}
