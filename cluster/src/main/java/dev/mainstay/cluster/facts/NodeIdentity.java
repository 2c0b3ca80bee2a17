package dev.mainstay.cluster.facts;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.controller.api.GoJson;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * Identifies the node and the cluster that a host belongs to. It is stored in {@code
 * /etc/mainstay/node.json}.
 *
 * @param clusterId generated once, when the cluster is created
 * @param cluster the cluster's name
 * @param node the node's short name
 * @param role {@code master} or {@code worker}
 * @param machineId the ID of the machine that became the node; empty if it was not recorded
 */
public record NodeIdentity(
    String clusterId, String cluster, String node, String role, String machineId) {
  public static final String PATH = "/etc/mainstay/node.json";

  public HostFile file() {
    return new HostFile(
        PATH,
        "644",
        JsonMapper.shared()
                .writeValueAsString(
                    new TreeMap<>(
                        Map.of(
                            "clusterId",
                            clusterId,
                            "cluster",
                            cluster,
                            "node",
                            node,
                            "role",
                            role,
                            "machineId",
                            machineId)))
            + "\n");
  }

  /** The identity that {@code json} spells, or empty where it is torn. */
  public static Optional<NodeIdentity> parse(String json) {
    return GoJson.tryRead(json, NodeIdentity.class)
        .filter(identity -> !identity.clusterId().isEmpty());
  }
}
