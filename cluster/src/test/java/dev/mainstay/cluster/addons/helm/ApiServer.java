package dev.mainstay.cluster.addons.helm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.bundle.make.BundleBuild;
import dev.mainstay.bundle.make.BundleFetch;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.ssh.Channel;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A master with the bundle's etcd and kube-apiserver, in namespaces of its own. It has no
 * controllers.
 */
final class ApiServer implements Hosts, Host {
  static final BundleCache CACHE = BundleCache.ofUser(System.getenv());
  static final Bundle BUNDLE =
      CACHE.find(KubernetesVersion.DEFAULT, Architecture.here()).orElseGet(ApiServer::newBundle);
  static final CachedAddons SUPPLY = CachedAddons.ofUser(System.getenv());

  /** Changes what Mainstay receives from its scripts. */
  UnaryOperator<Output> interference = UnaryOperator.identity();

  private final Path directory;
  private final Process process;

  ApiServer(Path directory) throws IOException {
    this.directory = directory;
    Path errors = directory.resolve("errors");
    process =
        new ProcessBuilder(
                "unshare",
                "-mnpf",
                "--kill-child",
                "bash",
                "src/test/resources/charts/api-server.sh",
                BUNDLE.directory().toString(),
                SUPPLY.helm().toString(),
                directory.toString())
            .redirectError(errors.toFile())
            .start();
    assertThat(process.inputReader().readLine()).as(Files.readString(errors)).isEqualTo("ready");
  }

  private static Bundle newBundle() {
    Pins pins = Pins.of(KubernetesVersion.DEFAULT);
    try {
      return new BundleFetch(
              CACHE, new Upstream(UpstreamSpec.DEFAULT, System.getenv()), System.getenv())
          .run(pins, Architecture.here(), ArtifactLock.none(), BundleProgress.NONE);
    } catch (BundleException.Unreachable offline) {
      return new BundleBuild(CACHE, System.getenv())
          .run(pins, Architecture.here(), BundleProgress.NONE);
    }
  }

  /**
   * Runs a user's commands. {@code api} is curl with credentials, and {@code $API} is the server.
   */
  String shell(String commands) throws InterruptedException {
    Output output =
        execute(
            RemoteCommand.of(
                """
                set -e
                export PATH=/usr/local/bin:/usr/local/lib/mainstay:/usr/bin:/bin KUBECONFIG=/etc/kubernetes/admin.conf HOME=$(mktemp -dp /run)
                API=https://127.0.0.1:6443 ca=/etc/kubernetes/pki/ca
                api() { curl -sS --noproxy '*' -A test --cacert $ca.crt --cert $ca.crt --key $ca.key "$@"; }
                """
                    + commands));
    assertThat(output.exit()).as("%s: %s", commands, output.stderr()).isZero();
    return output.stdout();
  }

  private Output execute(RemoteCommand command) throws InterruptedException {
    try {
      Path input = Files.createTempFile(directory, "input", "");
      Path errors = Files.createTempFile(directory, "errors", "");
      try (OutputStream out = Files.newOutputStream(input)) {
        command.stdin().writeTo(out);
      }
      List<String> words =
          new ArrayList<>(
              List.of(
                  "nsenter",
                  "-m",
                  "-n",
                  "-t",
                  String.valueOf(process.pid()),
                  "bash",
                  "-c",
                  command.script(),
                  "script"));
      words.addAll(command.arguments());
      Process script =
          new ProcessBuilder(words)
              .redirectInput(input.toFile())
              .redirectError(errors.toFile())
              .start();
      String out = new String(script.getInputStream().readAllBytes(), UTF_8);
      return new Output(script.waitFor(), out, Files.readString(errors));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public Output run(RemoteCommand command) throws InterruptedException {
    return interference.apply(execute(command));
  }

  @Override
  public Output run(RemoteCommand command, OutputStream stdout) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Channel open(int port, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Host login(NodeSpec node) {
    return this;
  }

  @Override
  public NodeSpec node() {
    return Fixture.node("m1", Role.MASTER, "192.0.2.1");
  }

  @Override
  public String fingerprint() {
    return "";
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
