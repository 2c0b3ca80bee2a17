package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.KnownHosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Passphrases;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import dev.mainstay.ssh.config.Destinations;
import dev.mainstay.ssh.config.SshConfig;
import dev.mainstay.ssh.names.NodeNames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.sshd.certificate.OpenSshCertificateBuilder;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Setups in which {@code ssh HOST} works. Keys are made by OpenSSH's own tools. */
@Timeout(600)
@Tag("openssh")
final class UserSetupIT {
  private static final NodeName M1 = new NodeName("m1");
  private static final SshSpec ALIAS = SshSpec.DEFAULT.withAddress(Optional.of("box"));

  @TempDir Path home = Path.of("");
  private final List<AutoCloseable> open = new ArrayList<>();
  private final Map<String, String> environment = new HashMap<>();
  private Path ssh = Path.of("");
  private KeyPair hostKey = new KeyPair(null, null);
  private HostKeyPolicy policy = HostKeyPolicy.ACCEPT_NEW;
  private Passphrases passphrases = Passphrases.NONE;

  @BeforeEach
  void createHome() throws Exception {
    ssh = Files.createDirectory(home.resolve(".ssh"));
    hostKey = TestServer.key("ssh-ed25519");
    run("ssh-keygen -q -t ed25519 -N '' -f key");
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable one : open.reversed()) {
      one.close();
    }
  }

  private void run(String line) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("bash", "-ec", line).directory(ssh.toFile());
    builder.environment().putAll(environment);
    Process process = builder.redirectErrorStream(true).start();
    String printed =
        new String(
            process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(printed).isZero();
  }

  private PublicKey publicKey(String name) {
    return PrivateKeys.publicKey(ssh.resolve(name + ".pub")).orElseThrow();
  }

  private TestServer server(String acceptedKey, KeyPair... otherHostKeys) throws IOException {
    KeyPair[] keys = Arrays.copyOf(otherHostKeys, otherHostKeys.length + 1);
    keys[otherHostKeys.length] = hostKey;
    TestServer server = TestServer.start(Files.createTempDirectory(home, "server"), keys);
    server.accept(publicKey(acceptedKey));
    server.maxAuthTries(6);
    open.add(server);
    return server;
  }

  private void configure(TestServer server, String more) throws IOException {
    Files.writeString(
        ssh.resolve("config"),
        "Host box\nPort %d\n%s\nHost *\nHostName 127.0.0.1\nUser root\n"
            .formatted(server.port(), more));
  }

  private void startAgent() throws Exception {
    Path socket = home.resolve("agent");
    Process agent = new ProcessBuilder("ssh-agent", "-D", "-a", socket.toString()).start();
    open.add(agent::destroy);
    await().until(() -> Files.exists(socket));
    environment.put("SSH_AUTH_SOCK", socket.toString());
    run(
        "for n in 1 2 3 4 5 6 7; do ssh-keygen -q -t ed25519 -N '' -f other$n; ssh-add -q other$n;"
            + " done");
  }

  private Destinations destinations() {
    return new Destinations(SshConfig.of(ssh, environment));
  }

  private MinaHosts hosts() {
    return new MinaHosts(
        new KnownHosts(home.resolve("pinned")),
        new SshUser(destinations(), policy, passphrases, Optional.empty()));
  }

  private Host login(SshSpec spec) throws InterruptedException {
    MinaHosts hosts = hosts();
    open.add(hosts);
    return hosts.login(new NodeSpec(M1, Role.MASTER, new Address("192.0.2.11"), spec));
  }

  private void assertWorks(SshSpec spec) throws InterruptedException {
    assertThat(login(spec).run(RemoteCommand.of("echo hello")).stdout()).isEqualTo("hello\n");
  }

  private SshSpec withKey(String name) {
    return new SshSpec(
            "root", Optional.of(ssh.resolve(name)), 22, Optional.empty(), Optional.empty())
        .with(SshSpec.Defaults.BOTH)
        .withAddress(Optional.of("box"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"tcsh", "fish", "zsh", "dash"})
  @Tag("shells")
  void noScriptTextReachesTheLoginShell(String shell) throws Exception {
    TestServer server = server("key");
    server.loginShell(shell);
    configure(server, "IdentityFile ~/.ssh/key");
    Path danger = home.resolve("ran-out-of-context");
    String script = "never() {\n  touch " + danger + "\n}\nprintf '%s|' \"$@\" '!!'\ncat; exit 3";
    String odd = "it's\n\\ \u00e4\u0001\u007f";
    Output output = login(ALIAS).run(RemoteCommand.of(script, odd).withStdin(Stdin.of("in")));
    assertThat(output).isEqualTo(new Output(3, odd + "|!!|in", ""));
    assertThat(danger).doesNotExist();
    assertThat(server.lines).containsExactly(ScriptInput.COMMAND_LINE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"tcsh", "fish", "zsh", "bash"})
  @Tag("shells")
  void aShellThatReadsTheInputByMistakeRunsNothing(String shell) throws Exception {
    TestServer server = server("key");
    server.before("exec " + shell + "\n");
    configure(server, "IdentityFile ~/.ssh/key");
    Path danger = home.resolve("ran-out-of-context");
    assertThatThrownBy(() -> login(ALIAS).run(RemoteCommand.of("true\ntouch " + danger + "\n")))
        .hasMessageContaining("cannot run commands");
    assertThat(danger).doesNotExist();
  }

  @Test
  void aScriptThatIsCutOffDoesNotRun() throws Exception {
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    ScriptInput.of(RemoteCommand.of("touch started\ntouch finished")).writeTo(input);
    Files.write(ssh.resolve("input"), Arrays.copyOf(input.toByteArray(), input.size() - 3));
    run(ScriptInput.COMMAND_LINE + " < input || test $? = 125");
    assertThat(ssh.resolve("started")).doesNotExist();
  }

  @Test
  void takesUserPortAndKeyFromTheConfiguration() throws Exception {
    TestServer server = server("key");
    server.onlyUser("ops");
    server.sudo("shift 2; exec \"$@\"\n");
    startAgent();
    configure(server, "User ops\nIdentityFile ~/.ssh/missing\nIdentityFile ~/.ssh/key");
    assertWorks(ALIAS);
    assertThat(server.lines).allMatch(line -> line.startsWith("sudo -n"));
  }

  @Test
  void followsAChainOfJumpHostsThatBeginsWithAProxyCommand() throws Exception {
    TestServer outer = server("key");
    TestServer inner = server("key");
    outer.allowForwarding();
    inner.allowForwarding();
    configure(
        server("key"),
        "ProxyJump outer,root@inner:%d\nHost outer\nHostName only-the-proxy-knows\nProxyCommand socat - TCP:127.0.0.1:%d\nHost *\nIdentityFile ~/.ssh/key"
            .formatted(inner.port(), outer.port()));
    assertWorks(ALIAS);
    assertThat(Files.readString(home.resolve("pinned")))
        .contains("jump-outer-22 ", "jump-inner-" + inner.port() + " ", "m1 ");
  }

  @Test
  void quotesAProxyCommandThatFails() throws Exception {
    configure(server("key"), "ProxyCommand sh -c 'echo no token for %h >&2'");
    assertThatThrownBy(() -> login(ALIAS))
        .hasMessageContaining(
            "its ProxyCommand did not connect to an SSH server: no token for 127");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ed25519", "rsa", "ecdsa"})
  void offersTheCertificateBesideAKeyInAFileOrInTheAgent(String type) throws Exception {
    run(
        "ssh-keygen -q -t "
            + type
            + (type.equals("rsa") ? " -b 2048" : "")
            + " -N '' -f signed; ssh-keygen -q -s key -I ada -n root signed.pub");
    configure(server("key"), "");
    assertWorks(withKey("signed"));

    startAgent();
    run("ssh-add -qk signed; rm signed");
    assertWorks(withKey("signed.pub"));
  }

  @Test
  void findsAKeyWithAPassphraseAmongTheManyOfTheAgent() throws Exception {
    configure(server("key"), "");
    startAgent();
    run("ssh-add -q key; ssh-keygen -qp -a 1 -N secret -f key");
    assertWorks(withKey("key.pub"));
    Files.delete(ssh.resolve("key.pub"));
    assertWorks(withKey("key"));
  }

  @Test
  void usesTheAgentThatTheConfigurationNamesAndOnlyItsListedKeys() throws Exception {
    TestServer server = server("key");
    startAgent();
    run("ssh-add -qD; ssh-add -q key");
    String agent = "IdentityAgent " + environment.remove("SSH_AUTH_SOCK");
    configure(server, agent);
    assertWorks(ALIAS);
    configure(server, agent + "\nIdentitiesOnly yes\nIdentityFile ~/.ssh/other1");
    assertThatThrownBy(() -> login(ALIAS)).hasMessageContaining("no key was accepted");
  }

  @Test
  void asksForAPassphraseWhereNoAgentHasTheKey() throws Exception {
    configure(server("key"), "IdentityFile ~/.ssh/key");
    run("ssh-keygen -qp -a 1 -N secret -f key");
    passphrases = _ -> Optional.of(Secret.of("wrong"));
    assertThatThrownBy(() -> login(ALIAS)).hasMessageContaining("no key was accepted");
    passphrases = _ -> Optional.of(Secret.of("secret"));
    assertWorks(ALIAS);
    assertWorks(withKey("key"));
  }

  @Test
  void advisesOnSudoThatRequiresATerminal() throws Exception {
    TestServer server = server("key");
    server.sudo("echo 'sudo: sorry, you must have a tty to run sudo' >&2; exit 1\n");
    configure(server, "User ops\nIdentityFile ~/.ssh/key");
    assertThatThrownBy(() -> assertWorks(ALIAS))
        .isInstanceOfSatisfying(
            Failure.class,
            failure -> assertThat(failure.advice()).contains("Defaults:ops !requiretty"));
  }

  private void trust(String prefix, PublicKey key) throws IOException {
    policy = HostKeyPolicy.REFUSE;
    Files.deleteIfExists(home.resolve("pinned"));
    Files.writeString(
        ssh.resolve("known_hosts"),
        "broken line\n" + prefix + " " + PublicKeyEntry.toString(key) + "\n");
  }

  @Test
  void pinsAKeyFromKnownHostsWithoutAQuestion() throws Exception {
    KeyPair second = TestServer.key("ecdsa-sha2-nistp256");
    TestServer server = server("key", second);
    configure(server, "IdentityFile ~/.ssh/key");
    for (KeyPair trusted : List.of(hostKey, second)) {
      trust("[127.0.0.1]:" + server.port(), trusted.getPublic());
      assertWorks(ALIAS);
      assertThat(home.resolve("pinned"))
          .hasContent("m1 " + PublicKeyEntry.toString(trusted.getPublic()));
    }
    configure(server, "IdentityFile ~/.ssh/key\nHostKeyAlias stable");
    trust("other,stable", hostKey.getPublic());
    run("sed -i 1d known_hosts; ssh-keygen -qH -f known_hosts; grep -q '^|1|' known_hosts");
    assertWorks(ALIAS);
  }

  @Test
  void knownHostsVouchesOnlyForTheSameHostAndKey() throws Exception {
    TestServer server = server("key");
    configure(server, "IdentityFile ~/.ssh/key");
    trust("192.0.2.99", hostKey.getPublic());
    assertThatThrownBy(() -> login(ALIAS)).hasMessageContaining("is not trusted yet");
    trust("[127.0.0.1]:" + server.port(), publicKey("key"));
    assertThatThrownBy(() -> login(ALIAS)).hasMessageContaining("has a different key");
    trust("@revoked *", hostKey.getPublic());
    policy = HostKeyPolicy.ACCEPT_NEW;
    assertThatThrownBy(() -> login(ALIAS)).hasMessageContaining("is marked @revoked");
  }

  @Test
  void anEntryWithoutAPortVouchesAndARevocationBeatsAPin() throws Exception {
    configure(server("key"), "IdentityFile ~/.ssh/key");
    trust("127.0.0.1", hostKey.getPublic());
    assertWorks(ALIAS);
    Files.writeString(
        ssh.resolve("known_hosts"), "@revoked * " + PublicKeyEntry.toString(hostKey.getPublic()));
    assertThatThrownBy(() -> login(ALIAS)).hasMessageContaining("is marked @revoked");
  }

  @Test
  void namesAMissingKeyAndAnExpiredCertificate() throws Exception {
    run("ssh-keygen -q -t ed25519 -N '' -f old; ssh-keygen -q -s key -I a -V -2d:-1d old.pub");
    configure(server("key"), "IdentityFile ~/.ssh/typo\nIdentityFile ~/.ssh/old");
    assertThatThrownBy(() -> login(ALIAS))
        .isInstanceOfSatisfying(
            Failure.class,
            failure ->
                assertThat(failure.advice()).contains("typo does not exist", "old has expired"));
  }

  @Test
  void trustsAHostCertificateOfAKnownCaForItsPrincipalsOnly() throws Exception {
    KeyPair authority = TestServer.key("ssh-ed25519");
    TestServer server = server("key");
    server.hostCertificate(
        OpenSshCertificateBuilder.hostCertificate()
            .publicKey(hostKey.getPublic())
            .id("host")
            .principals(List.of("m1.example.com"))
            .sign(authority));
    trust("@cert-authority *.example.com", authority.getPublic());
    configure(server, "IdentityFile ~/.ssh/key\nHostKeyAlias m2.example.com");
    assertThatThrownBy(() -> login(ALIAS)).hasMessageContaining("is not trusted yet");
    configure(server, "IdentityFile ~/.ssh/key\nHostKeyAlias m1.example.com");
    assertWorks(ALIAS);
    assertThat(home.resolve("pinned"))
        .hasContent("m1 " + PublicKeyEntry.toString(hostKey.getPublic()));
  }

  private ClusterFile.Decoded readClusterFile() throws IOException {
    Path file =
        Files.writeString(
            home.resolve("cluster.yaml"), "name: a\nkubernetes: 1.36.3\nmasters: {m1: box}\n");
    return ClusterFile.read(
        file, home, new NodeNames(file, destinations(), Optional.of(_ -> hosts())));
  }

  private String resolved() throws IOException {
    return readClusterFile().spec().orElseThrow().masters().getFirst().address().value();
  }

  @Test
  void anAliasFollowsItsHostNameAndKeepsItsLastAddressWhileThatIsUnknown() throws Exception {
    TestServer stopped = server("key");
    configure(stopped, "HostName 192.0.2.11");
    assertThat(resolved()).isEqualTo("192.0.2.11");
    configure(stopped, "HostName 192.0.2.12");
    assertThat(resolved()).isEqualTo("192.0.2.12");
    configure(stopped, "ProxyCommand false");
    assertThat(resolved()).isEqualTo("192.0.2.12");
    assertThat(readClusterFile().problems().toString())
        .contains("the node's last known address 192.0.2.12");
  }

  @Test
  void asksAHostBehindATunnelForItsAddress() throws Exception {
    TestServer server = server("key");
    configure(server, "IdentityFile ~/.ssh/key");
    server.runInstead(OwnOutput.BEGIN + "echo own 10.0.2.15; echo own 192.168.56.11");
    assertThat(readClusterFile().problems().toString())
        .contains(
            "addresses (10.0.2.15, 192.168.56.11)",
            "m1: {address: 10.0.2.15, ssh: {address: box}}");
    server.runInstead(
        OwnOutput.BEGIN + "echo own 10.0.2.15; echo own 10.0.3.1; echo named 10.0.3.1");
    assertThat(resolved()).isEqualTo("10.0.3.1");
    try (MinaHosts hosts = hosts()) {
      int before = server.logins.get();
      NodeSpec resolved = readClusterFile().spec().orElseThrow().masters().getFirst();
      hosts.login(resolved);
      assertThat(server.logins).hasValue(before + 2);
    }
  }
}
