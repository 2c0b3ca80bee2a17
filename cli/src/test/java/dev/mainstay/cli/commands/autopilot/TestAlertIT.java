package dev.mainstay.cli.commands.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.mainstay.cli.Captured;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TestAlertIT {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
  private final String url = "http://127.0.0.1:" + server.getAddress().getPort();

  @TempDir private Path directory = Path.of("");

  TestAlertIT() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          String body =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          requests.add(exchange.getRequestMethod() + " " + path + " " + body);
          exchange.sendResponseHeaders(path.startsWith("/gone") ? 410 : 204, -1);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  /** Returns all output, which never has a URL. */
  private String test(String alerts, int exit, String format) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.yaml"),
            "{name: demo, kubernetes: 1.36.8, masters: {m1: 192.0.2.1}, autopilot: {alerts: {%s}}}"
                .formatted(alerts));
    Captured command = Captured.in(directory);
    assertThat(command.run("autopilot", "test-alert", "-f", file.toString(), "-o", format))
        .as(command.err())
        .isEqualTo(exit);
    assertThat(command.out() + command.err()).doesNotContain("sesame");
    return command.out() + command.err();
  }

  @Test
  void bothUrlsGetOneRequest() throws IOException {
    Files.writeString(directory.resolve("url"), "\uFEFF" + url + "/sesame \r\n");
    assertThat(test("webhook: {file: url}, heartbeat: '" + url + "/beat'", 0, "text"))
        .contains("The webhook has accepted", "The heartbeat has accepted");
    assertThat(requests)
        .containsExactly(
            """
            POST /sesame {"text":"This is a test message from Mainstay.","event":"test","cluster":"demo","url":""}\
            """,
            "GET /beat ");
  }

  @Test
  void aRefusalNamesItsKeyAndDoesNotStopTheOtherRequest() throws IOException {
    assertThat(
            test("webhook: '%1$s/gone-sesame', heartbeat: '%1$s/beat'".formatted(url), 1, "json"))
        .contains("alert-delivery-failed", "autopilot.alerts.webhook", "HTTP 410", "\"heartbeat\"")
        .doesNotContain("warning");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "| alerts-not-configured",
        "webhook: {env: UNSET} | secret-unavailable",
        "webhook: 'localhost/sesame' | alert-url-invalid",
        "webhook: 'http://127.0.0.1:99999/sesame' | alert-url-invalid",
        "heartbeat: 'file:///sesame' | alert-url-invalid",
        "heartbeat: 'http://ann:sesame@127.0.0.1/' | alert-url-invalid"
      })
  void aMistakeSendsNothing(@Nullable String alerts, String code) throws IOException {
    assertThat(test(Objects.toString(alerts, ""), 3, "text")).contains(code);
    assertThat(requests).isEmpty();
  }
}
