package dev.mainstay.bundle.download;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Recognizes a registry on the control machine that does not use TLS, as Docker and containerd do.
 */
public final class LocalRegistry {
  private static final Pattern LOOPBACK =
      Pattern.compile("(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?");
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private LocalRegistry() {}

  /** Whether {@code host}, which may have a port, is a loopback address that serves plain HTTP. */
  public static boolean usesPlainHttp(String host) throws InterruptedException {
    if (!LOOPBACK.matcher(host).matches()) {
      return false;
    }
    try (HttpClient client =
        HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1)
            .build()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + host + "/v2/")).timeout(TIMEOUT).build();
      // A server that expects TLS responds with 400, or not at all.
      return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() != 400;
    } catch (IOException | IllegalArgumentException notPlainHttp) {
      return false;
    }
  }
}
