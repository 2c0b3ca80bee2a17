package dev.mainstay.server.pages;

import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Role;
import java.util.Optional;

/**
 * What every page needs to know.
 *
 * @param cluster the one in the path; empty on the pages of the server
 */
public record Frame(Optional<Caller> user, String csrf, String cluster, String path) {
  /** For a page without a request. */
  public static final Frame ANONYMOUS = new Frame(Optional.empty(), "", "", "");

  static Frame of(Call call) {
    return new Frame(
        call.user(),
        call.user().isPresent() ? call.csrfToken() : "",
        call.parameters().getOrDefault("cluster", ""),
        call.path());
  }

  /** The path of the cluster's first page. */
  public String base() {
    return "/clusters/" + cluster;
  }

  public boolean has(Role role) {
    return user.filter(caller -> caller.has(role, cluster)).isPresent();
  }

  public boolean isPlanner() {
    return has(Role.PLANNER);
  }

  public boolean isOperator() {
    return has(Role.OPERATOR);
  }

  public boolean isAdmin() {
    return has(Role.ADMIN);
  }

  public boolean isServerAdmin() {
    return user.filter(Caller::isServerAdmin).isPresent();
  }

  public Role role() {
    return user.flatMap(caller -> caller.roleIn(cluster)).orElse(Role.VIEWER);
  }
}
