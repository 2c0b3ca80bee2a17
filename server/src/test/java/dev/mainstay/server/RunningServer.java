package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Address;
import dev.mainstay.server.accounts.Oidc;
import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.http.Exposure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Mutable: a server in this process, with a signed-in admin. Its log must stay empty. */
public final class RunningServer implements AutoCloseable {
  public static final String PASSWORD = "correct horse battery";
  public static final Exposure LOOPBACK =
      new Exposure(new Address("127.0.0.1"), 0, Optional.empty(), List.of(), Optional.empty());

  /** Generating an RSA key is slow, so the clusters of {@link #addCluster} share one. */
  private static final String SSH_KEY = newSshKey();

  public final MovableClock clock;
  public final Server server;
  public final ServerStorage storage;
  public final FormClient browser;
  public final ApiClient api;
  private final List<String> log = new CopyOnWriteArrayList<>();

  public RunningServer(Path directory) {
    this(storage(directory, Optional.empty()), Optional.empty());
  }

  public RunningServer(ServerStorage storage, Optional<Oidc.Settings> oidc) {
    this(storage, oidc, new MovableClock());
  }

  public RunningServer(ServerStorage storage, Optional<Oidc.Settings> oidc, MovableClock clock) {
    this(storage, oidc, clock, new Allowances(List.of(), Optional.empty()));
  }

  public RunningServer(
      ServerStorage storage,
      Optional<Oidc.Settings> oidc,
      MovableClock clock,
      Allowances allowances) {
    this.clock = clock;
    this.storage = storage;
    this.server =
        new Server(
            new ServerSettings(
                storage, LOOPBACK, oidc, Optional.empty(), allowances, clock, log::add));
    server.start();
    this.browser =
        FormClient.of(server.firstSignInLink().orElseGet(() -> storage.signInLink("admin", clock)));
    this.api = browser.api();
  }

  /** The environment has a variable that no cluster file may read. */
  public static ServerStorage storage(Path directory, Optional<String> database) {
    return new ServerStorage(
        directory.resolve("data"),
        database,
        Optional.of(directory.resolve("key")),
        Map.of("SERVER_ONLY", "the server's own secret", "HOME", directory.toString()));
  }

  /** A cluster whose only host refuses connections. */
  public static String unreachableCluster(String name) {
    return "name: %s\nkubernetes: 1.36.3\nssh: {port: 1}\nmasters:\n  m1: 127.0.0.1\n"
        .formatted(name);
  }

  public void addCluster(String name) {
    api.post(
        "/clusters", "files", Map.of("cluster.yaml", unreachableCluster(name)), "sshKey", SSH_KEY);
  }

  /** A new user with {@code role} in {@code cluster}, signed in. */
  public FormClient user(String name, String role, String cluster) {
    api.post("/users", "name", name, "password", PASSWORD);
    api.call(
        "PUT",
        cluster.equals("*") ? "/grants" : "/clusters/" + cluster + "/grants",
        "subject",
        name,
        "role",
        role);
    return FormClient.of(storage.signInLink(name, clock));
  }

  public static String newSshKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(1024);
      byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
      return "-----BEGIN PRIVATE KEY-----\n"
          + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key)
          + "\n-----END PRIVATE KEY-----\n";
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  public static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() {
    server.close();
    assertThat(log).isEmpty();
  }
}
