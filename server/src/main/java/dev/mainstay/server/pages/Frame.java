package dev.mainstay.server.pages;

import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.runs.RunKind;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What every page needs to know.
 *
 * @param cluster the one in the path; empty on the pages of the server
 * @param hasVolumes whether it has the add-on local-storage; false for a part that is refreshed
 * @param isAboutRebuild whether the options in its messages are those of a rebuild
 */
public record Frame(
    Optional<Caller> user,
    String csrf,
    String cluster,
    String path,
    boolean hasVolumes,
    boolean isAboutRebuild) {
  /** For a page without a request. */
  public static final Frame ANONYMOUS = new Frame(Optional.empty(), "", "", "", false, false);

  static Frame of(Call call) {
    return of(call, _ -> false);
  }

  static Frame of(Call call, Predicate<String> hasVolumes) {
    String cluster = call.parameters().getOrDefault("cluster", "");
    return new Frame(
        call.user(),
        call.user().isPresent() ? call.csrfToken() : "",
        cluster,
        call.path(),
        !cluster.isEmpty() && hasVolumes.test(cluster),
        false);
  }

  /** This frame, for the messages of a run of that {@code kind}. */
  public Frame about(RunKind kind) {
    return new Frame(user, csrf, cluster, path, hasVolumes, kind == RunKind.REBUILD);
  }

  /** The path of the cluster's first page. */
  public String base() {
    return "/clusters/" + cluster;
  }

  public String pageOfClaim(String claim) {
    return base() + VolumePages.pathOf(claim);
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
