package dev.mainstay.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlaygroundTest {
  @TempDir Path folder;

  @Test
  void livesWhereXdgSays() {
    assertThat(PlaygroundHome.ofUser(Map.of("HOME", "/home/ada")))
        .isEqualTo(
            new PlaygroundHome(
                Path.of("/home/ada/.local/share/mainstay/playground"),
                Path.of("/home/ada/.cache/mainstay/rootfs")));
    assertThat(
            PlaygroundHome.ofUser(
                Map.of("HOME", "/h", "XDG_DATA_HOME", "/data", "XDG_CACHE_HOME", "relative")))
        .isEqualTo(
            new PlaygroundHome(
                Path.of("/data/mainstay/playground"), Path.of("/h/.cache/mainstay/rootfs")));
  }

  @Test
  void livesWhereLinksLeadTo() throws IOException {
    Path real = Files.createDirectory(folder.toRealPath().resolve("disk"));
    Path link = Files.createSymbolicLink(folder.resolve("home"), real);
    PlaygroundHome expected =
        new PlaygroundHome(
            real.resolve(".local/share/mainstay/playground"),
            real.resolve(".cache/mainstay/rootfs"));
    Map<String, String> environment = Map.of("HOME", link.toString());
    assertThat(PlaygroundHome.ofUser(environment)).isEqualTo(expected);
    assertThat(real).isEmptyDirectory();
    Files.createDirectories(expected.state());
    assertThat(PlaygroundHome.ofUser(environment)).isEqualTo(expected);
  }

  @Test
  void hasNoHostsBeforeItIsUp() {
    Playground playground = Playground.of(new PlaygroundHome(folder, folder), "demo");
    assertThat(playground.exists()).isFalse();
    assertThat(playground.hosts()).isEmpty();
    assertThat(playground.clusterFile()).isEqualTo(folder.resolve("demo/cluster.yaml"));
  }

  /** A playground of m1, m1b and w1, of which nothing but the record is there. */
  private Playground recorded(String name) throws IOException {
    Path its = Files.createDirectories(folder.resolve(name));
    List<PlaygroundRecord.Host> hosts =
        List.of(
            host("m1", Role.MASTER, "10.77.0.11"),
            host("m1b", Role.MASTER, "10.77.0.101"),
            host("w1", Role.WORKER, "10.77.0.21"));
    new PlaygroundRecord(Cidr.parse("10.77.0.0/24").orElseThrow(), hosts)
        .write(its.resolve("playground.json"));
    return Playground.of(new PlaygroundHome(folder, folder), name);
  }

  private static PlaygroundRecord.Host host(String name, Role role, String address) {
    return new PlaygroundRecord.Host(
        new NodeName(name), role, new Address(address), HostOptions.DEFAULT, "debian-12-0");
  }

  @Test
  void hostsAreNodesByTheirAddressesInTheClusterFile() throws IOException {
    Playground playground = recorded("demo");
    assertThat(playground.nodes()).isEqualTo(playground.hosts()).hasSize(3);
    Files.writeString(
        playground.clusterFile(),
        "masters: {m1: 10.77.0.101}\nworkers: {w1: '%s'}\n"
            .formatted(Subnets.ipv6(new Address("10.77.0.21"))));
    assertThat(playground.nodes())
        .extracting(host -> host.name().value())
        .containsExactly("m1b", "w1");
    Files.writeString(playground.clusterFile(), "masters: {m1: ");
    assertThatThrownBy(playground::nodes)
        .isInstanceOf(PlaygroundException.class)
        .hasMessageContaining("cluster.yaml is not valid YAML");
  }

  @Test
  void onePlaygroundThatIsMissingNamesTheOthers() throws IOException {
    Playground none = Playground.of(new PlaygroundHome(folder, folder), "demo");
    NodeName w1 = new NodeName("w1");
    assertThatThrownBy(() -> none.host(w1))
        .hasMessage(
            "there is no playground named demo\n"
                + "    Run `mainstay playground up --name demo` to create it.");
    recorded("shop");
    recorded("play");
    assertThatThrownBy(() -> none.host(w1))
        .hasMessageEndingWith(
            "To use an existing playground, pass `--name` with one of: play, shop.");
  }

  @Test
  void refusesNamesThatAreNoLabels() {
    for (String name : new String[] {"", "..", "a/b", "Demo", "-a"}) {
      assertThatThrownBy(() -> Playground.of(new PlaygroundHome(folder, folder), name))
          .isInstanceOf(PlaygroundException.class);
    }
  }

  @Test
  void oneRootFileSystemServesAllPlainHosts() {
    assertThat(RootFileSystems.key(HostOptions.DEFAULT.withSshPort(2222).withSudoer("ada")))
        .isEqualTo(RootFileSystems.key(HostOptions.DEFAULT))
        .matches("debian-12-[0-9a-f]{12}")
        .isNotEqualTo(RootFileSystems.key(HostOptions.DEFAULT.withPackages("haproxy")))
        .isNotEqualTo(RootFileSystems.key(HostOptions.DEFAULT.withDebian(DebianRelease.TRIXIE)));
  }

  @Test
  void readsMountPointsWithSpaces() {
    assertThat(Mounts.unescape("/a\\040b\\134c")).isEqualTo("/a b\\c");
  }
}
