package dev.mainstay.features.servers.providers;

/**
 * Something other than a server that Mainstay has created.
 *
 * @param name includes its kind, as in {@code network mainstay-demo}
 */
public record Resource(String id, String name, String clusterId) {}
