package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BundleSupplyTest {
  private static final BundleSupply.Way BUILD =
      (_, _, _, _) -> {
        throw new BundleException(GeneralError.LOCAL_IO, "bundle build", "it was begun", "");
      };

  @TempDir Path home = Path.of("");
  private final List<String> notes = new ArrayList<>();
  private final BundleSupply.Listener listener =
      new BundleSupply.Listener() {
        @Override
        public BundleProgress starting() {
          return BundleProgress.NONE;
        }

        @Override
        public void note(Message message) {
          notes.add(message.toString());
        }
      };

  private Map<String, String> environment() {
    return Map.of("XDG_CACHE_HOME", home.resolve("cache").toString());
  }

  @Test
  void saysWhyNothingCouldBeFetchedAndBuilds() {

    BundleSupply supply =
        new BundleSupply(
            BundleCache.ofUser(environment()),
            listener,
            (_, _, _, _) -> {
              throw new BundleException.Unreachable(
                  GeneralError.LOCAL_IO,
                  "https://upstream.example/kubeadm",
                  "no answer",
                  "check the network");
            },
            BUILD);

    assertThatThrownBy(() -> supply.forPlayground(KubernetesVersion.DEFAULT))
        .hasMessageContaining("it was begun");
    assertThat(String.join("\n", notes))
        .startsWith("Building the bundle from source")
        .contains("https://upstream.example/kubeadm", "(no answer)")
        .doesNotContain("[local-io]");
  }

  @Test
  void buildsNothingWhereThisMachineIsWhyTheFetchFailed() throws IOException {

    // what the bundle would be written under is a file
    Files.createFile(home.resolve("cache"));

    assertThatThrownBy(() ->
            new BundleSupply(environment(), listener).forPlayground(KubernetesVersion.DEFAULT))
        .isInstanceOf(BundleException.class)
        .hasMessageStartingWith("bundle fetch: ");
    assertThat(notes).isEmpty();
  }

  @Test
  void theBundleOfAPlanKeepsTheEnvironmentOfItsSupply() throws InterruptedException {
    Bundle fetched = Fixture.bundle(home);
    Bundle supplied =
        new BundleSupply(
                BundleCache.ofUser(environment()), listener, (_, _, _, _) -> fetched, BUILD)
            .forPlans()
            .get(KubernetesVersion.DEFAULT, Architecture.here());
    assertThat(fetched.environment()).isEmpty();
    assertThat(supplied.with(fetched).environment()).contains(Map.of());
  }
}
