package dev.mainstay.server.http;

import dev.mainstay.server.storage.Words;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The user who sends a request.
 *
 * @param roles by the name of the cluster, or {@link #ALL}
 */
public record Caller(String name, Map<String, Role> roles) {
  /** Stands for every cluster. The admin of every cluster also administers the server. */
  public static final String ALL = "*";

  public Caller {
    roles = Map.copyOf(roles);
  }

  public Optional<Role> roleIn(String cluster) {
    return Stream.of(cluster, ALL)
        .flatMap(key -> Stream.ofNullable(roles.get(key)))
        .reduce(Role::higher);
  }

  public boolean has(Role role, String cluster) {
    return roleIn(cluster).filter(own -> own.includes(role)).isPresent();
  }

  public boolean isServerAdmin() {
    return has(Role.ADMIN, ALL);
  }

  /** Throws {@link Rejected} unless the user has {@code role}. */
  public void require(Role role, String cluster) {
    if (!has(role, cluster)) {
      throw new Rejected(
          RequestError.PERMISSION_DENIED,
          "this needs the role %s in %s"
              .formatted(
                  Words.of(role), cluster.equals(ALL) ? "all clusters" : "cluster " + cluster),
          "Ask an administrator for that role.");
    }
  }

  /**
   * This user with at most {@code role}, and only in {@code cluster}, which may be {@link #ALL}.
   */
  public Caller limitedTo(Role role, String cluster) {
    Map<String, Role> limited = new HashMap<>();
    if (cluster.equals(ALL)) {
      roles.forEach((key, own) -> limited.put(key, Role.lower(own, role)));
    } else {
      roleIn(cluster).ifPresent(own -> limited.put(cluster, Role.lower(own, role)));
    }
    return new Caller(name, limited);
  }
}
