package dev.mainstay.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Passes a request to its route as a {@link Call}, or rejects it.
 *
 * <pre>
 * 1. Behind a proxy, the peer must be that proxy.
 * 2. The user must have the role that the route needs.
 * 3. Only then is the body read, up to the route's limit.
 * 4. A form must come from this site, and carry the token of its session.
 * </pre>
 */
public record Gate(
    Exposure exposure, Identities identities, Predicate<String> clusterExists, Refusals refusals) {

  /** {@code token} is empty for a session. */
  public record Identity(Caller caller, Optional<Token> token) {}

  /** Records the refused requests of known users. */
  @FunctionalInterface
  public interface Refusals {
    /** {@code cluster} is empty unless the path names one that exists. */
    void refused(Identity identity, String address, String cluster, String detail);
  }

  /** Finds the user of a credential. The result is empty if it is unknown or has expired. */
  public interface Identities {
    Optional<Identity> ofSession(String secret);

    Optional<Identity> ofToken(String secret);
  }

  Reply handle(Route route, ServerRequest request) throws InterruptedException {
    String address = clientAddress(request);
    Map<String, String> cookies = cookies(request);
    Map<String, String> parameters = new HashMap<>();
    request
        .path()
        .pathParameters()
        .names()
        .forEach(name -> parameters.put(name, request.path().pathParameters().get(name)));
    Optional<Identity> identity =
        route.access() == Access.PUBLIC
            ? Optional.empty()
            : Optional.of(authenticate(route, request, cookies));
    String cluster = parameters.getOrDefault("cluster", "");
    boolean isAuthorized = false;
    try {
      identity.ifPresent(known -> authorize(route.access(), known.caller(), cluster));
      isAuthorized = true;
      Call call =
          new Call(
              identity.map(Identity::caller),
              identity.flatMap(Identity::token),
              address,
              request.path().path(),
              parameters,
              input(route, request),
              cookies);
      if (route.contract().isEmpty() && !route.method().equals("GET")) {
        refuseOtherSites(request, call);
      }
      return route.handler().handle(call);
    } catch (Rejected | Failure refused) {
      if (identity.isPresent() && !(isAuthorized && route.method().equals("GET"))) {
        // The message may quote the request, which may contain a secret.
        refusals.refused(
            identity.get(),
            address,
            clusterExists.test(cluster) ? cluster : "",
            "%s %.200s: %s"
                .formatted(
                    route.method(),
                    request.path().rawPath(),
                    ErrorBody.causeOf(refused).orElseThrow().code()));
      }
      throw refused;
    }
  }

  private String clientAddress(ServerRequest request) {
    Address peer =
        Address.of(((InetSocketAddress) request.remotePeer().address()).getAddress().getAddress());
    if (exposure.proxies().isEmpty()) {
      return peer.value();
    }
    if (!exposure.isProxy(peer)) {
      throw new Rejected(
          RequestError.PERMISSION_DENIED,
          "this console accepts requests only from its proxy, not from " + peer,
          "Open " + exposure.publicUrl().orElse("") + " instead.");
    }
    // The client controls all entries except the last one, which the proxy has added.
    String forwarded =
        String.join(",", request.headers().all(HeaderNames.X_FORWARDED_FOR, List::of));
    return Address.parse(forwarded.substring(forwarded.lastIndexOf(',') + 1).strip())
        .orElse(peer)
        .value();
  }

  private Identity authenticate(Route route, ServerRequest request, Map<String, String> cookies) {
    if (route.contract().isEmpty()) {
      return identities
          .ofSession(cookies.getOrDefault(Call.SESSION, ""))
          .orElseThrow(() ->
              new Rejected(
                  RequestError.SIGN_IN_REQUIRED,
                  "you are not signed in",
                  "Sign in in another tab, then try again."));
    }
    return identities
        .ofToken(header(request, "Authorization").replaceFirst("(?i)^Bearer +", ""))
        .orElseThrow(() ->
            new Rejected(
                RequestError.SIGN_IN_REQUIRED,
                "the request has no valid token",
                "Create a token on your account page, and send it in the header `Authorization:"
                    + " Bearer TOKEN`."));
  }

  private void authorize(Access access, Caller caller, String cluster) {
    switch (access) {
      case PUBLIC, SIGNED_IN -> {}
      case VIEWER -> requireIn(cluster, caller, Role.VIEWER);
      case PLANNER -> requireIn(cluster, caller, Role.PLANNER);
      case OPERATOR -> requireIn(cluster, caller, Role.OPERATOR);
      case ADMIN -> requireIn(cluster, caller, Role.ADMIN);
      case SERVER_ADMIN -> caller.require(Role.ADMIN, Caller.ALL);
    }
  }

  private void requireIn(String cluster, Caller caller, Role role) {
    if (caller.roleIn(cluster).isEmpty() || !clusterExists.test(cluster)) {
      throw Rejected.notFound("cluster " + cluster);
    }
    caller.require(role, cluster);
  }

  private static Input input(Route route, ServerRequest request) {
    if (route.method().equals("GET") || route.method().equals("DELETE")) {
      return Input.ofForm(request.query().rawValue());
    }
    String body = body(request, route.maxBytes());
    return route
        .contract()
        .map(contract -> Input.ofJson(body, contract.fields()))
        .orElseGet(() -> Input.ofForm(body));
  }

  private static String body(ServerRequest request, int limit) {
    if (!request.content().hasEntity()) {
      return "";
    }
    try {
      if (request.headers().contentLength().orElse(0) <= limit) {
        byte[] bytes = request.content().inputStream().readNBytes(limit + 1);
        if (bytes.length <= limit) {
          return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        }
      }
    } catch (IOException | UncheckedIOException unreadable) {
      throw Rejected.invalid(
          "the body is incomplete or is not UTF-8 text", "Send the request again.");
    }
    throw new Rejected(
        RequestError.REQUEST_TOO_LARGE,
        "the request is larger than " + (limit >> 10) + " KiB",
        "Send less data.");
  }

  private void refuseOtherSites(ServerRequest request, Call call) {
    String origin = header(request, "Origin");
    String site = header(request, "Sec-Fetch-Site");
    boolean isSameOrigin =
        site.isEmpty()
            ? origin.isEmpty()
                || origin.endsWith("://" + request.authority())
                || exposure.publicUrl().equals(Optional.of(origin))
            : site.equals("same-origin");
    boolean hasToken =
        call.user().isEmpty()
            || MessageDigest.isEqual(
                call.csrfToken().getBytes(UTF_8), call.input().verbatim("csrf").getBytes(UTF_8));
    if (!isSameOrigin || !hasToken) {
      throw new Rejected(
          RequestError.CROSS_SITE_REQUEST,
          "the form was not sent from a page of your current session",
          "Copy what you entered, reload the page and try again.");
    }
  }

  private static Map<String, String> cookies(ServerRequest request) {
    Map<String, String> cookies = new HashMap<>();
    for (String pair : header(request, "Cookie").split(";", -1)) {
      String[] parts = pair.strip().split("=", 2);
      if (parts.length == 2) {
        cookies.putIfAbsent(parts[0], parts[1].replace("\"", ""));
      }
    }
    return cookies;
  }

  static boolean isFromScript(ServerRequest request) {
    return !header(request, "HX-Request").isEmpty();
  }

  private static String header(ServerRequest request, String name) {
    return request.headers().first(HeaderNames.create(name)).orElse("");
  }
}
