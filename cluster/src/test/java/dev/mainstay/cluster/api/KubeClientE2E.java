package dev.mainstay.cluster.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.ApiServer;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The client against a real API server. */
final class KubeClientE2E {
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String TOOLS = "/usr/local/lib/mainstay/tools/libexec/curl";
  private static ApiServer server;

  private static KubeClient api;

  @BeforeAll
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  static void start(@TempDir Path logs) throws Exception {
    server = new ApiServer(logs);
    api = KubeClient.checking("the test", new RemoteScripts(server), List.of(server.node()));
    server.shell("kubectl create configmap present --from-literal=key=välue");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** The API server asks for a wait while no controller has processed a budget. */
  @Test
  void theScriptsReportHowLongTheServerWantsToWait() throws Exception {
    server.shell(
        """
        kubectl create namespace busy
        kubectl -n busy create serviceaccount default
        kubectl -n busy run pod --image image
        kubectl -n busy patch pod pod --subresource status -p '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}'
        kubectl -n busy create poddisruptionbudget pod --selector run=pod --min-available 1
        """);
    ApiRequest eviction =
        ApiRequest.send(
            "POST",
            "/api/v1/namespaces/busy/pods/pod/eviction",
            JsonMapper.shared()
                .readTree(
                    "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\":"
                        + " {\"name\": \"pod\"}}"));
    List<Duration> waits = new ArrayList<>();
    server.interference =
        output -> {
          waits.add(ApiBatch.retryAfter(output.stdout()));
          return output;
        };

    assertThat(List.of(api.read(eviction), api.write(eviction)))
        .allMatch(response -> response.status() == 429);
    assertThat(waits).containsExactly(Duration.ofSeconds(10), Duration.ofSeconds(10));
  }

  @AfterEach
  void stopInterfering() {
    server.interference = UnaryOperator.identity();
  }

  private static ApiRequest create(String name) {
    return ApiRequest.send(
        "POST",
        MAPS,
        new ApiKind("v1", "ConfigMap", "configmaps", true).named("default", name).tree());
  }

  private void readsEachStatus() throws InterruptedException {
    List<ApiResponse> responses =
        api.read(
            Stream.of(MAPS + "/absent", MAPS + "/present", "/livez/ping")
                .map(ApiRequest::get)
                .toList());
    assertThat(responses).extracting(ApiResponse::status).containsExactly(404, 200, 200);
    assertThat(responses.get(1).body().at("/data/key").asString()).isEqualTo("välue");
    assertThat(responses.get(2).text()).isEqualTo("ok");
  }

  @Test
  void eachResponseHasItsOwnStatus() throws Exception {
    readsEachStatus();
    assertThat(api.find(ApiRequest.get(MAPS + "/absent"))).isEmpty();
    assertThatThrownBy(() -> api.get(ApiRequest.get(MAPS + "/absent")))
        .hasMessageContainingAll("could not check the test", "HTTP 404");
  }

  @Test
  void aForbiddenObjectIsNotAMissingOne() {
    ApiRequest forbidden = new ApiRequest("GET", MAPS + "/absent", "Impersonate-User: nobody", "");
    assertThatThrownBy(() -> api.find(forbidden)).hasMessageContaining("HTTP 403");
  }

  @Test
  void manyResponsesKeepTheOrderOfTheirRequests() throws Exception {
    List<ApiRequest> requests =
        IntStream.range(0, 130).mapToObj(number -> ApiRequest.get(MAPS + "/n" + number)).toList();
    assertThat(api.read(requests))
        .extracting(response -> MAPS + "/" + response.body().at("/details/name").asString())
        .isEqualTo(requests.stream().map(ApiRequest::path).toList());
  }

  @Test
  void writesAreSentInOrder() throws Exception {
    assertThat(api.write(List.of(create("twice"), create("twice"))))
        .extracting(ApiResponse::status)
        .containsExactly(201, 409);
    assertThatThrownBy(() -> api.change(List.of(create("twice"))))
        .hasMessageContaining("already exists");
  }

  @Test
  void aRequestThatTimesOutLeavesTheOthersTheirResponses() throws Exception {
    assertThat(
            api.within(Duration.ofSeconds(1))
                .read(
                    List.of(ApiRequest.get(MAPS + "?watch=1"), ApiRequest.get(MAPS + "/present"))))
        .extracting(ApiResponse::status)
        .containsExactly(0, 200);
  }

  @Test
  void aTruncatedOutputIsNoResponse() throws Exception {
    server.interference = output -> new Output(0, output.stdout().substring(0, 30), "");
    ApiRequest request = ApiRequest.get(MAPS + "/present");
    assertThatThrownBy(() -> api.find(request)).hasMessageContaining("incomplete");
    assertThat(api.tryRead(List.of(request)).to(request).isNotFound()).isFalse();
  }

  @Test
  void readsWorkWithoutTheHostToolsAndWithoutAnyCurl() throws Exception {
    server.shell("mv %1$s %1$s.away".formatted(TOOLS));
    try {
      readsEachStatus();
      server.shell(
          "printf '#!/bin/sh\\nexit 127\\n' > /usr/local/bin/curl; chmod +x /usr/local/bin/curl");
      readsEachStatus();
    } finally {
      server.shell("mv %1$s.away %1$s; rm -f /usr/local/bin/curl".formatted(TOOLS));
    }
  }
}
