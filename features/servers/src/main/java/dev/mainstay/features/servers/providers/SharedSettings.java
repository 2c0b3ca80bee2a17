package dev.mainstay.features.servers.providers;

import java.util.List;

/**
 * What all servers of a cluster need.
 *
 * @param allow the networks that may reach the TCP {@code ports}; empty for all
 * @param publicPorts the TCP ports that everyone may reach
 */
public record SharedSettings(
    String cluster,
    String clusterId,
    List<String> locations,
    List<String> allow,
    List<Integer> ports,
    List<Integer> publicPorts) {}
