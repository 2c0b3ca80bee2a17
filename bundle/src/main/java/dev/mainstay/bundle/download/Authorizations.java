package dev.mainstay.bundle.download;

import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Retries.Passing;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Mutable: provides the {@code Authorization} header for each request. A file mirror gets its
 * credentials with the first request, because some respond with 404 otherwise. A registry first
 * indicates whether it expects the credentials or a token
 * (https://distribution.github.io/distribution/spec/auth/token/).
 */
final class Authorizations {
  static final String HEADER = "Authorization";

  private static final Pattern PARAMETER = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  /** Requests a token from a registry's authorization service. */
  interface TokenService {
    byte[] get(URI uri, Map<String, String> headers) throws IOException, InterruptedException;
  }

  private final Upstream upstream;
  private final TokenService service;
  private final Map<String, String> byScope = new ConcurrentHashMap<>();

  Authorizations(Upstream upstream, TokenService service) {
    this.upstream = upstream;
    this.service = service;
  }

  Optional<String> header(URI uri) {
    return Optional.ofNullable(byScope.get(scope(uri)))
        .or(() -> upstream.isRegistry(uri) ? Optional.empty() : upstream.authorization(uri));
  }

  /**
   * Handles the {@code WWW-Authenticate} header of a 401; returns whether to repeat the request.
   */
  boolean answer(URI uri, String challenge) throws IOException, InterruptedException {
    Optional<String> header =
        challenge.toLowerCase(Locale.ROOT).startsWith("bearer ")
            ? Optional.of("Bearer " + token(uri, challenge))
            : upstream.authorization(uri).filter(_ -> upstream.isRegistry(uri));
    header.ifPresent(value -> byScope.put(scope(uri), value));
    return header.isPresent();
  }

  /** A header is valid for one repository of a registry, and otherwise for one URL. */
  private static String scope(URI uri) {
    String url = uri.toString();
    int end = Math.max(url.indexOf("/manifests/"), url.indexOf("/blobs/"));
    return end < 0 ? url : url.substring(0, end);
  }

  private String token(URI registry, String challenge) throws IOException, InterruptedException {
    URI uri = tokenAddress(challenge);
    if (!"https".equals(uri.getScheme()) && !registry.getScheme().equals(uri.getScheme())) {
      throw new Passing("the registry requires a token from " + uri + ", which is not HTTPS");
    }
    byte[] bytes =
        service.get(
            uri,
            upstream.authorization(registry).map(login -> Map.of(HEADER, login)).orElse(Map.of()));
    try {
      JsonNode answer = JsonMapper.shared().readTree(bytes);
      String token = answer.path("token").asString(answer.path("access_token").asString(""));
      if (token.matches("[!-~]+")) {
        return token;
      }
    } catch (JacksonException e) {
      // Reported below, like JSON without a token.
    }
    throw new Passing("the registry's token service returned no token: " + uri);
  }

  private static URI tokenAddress(String challenge) throws Passing {
    Map<String, String> parameters = new HashMap<>();
    Matcher matcher = PARAMETER.matcher(challenge);
    while (matcher.find()) {
      parameters.put(matcher.group(1), matcher.group(2));
    }
    StringBuilder address = new StringBuilder(parameters.getOrDefault("realm", ""));
    for (String name : List.of("service", "scope")) {
      String value = parameters.get(name);
      if (value != null) {
        address.append(address.indexOf("?") < 0 ? '?' : '&').append(name).append('=');
        address.append(URLEncoder.encode(value, StandardCharsets.UTF_8));
      }
    }
    try {
      return URI.create(address.toString());
    } catch (IllegalArgumentException e) {
      throw new Passing("the registry did not specify a valid token service: " + challenge);
    }
  }
}
