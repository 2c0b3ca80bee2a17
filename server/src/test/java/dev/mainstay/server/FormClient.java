package dev.mainstay.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Mutable: a session that opens pages and sends forms, without a browser. */
public final class FormClient {
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .cookieHandler(new CookieManager())
          .build();
  private final String url;

  /** Not signed in. */
  public FormClient(String url) {
    this.url = url;
  }

  /** Signed in through a one-time link. */
  public static FormClient of(String link) {
    FormClient client = new FormClient(link.substring(0, link.indexOf("/login/")));
    assertThat(client.get(link).statusCode()).isEqualTo(303);
    return client;
  }

  /** {@code target} is a path or a URL. Redirects are not followed. */
  public HttpResponse<String> get(String target) {
    return send(http, HttpRequest.newBuilder(URI.create(url).resolve(target)).build());
  }

  /** The files in the ZIP archive at {@code path}, by name. */
  public Map<String, byte[]> archive(String path) throws IOException, InterruptedException {
    HttpResponse<byte[]> response =
        http.send(
            HttpRequest.newBuilder(URI.create(url + path)).build(),
            HttpResponse.BodyHandlers.ofByteArray());
    assertThat(response.statusCode()).isEqualTo(200);
    Map<String, byte[]> files = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(response.body()))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName(), zip.readAllBytes());
      }
    }
    return files;
  }

  /** Sends a form with the session's CSRF token. {@code fields} alternates names and values. */
  public HttpResponse<String> submit(String path, String... fields) {
    return post(path, "csrf=" + csrfToken() + "&" + encoded(fields));
  }

  public String csrfToken() {
    return find("name=\"csrf\" value=\"(\\w+)\"", get("/account").body()).orElse("");
  }

  /** {@code headers} alternates names and values. */
  public HttpResponse<String> post(String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .POST(HttpRequest.BodyPublishers.ofString(body));
    return send(http, (headers.length == 0 ? request : request.headers(headers)).build());
  }

  /** A client of the API with a new token of this user. */
  public ApiClient api(String... limits) {
    String[] fields =
        Stream.concat(Stream.of(limits), Stream.of("name", "test", "role", "admin"))
            .toArray(String[]::new);
    return new ApiClient(
        url, find("(mst_[\\w-]+)", submit("/tokens", fields).body()).orElseThrow());
  }

  public static String encoded(String... fields) {
    return IntStream.range(0, fields.length / 2)
        .mapToObj(i ->
            URLEncoder.encode(fields[2 * i], UTF_8)
                + "="
                + URLEncoder.encode(fields[2 * i + 1], UTF_8))
        .collect(Collectors.joining("&"));
  }

  private static Optional<String> find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .findFirst();
  }

  static HttpResponse<String> send(HttpClient http, HttpRequest request) {
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stopped) {
      throw new AssertionError(stopped);
    }
  }
}
