package dev.mainstay.server.clusters;

import dev.mainstay.server.accounts.Users;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Role;
import java.util.List;
import java.util.stream.Stream;

/** Finds the people behind a request, which a CI job may send on their behalf. */
public record Authors(Users users, Clusters clusters) {
  public static final Field FIELD =
      Field.optional(
          "authors",
          Field.Type.LIST,
          "The users who wrote the change. If the cluster requires a second person, they cannot"
              + " approve it, and a planner's token must name them.");

  /** The caller, followed by the users in {@link #FIELD}. */
  public List<String> of(Call call) {
    List<String> named = call.input().list(FIELD.name());
    if (named.isEmpty()
        && call.token().isPresent()
        && !call.caller().has(Role.OPERATOR, call.cluster())
        && clusters.get(call.cluster()).needsSecondPerson()) {
      throw Rejected.invalid(
          "the cluster requires a second person, but the request does not say who wrote the change",
          "Send their user names in the field `authors`.");
    }
    return Stream.concat(
            Stream.of(call.caller().name()),
            named.stream().flatMap(name -> resolve(call.cluster(), name).stream()))
        .distinct()
        .toList();
  }

  /**
   * The users that {@code name} can mean. If the cluster requires a second person, an unknown name
   * is rejected, because that person may have an account with another name.
   */
  public List<String> resolve(String cluster, String name) {
    List<String> found = users.matching(name);
    if (found.isEmpty() && clusters.get(cluster).needsSecondPerson()) {
      throw Rejected.invalid(
          "there is no user named " + name,
          "Send the name that this person has in the console. For an author without an account,"
              + " create a user without a role.");
    }
    return found.isEmpty() ? List.of(name) : found;
  }
}
