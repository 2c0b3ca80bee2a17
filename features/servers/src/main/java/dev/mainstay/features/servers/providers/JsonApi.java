package dev.mainstay.features.servers.providers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.download.Proxies;
import dev.mainstay.bundle.download.TrustedCas;
import dev.mainstay.model.Failure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Mutable: a client of an HTTP API that responds with JSON. It follows no redirect. */
public final class JsonApi {
  private final ProviderSettings settings;
  private final String url;
  private final String scheme;
  private final Supplier<String> token;
  private @Nullable HttpClient client;

  /** A response of any status, except for those of an overloaded or unreachable API. */
  public record Response(int status, JsonNode body) {
    public boolean isSuccess() {
      return status / 100 == 2;
    }
  }

  /** {@code scheme} precedes the token in the Authorization header. */
  public JsonApi(ProviderSettings settings, String url, String scheme) {
    this.settings = settings;
    this.url = url;
    this.scheme = scheme;
    this.token = settings.token();
  }

  /** Waits out a rate limit. Of the requests with an unknown outcome, it repeats only reads. */
  public Response send(String method, String path, String contentType, byte[] body)
      throws InterruptedException {
    boolean isRead = method.equals("GET");
    String secret = token.get();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .timeout(Duration.ofSeconds(isRead ? 15 : 60))
            .header("Authorization", scheme + secret)
            .header("User-Agent", "mainstay")
            .method(
                method,
                body.length == 0
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(body));
    if (body.length > 0) {
      request.header("Content-Type", contentType);
    }
    Backoff limited = new Backoff(Duration.ofSeconds(isRead ? 30 : 120));
    Backoff failed = new Backoff(Duration.ofMillis(300));
    while (true) {
      String why;
      try {
        HttpResponse<String> response =
            client().send(request.build(), HttpResponse.BodyHandlers.ofString());
        int status = response.statusCode();
        if (status == 429 && limited.pause()) {
          continue;
        }
        if (status != 429 && status <= 501) {
          return new Response(status, parse(response.body().replace(secret, "***")));
        }
        why = "HTTP status " + status;
      } catch (IOException lost) {
        why = Objects.requireNonNullElse(lost.getMessage(), "cannot connect");
      }
      if (!isRead || !failed.pause()) {
        throw ProviderFailures.unavailable(method + " " + url + path + ": " + why);
      }
    }
  }

  /** A missing node if {@code text} is not JSON. */
  public static JsonNode parse(String text) {
    try {
      return JsonMapper.shared().readTree(text);
    } catch (JacksonException _) {
      return MissingNode.getInstance();
    }
  }

  /** The items of a list. A response without it must not look like an empty account. */
  public static List<JsonNode> items(JsonNode response, String name) {
    if (!response.path(name).isArray()) {
      throw ProviderFailures.unavailable("its response has no list \"" + name + "\"");
    }
    return response.path(name).valueStream().toList();
  }

  /** A string or number; empty for anything else. */
  public static String text(JsonNode parent, String path) {
    JsonNode value = parent.at("/" + path);
    return value.isString() || value.isNumber() ? value.asString() : "";
  }

  public static Map<String, String> labels(JsonNode object) {
    return object
        .path("labels")
        .propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, label -> label.getValue().asString("")));
  }

  /** A price, which may be given as a string. */
  public static Optional<BigDecimal> price(JsonNode parent, String path) {
    return Optional.of(text(parent, path))
        .filter(text -> text.matches("\\d+(\\.\\d+)?"))
        .map(BigDecimal::new);
  }

  private synchronized HttpClient client() {
    if (client == null) {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .connectTimeout(Duration.ofSeconds(5))
              .proxy(
                  url.matches("\\w+://127\\.0\\.0\\.1\\b.*")
                      ? HttpClient.Builder.NO_PROXY
                      : Proxies.of(System.getenv()));
      if (url.startsWith("https:")) {
        builder.sslContext(
            settings.secret("ca").map(this::trusting).orElseGet(JsonApi::trustingThisMachine));
      }
      client = builder.build();
    }
    return client;
  }

  private SSLContext trusting(String pem) {
    try {
      return TrustedCas.only(
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8))));
    } catch (CertificateException _) {
      throw settings.invalid(".ca", "must be a certificate in PEM format");
    }
  }

  private static SSLContext trustingThisMachine() {
    try {
      return TrustedCas.context(System.getenv());
    } catch (BundleException invalid) {
      throw new Failure.InvalidFile(
          invalid.code(), invalid.where() + ": " + invalid.what(), invalid.remedy());
    }
  }
}
