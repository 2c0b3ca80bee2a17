package dev.mainstay.model;

/**
 * The fully qualified name that resolves to a node's address. It is used in URLs, certificates,
 * /etc/hosts and the proxy configuration; see also {@link KubernetesName}.
 */
public record DnsName(String value) {
  @Override
  public String toString() {
    return value;
  }
}
