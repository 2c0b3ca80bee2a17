package dev.mainstay.ssh.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.config.Destination.Proxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reference for every result is {@code ssh -G} on the same file. */
@Tag("openssh")
final class SshConfigIT {
  private static final List<String> ALIASES =
      List.of("m1", "m2", "M1", "w10", "db.example.com", "10.0.0.7");
  private static final List<String> COMPARED =
      List.of("proxycommand", "proxyjump", "hostkeyalias", "certificatefile");

  @TempDir Path home = Path.of("");

  private Path write(String name, String text) throws IOException {
    Path file = home.resolve(".ssh").resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  private SshConfig config(String text) throws IOException {
    Path file = write("config", text);
    return SshConfig.of(home.resolve(".ssh"), Map.of(SshConfig.VARIABLE, file.toString()));
  }

  private void assertSameAsOpenSsh(String text) throws IOException {
    SshConfig config = config(text);
    OpenSsh reference = new OpenSsh(List.of("-F", home.resolve(".ssh/config").toString()));
    for (String alias : ALIASES) {
      Options ours = config.options(alias, Optional.empty(), Optional.empty());
      Options theirs = reference.options(alias, Optional.empty(), Optional.empty()).orElseThrow();
      String about = alias + " in\n" + text;
      assertThat(ours.hostName(alias)).as(about).isEqualTo(theirs.hostName(alias));
      assertThat(ours.first("port").or(() -> Optional.of("22")))
          .as(about)
          .isEqualTo(theirs.first("port"));
      assertThat(ours.first("user").or(() -> Optional.of(SshConfig.localUser())))
          .as(about)
          .isEqualTo(theirs.first("user"));
      assertThat(ours.isYes("identitiesonly")).as(about).isEqualTo(theirs.isYes("identitiesonly"));
      for (String keyword : COMPARED) {
        assertThat(ours.unlessNone(keyword)).as(about).isEqualTo(theirs.unlessNone(keyword));
      }
      if (!theirs.all("identityfile").contains("~/.ssh/id_rsa")) {
        assertThat(ours.all("identityfile")).as(about).isEqualTo(theirs.all("identityfile"));
      }
    }
  }

  @Test
  void readsEveryFormOfTheSyntax() throws IOException {
    write("conf.d/10-a", "Host m2\n  Port 2202\n");
    write("conf.d/20-b", "Host m2\n  Port 2\n  User second\n");
    write("conf.d/.hidden", "User hidden\n");
    write("inner", "User inner\nHost never\n  User never\n");
    assertSameAsOpenSsh(
        """
        Include %1$s/conf.d/* %1$s/missing
        Host w?0
          Include %1$s/inner
          Port 2210
        hOsT m1 db.*  # a comment
        \tHOSTNAME=%%h.Internal
          Port = 2201\r
          IdentityFile "/keys/with space"
          IdentityFile /keys/escaped\\ space
          ProxyCommand nc -X 5 "%%h" %%p
          ProxyJump ignored
        Match host *.internal !user inner
          User matched
        Host * !10.*
          ProxyJump ops@bastion:2222,inner
          IdentitiesOnly yes
        """
            .formatted(home.resolve(".ssh")));
  }

  @Test
  void agreesOnRandomFiles() throws IOException {
    List<String> lines =
        List.of(
            "Host m1",
            "Host m?",
            "Host * !m2",
            "Host w* db.*",
            "Host 10.0.0.*",
            "Host *",
            "Match all",
            "Match host *.lan",
            "Match originalhost m1,w10",
            "Match user ada",
            "Match !user ada host m*",
            "User ada",
            "User bob",
            "Port 2222",
            "Port=23",
            "HostName %h.lan",
            "HostName 192.0.2.9",
            "IdentityFile /k/a",
            "IdentityFile /k/b",
            "ProxyJump gate",
            "ProxyCommand nc %h %p",
            "ProxyCommand none",
            "IdentitiesOnly yes",
            "IdentitiesOnly no",
            "HostKeyAlias fixed",
            "CertificateFile /k/c",
            "# Port 1");
    Random random = new Random(36);
    for (int round = 0; round < 25; round++) {
      assertSameAsOpenSsh(
          String.join("\n", random.ints(14, 0, lines.size()).mapToObj(lines::get).toList()) + "\n");
    }
  }

  @Test
  void leavesDynamicCriteriaToOpenSshAndKeepsItsOwnDefaults() throws IOException {
    Destinations destinations =
        new Destinations(
            config(
"""
Match exec "test %h = m1"
  HostName 192.0.2.1
  User ops
Match final all
  Port 2022
"""));
    Destination m1 = destinations.of("m1", SshSpec.DEFAULT);
    assertThat(m1.hostName() + " " + m1.port() + " " + m1.users())
        .isEqualTo("192.0.2.1 2022 [ops]");
    Destination m2 = destinations.of("m2", SshSpec.DEFAULT);
    assertThat(m2.users()).startsWith("root");
    assertThat(m2.identities().origin()).isEqualTo(Destination.Identities.Origin.DEFAULT);
  }

  @Test
  void theClusterFileWinsAndTokensAreExpanded() throws IOException {
    write("relative", "IdentityFile ~/.ssh/%n-%r-%h\n");
    Destinations destinations =
        new Destinations(
            config(
"""
Include relative
HostName %h.lan
User ops
Port 2222
ProxyCommand nc %h %p 100%%
"""));
    Destination plain = destinations.of("m1", SshSpec.DEFAULT);
    assertThat(plain.identities().files()).containsExactly(home.resolve(".ssh/m1-ops-m1.lan"));
    assertThat(plain.proxy()).contains(new Proxy.Command("nc m1.lan 2222 100%"));

    SshSpec.Jump jump =
        new SshSpec.Jump("gate", "root", 22, Optional.empty(), SshSpec.Defaults.BOTH);
    Destination set =
        destinations.of(
            "m1",
            new SshSpec(
                "root", Optional.of(Path.of("/k")), 22, Optional.of(jump), Optional.empty()));
    assertThat(set.users() + " " + set.port() + " " + set.identities().files())
        .isEqualTo("[root] 22 [/k]");
    assertThat(set.proxy().orElseThrow())
        .isInstanceOfSatisfying(
            Proxy.Jump.class, its -> assertThat(its.host().users()).containsExactly("ops"));
  }

  @Test
  void refusesLoopsAndUserNamesThatAShellWouldInterpret() throws IOException {
    Destinations loop = new Destinations(config("Host *\n  ProxyJump gate\n"));
    assertThatThrownBy(() -> loop.of("m1", SshSpec.DEFAULT)).hasMessageContaining("forms a loop");
    assertThatThrownBy(() -> config("Include config\n")).hasMessageContaining("16 levels deep");
    Destinations command = new Destinations(config("ProxyCommand connect %r\n"));
    SshSpec hostile = new SshSpec("a;b", Optional.empty(), 22, Optional.empty(), Optional.empty());
    assertThatThrownBy(() -> command.of("m1", hostile)).hasMessageContaining("cannot be passed");
  }
}
