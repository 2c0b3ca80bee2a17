package dev.mainstay.server.http;

import dev.mainstay.server.storage.RandomText;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A request that has passed the access rule of its route.
 *
 * @param user empty only on a public route
 * @param token empty for a session
 * @param address the IP address of the client
 * @param parameters the values in the path
 */
public record Call(
    Optional<Caller> user,
    Optional<Token> token,
    String address,
    String path,
    Map<String, String> parameters,
    Input input,
    Map<String, String> cookies) {

  /** The name of the cookie that holds the secret of a session. */
  public static final String SESSION = "mainstay_session";

  public Caller caller() {
    return user.orElseThrow();
  }

  public String parameter(String name) {
    return Objects.requireNonNull(parameters.get(name));
  }

  /** The name of the cluster in the path. That cluster exists. */
  public String cluster() {
    return parameter("cluster");
  }

  /** The path of the cluster in the path, followed by {@code suffix}. */
  public String inCluster(String suffix) {
    return "/clusters/" + cluster() + suffix;
  }

  /** This request, as if its path named only {@code cluster}. */
  public Call about(String cluster) {
    return new Call(user, token, address, path, Map.of("cluster", cluster), input, cookies);
  }

  /** The number in the path. {@code thing} names what it counts, for the error. */
  public long number(String thing) {
    String text = parameter("number");
    if (!text.matches("[0-9]{1,15}")) {
      throw Rejected.notFound(thing + " " + text);
    }
    return Long.parseLong(text);
  }

  public String cookie(String name) {
    return cookies.getOrDefault(name, "");
  }

  /** The value that each form of this session must send. Other sites cannot know it. */
  public String csrfToken() {
    return RandomText.digest("csrf " + cookie(SESSION));
  }

  /** Throws {@link Rejected} unless the field {@code confirm} is the name of the cluster. */
  public void requireConfirmation(String danger) {
    if (!input.optional("confirm").equals(Optional.of(cluster()))) {
      throw new Rejected(
          RequestError.CONFIRMATION_REQUIRED,
          "the name of the cluster is needed to confirm",
          danger + " To confirm, enter " + cluster() + ".");
    }
  }

  @Override
  public String toString() {
    return path;
  }
}
