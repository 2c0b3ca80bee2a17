package dev.mainstay.model;

/**
 * The DNS domain of a cluster's node names. It is short enough for a full node name to fit into a
 * label value ({@link NodeName#MAX_FULL_LENGTH}).
 */
public record Domain(String value) {
  private static final int MAX_LENGTH = NodeName.MAX_FULL_LENGTH - 2;

  public Domain {
    if (!isValid(value)) {
      throw new IllegalArgumentException("not a DNS domain: " + value);
    }
  }

  /** Whether {@code value} can be a cluster's domain. */
  public static boolean isValid(String value) {
    // Resolvers answer for *.localhost themselves, and read a number as part of an IP address.
    return !value.matches("localhost|[0-9]+")
        && value.length() <= MAX_LENGTH
        && HostNames.isDnsName(value);
  }

  /**
   * Whether it is, or lies in, the domain that Kubernetes' own DNS answers for: pods would not find
   * the cluster's names.
   */
  public static boolean isOfServices(String value) {
    return value.equals("cluster.local") || value.endsWith(".cluster.local");
  }

  /** The name of the cluster's one endpoint, which is 127.0.0.1 on every node. */
  public String endpointName() {
    return "api." + value;
  }

  @Override
  public String toString() {
    return value;
  }
}
