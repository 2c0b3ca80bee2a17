package dev.mainstay.operations.json;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.mainstay.cluster.access.Credentials;
import dev.mainstay.endpoint.Change;
import dev.mainstay.endpoint.Endpoint;
import dev.mainstay.operations.ConnectOperation;
import dev.mainstay.operations.KubeconfigOperation;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code kubeconfig} and {@code connect}. The components of {@link User} are present
 * if the credentials are a user's.
 */
public final class AccessJson {
  private AccessJson() {}

  /** The user that a certificate was issued for. */
  public record User(String user, List<String> groups, String notAfter) {}

  /** The output of {@code kubeconfig --out}. */
  public record Written(String file, @JsonUnwrapped @Nullable User person) {}

  /** The output of {@code kubeconfig --merge}. */
  public record Merged(
      String file,
      boolean changed,
      List<String> contexts,
      String currentContext,
      @JsonUnwrapped @Nullable User person) {}

  /** The first line of {@code connect}. */
  public record Connected(
      String address,
      String kubeconfig,
      String context,
      @Nullable String mergedInto,
      List<Master> masters,
      String mode,
      @JsonUnwrapped @Nullable User person) {}

  /** A master behind the endpoint. */
  public record Master(String name, String state, String mode) {}

  /** Each later line of {@code connect}. */
  public record Changed(String time, String master, String state, int sessionsMoved, String why) {}

  public static Written of(Path file, Credentials credentials) {
    return new Written(file.toString(), user(credentials));
  }

  public static Merged of(Path file, KubeconfigOperation.Merged merged) {
    return new Merged(
        file.toString(),
        merged.result().changed(),
        merged.issued().kubeconfig().contexts(),
        merged.result().current(),
        user(merged.issued().credentials()));
  }

  public static Connected of(ConnectOperation.Connection connection, Optional<Path> mergedInto) {
    Endpoint endpoint = connection.endpoint();
    List<Master> masters = new ArrayList<>();
    endpoint
        .masters()
        .forEach((node, state) ->
            masters.add(new Master(node.name().value(), state.word(), endpoint.mode(node))));
    return new Connected(
        connection.address(),
        connection.file().toString(),
        connection.kubeconfig().currentContext(),
        mergedInto.map(Path::toString).orElse(null),
        masters,
        endpoint.mode(),
        user(connection.credentials()));
  }

  public static Changed of(Change change, Instant time) {
    return new Changed(
        time.toString(),
        change.master().value(),
        change.state().word(),
        change.sessions(),
        change.why());
  }

  private static @Nullable User user(Credentials credentials) {
    return credentials
        .person()
        .map(person ->
            new User(
                person.user(),
                person.groups(),
                credentials.clientCertificate().notAfter().toString()))
        .orElse(null);
  }
}
