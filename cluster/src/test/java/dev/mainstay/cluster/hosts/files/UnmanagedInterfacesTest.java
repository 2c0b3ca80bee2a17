package dev.mainstay.cluster.hosts.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NetworkSpec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnmanagedInterfacesTest {
  @ParameterizedTest
  @CsvSource({"FLANNEL, false", "NONE, true"})
  void networkdKeepsForeignRoutesUnlessTheyAreOnFlannelsTunnel(
      NetworkSpec.Plugin plugin, boolean keeps) {
    FakeHost host = FakeHost.of(Fixture.spec(1, 0), "m1");
    host.units.put("systemd-networkd", "active enabled");
    List<HostFile> files =
        UnmanagedInterfaces.of(
            Samples.networkSpec(
                NetworkSpec.DEFAULT_PODS, NetworkSpec.DEFAULT_SERVICES, plugin, List.of()),
            host.facts());
    assertThat(files.stream().anyMatch(file -> file.content().contains("ManageForeignRoutes=no")))
        .isEqualTo(keeps);
    assertThat(files).extracting(HostFile::path).isSubsetOf(HostPaths.ALL);
  }
}
