package dev.mainstay.features.servers.logins;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoginSourceTest {
  @TempDir Path folder = Path.of("");
  private final FakeHosts hosts = new FakeHosts();

  private List<Problem> warnings(String allow) throws InterruptedException {
    return new LoginSource(hosts, new ClusterHome(folder))
        .warnings(Groups.spec(", allow: [%s]".formatted(allow), "masters: 3"));
  }

  @ParameterizedTest
  @CsvSource({
    "198.51.100.7, '', 0",
    "198.51.100.7, 198.51.100.0/24, 0",
    "198.51.100.7, 203.0.113.0/24, 1",
    "2001:db8::1, 0.0.0.0/0, 1",
    "10.77.0.12, 203.0.113.0/24, 0",
    "'', 203.0.113.0/24, 0"
  })
  void warnsOnlyOfAKnownOutsideAddressThatIsExcluded(String source, String allow, int count)
      throws InterruptedException {
    hosts.answer("servers/logins/source", new Output(0, "source " + source + "\n", ""));
    assertThat(warnings(allow)).hasSize(count);
  }

  @Test
  void theLastAddressCountsWhileNoServerResponds() throws InterruptedException {
    hosts.answer(
        "servers/logins/source",
        ran -> new Output(ran.node().equals("m3") ? 0 : 1, "source 198.51.100.7\n", ""));
    assertThat(warnings("198.51.100.7")).isEmpty();
    hosts.answer("servers/logins/source", new Output(1, "", ""));
    assertThat(warnings("203.0.113.0/24")).singleElement().asString().contains("198.51.100.7");
  }
}
