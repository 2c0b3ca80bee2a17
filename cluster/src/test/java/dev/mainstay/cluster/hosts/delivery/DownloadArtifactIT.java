package dev.mainstay.cluster.hosts.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script with which a host downloads an artifact from a mirror. */
final class DownloadArtifactIT extends ScriptSandbox {
  private String from(int port) throws IOException {
    return fed(
            "hosts/delivery/download",
            "http://ann:sesame@127.0.0.1:" + port + "/a.gz",
            sha256("one"),
            "a",
            "3")
        + "; echo \"exit $?\" $(ls /var/lib/mainstay/artifacts)\n";
  }

  @ParameterizedTest
  @ValueSource(strings = {"curl", "wget"})
  void keepsOnlyWhatHasItsDigestAndShowsNoPassword(String missing) throws Exception {
    String downloads = from(8000) + from(8001) + from(8002) + from(8003);
    Result result =
        sandbox(
            without("hosts/delivery/download", missing)
                + """
                listen 127.0.0.1:8001 $'HTTP/1.0 404 Not Found\\r\\n\\r\\n'
                listen 127.0.0.1:8002 $'HTTP/1.0 200 OK\\r\\n\\r\\n<html>'
                listen 127.0.0.1:8003 $'HTTP/1.0 200 OK\\r\\n\\r\\none'
                """
                + downloads);
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("exit 1\nexit 1\nexit 65\nexit 0 " + sha256("one") + "\n");
    assertThat(result.err().lines())
        .noneMatch(line -> line.contains("sesame"))
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .startsWith("http://127.0.0.1:8000/a.gz: ")
                    .containsIgnoringCase("connect"),
            line -> assertThat(line).contains("404"),
            line -> assertThat(line).contains(":8002/a.gz arrived with SHA-256"));
  }
}
