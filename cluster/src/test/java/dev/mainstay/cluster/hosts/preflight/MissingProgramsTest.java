package dev.mainstay.cluster.hosts.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.DeliverySpec.Mode;
import dev.mainstay.model.Problem;
import dev.mainstay.model.UpstreamSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MissingProgramsTest {
  private static List<Problem> withoutCurl(Mode mode) {
    FakeHost host = FakeHost.of(Fixture.spec(1, 0), "m1");
    host.lacks = Set.of("curl or wget");
    List<Problem> problems = new ArrayList<>();
    MissingPrograms.check(
        new DeliverySpec(mode, Optional.of("https://example.com"), UpstreamSpec.DEFAULT),
        host.facts(),
        new HostProblems("m1", problems));
    return problems;
  }

  @Test
  void curlIsNeededOnlyWhereHostsDownload() {
    assertThat(withoutCurl(Mode.PULL)).extracting(Problem::isError).containsExactly(true);
    assertThat(withoutCurl(Mode.AUTO)).extracting(Problem::isError).containsExactly(false);
    assertThat(withoutCurl(Mode.PUSH)).isEmpty();
  }
}
