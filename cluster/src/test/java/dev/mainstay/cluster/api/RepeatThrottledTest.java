package dev.mainstay.cluster.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeApi;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.ssh.Output;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class RepeatThrottledTest {
  private static final String BUSY = "Too many requests, please try again later.\n--429\n";

  private final FakeHosts hosts = new FakeHosts();
  private final KubeClient api =
      KubeClient.checking("the test", new RemoteScripts(hosts), Fixture.spec(1, 0).masters());

  private void answer(String script, String... outputs) {
    Iterator<String> rounds = List.of(outputs).iterator();
    hosts.answer(script, _ -> new Output(0, rounds.next(), ""));
  }

  private List<String> lastPaths() {
    return FakeApi.requests(hosts.ran.getLast().stdin()).stream().map(ApiRequest::path).toList();
  }

  private static List<ApiRequest> posts(String... paths) {
    return Stream.of(paths)
        .map(path -> ApiRequest.send("POST", path, JsonMapper.shared().createObjectNode()))
        .toList();
  }

  @Test
  void repeatsOnlyTheThrottledReads() throws InterruptedException {
    answer("api/read", "{}\n--200\n" + BUSY + "{}\n--404\n--retry-after 1\n", "{}\n--200\n");

    assertThat(api.read(Stream.of("/a", "/b", "/c").map(ApiRequest::get).toList()))
        .extracting(ApiResponse::status)
        .containsExactly(200, 200, 404);
    assertThat(lastPaths()).containsExactly("/b");
  }

  @Test
  void alsoRepeatsTheWritesThatMayHaveNeededAThrottledOne() throws InterruptedException {
    answer(
        "api/write",
        "{}\n--409\n" + BUSY + "{}\n--201\n{}\n--404\n--000\n",
        "{}\n--201\n{}\n--201\n");

    assertThat(api.write(posts("/a", "/b", "/c", "/d", "/e")))
        .extracting(ApiResponse::status)
        .containsExactly(409, 201, 201, 201, 0);
    assertThat(lastPaths()).containsExactly("/b", "/d");
  }

  @Test
  void leavesEvictionsAndWaitsBeyondTheTimeoutToTheCaller() throws InterruptedException {
    answer("api/write", BUSY, BUSY + "--retry-after 2\n--retry-after 31\n");

    assertThat(api.write(posts("/pods/a/eviction")).getFirst().status()).isEqualTo(429);
    assertThat(api.write(posts("/a")).getFirst().status()).isEqualTo(429);
    assertThat(hosts.ran).hasSize(2);
  }
}
