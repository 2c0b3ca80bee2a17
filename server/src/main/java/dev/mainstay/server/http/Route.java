package dev.mainstay.server.http;

import java.util.List;
import java.util.Optional;

/**
 * One method on one path.
 *
 * @param contract present if the route is part of the API. Such a route accepts only tokens. All
 *     other routes accept only sessions.
 * @param maxBytes the limit of the request's body
 */
public record Route(
    String method,
    String path,
    Access access,
    int maxBytes,
    Optional<Contract> contract,
    Handler<Reply> handler) {

  /** Handles a request. */
  @FunctionalInterface
  public interface Handler<T> {
    T handle(Call call) throws InterruptedException;
  }

  /**
   * What the OpenAPI document says about a route.
   *
   * @param result a record, String for plain text, or byte[] for a file
   */
  public record Contract(String summary, List<Field> fields, Class<?> result) {}
}
