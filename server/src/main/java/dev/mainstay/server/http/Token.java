package dev.mainstay.server.http;

import java.time.Instant;

/** An API token. It has the roles of its user, limited to {@code role} and {@code cluster}. */
public record Token(String id, String name, String cluster, Role role, Instant expiresAt) {
  /** Whether the limits of this token allow everything that those of {@code other} allow. */
  public boolean includes(Token other) {
    return role.includes(other.role)
        && (cluster.equals(Caller.ALL) || cluster.equals(other.cluster));
  }

  /** Its name in the audit log. */
  public String label() {
    return id + " (" + name + ")";
  }
}
