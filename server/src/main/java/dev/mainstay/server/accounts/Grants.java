package dev.mainstay.server.accounts;

import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The roles of users, and of groups from OpenID Connect. */
public record Grants(Database database) {
  static final String GROUP = "group:";

  /**
   * One role.
   *
   * @param subject the name of a user, or {@code group:NAME}
   * @param cluster its name, or {@code *} for all clusters
   */
  public record Grant(String subject, String cluster, Role role) {}

  /** The grants for exactly {@code cluster}, which may be {@link Caller#ALL}. */
  public List<Grant> in(String cluster) {
    return database.list(
        "SELECT * FROM grants WHERE cluster = ? ORDER BY subject", Grants::grant, cluster);
  }

  Caller callerOf(Users.User user) {
    Map<String, Role> roles = new HashMap<>();
    // A user may have hundreds of groups, and few groups have a role.
    database
        .list(
            "SELECT * FROM grants WHERE subject = ? OR subject LIKE ?",
            Grants::grant,
            user.name(),
            GROUP + "%")
        .stream()
        .filter(grant ->
            grant.subject().equals(user.name())
                || user.groups().contains(grant.subject().substring(GROUP.length())))
        .forEach(grant -> roles.merge(grant.cluster(), grant.role(), Role::higher));
    return new Caller(user.name(), roles);
  }

  private static Grant grant(Row row) {
    return new Grant(row.text("subject"), row.text("cluster"), row.word("role", Role.class));
  }

  void set(Grant grant) {
    database.update(
        "INSERT INTO grants VALUES (?, ?, ?) ON CONFLICT (subject, cluster) DO UPDATE SET role ="
            + " excluded.role",
        grant.subject(),
        grant.cluster(),
        grant.role());
  }

  void remove(String subject, String cluster) {
    if (!database.update(
        "DELETE FROM grants WHERE subject = ? AND cluster = ?", subject, cluster)) {
      throw Rejected.notFound("the role of " + subject);
    }
  }
}
