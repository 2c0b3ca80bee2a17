package dev.mainstay.features.servers.providers;

import java.util.Map;

/**
 * A request for one server.
 *
 * @param group servers of one group should not share a physical host
 * @param sshKey Mainstay's public key, which the user data also has
 * @param userData for cloud-init; it contains a private key
 */
public record ServerOrder(
    String name,
    String group,
    String type,
    String location,
    String image,
    Map<String, String> labels,
    String sshKey,
    String userData) {
  public String cluster() {
    return labels.getOrDefault(Provider.CLUSTER, "");
  }

  public String clusterId() {
    return labels.getOrDefault(Provider.ID, "");
  }

  @Override
  public String toString() {
    return name;
  }
}
