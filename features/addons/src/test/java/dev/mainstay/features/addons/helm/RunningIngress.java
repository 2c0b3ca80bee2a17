package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.fixture.ApiServer;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.controller.acme.AcmeAgent;
import dev.mainstay.controller.acme.AcmeState;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.features.ingress.CheckRoutes;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Mutable: the add-on {@code ingress} on an API server without hosts. Traefik, the ACME agent,
 * Pebble, CoreDNS and the applications {@code shop} and {@code blog} run in its network.
 */
final class RunningIngress implements AutoCloseable {
  static final String ACME = "https://acme.example.test:14000/dir";

  private static final String PEBBLE_VERSION = "2.10.3";
  private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

  private final Path directory;
  private final ApiServer server;
  private final Map<String, ProcessHandle> programs = new HashMap<>();
  private ClusterSpec spec;

  RunningIngress(Path directory) throws IOException {
    this.directory = directory;
    spec = spec(directory, "shop.example.test", ACME, "{}");
    server = new ApiServer(directory);
  }

  /** Starts everything except Traefik. */
  void startSurroundings() throws IOException, InterruptedException {
    Bundle bundle = ApiServer.SUPPLY.extend(ApiServer.BUNDLE, spec, Set.of());
    shell(
        "bash -e '%s' '%s' '%s' '%s' '%s'"
            .formatted(
                Path.of("src/test/resources/ingress/surroundings.sh").toAbsolutePath(),
                artifact(bundle, "traefik"),
                bundle.directory().resolve("images/coredns.tar"),
                artifact(bundle, "lego"),
                artifact(bundle, "java-runtime")));
    start("dns", "coredns");
    start(
        "pebble",
        "env PEBBLE_VA_NOSLEEP=1 PEBBLE_AUTHZREUSE=0 '%s' -config pebble.json -dnsserver 192.0.2.53:53"
            .formatted(pebble()));
    start("shop", JDK.resolve("jwebserver") + " -b 192.0.2.1 -p 9001 -d $PWD/shop");
    start("blog", JDK.resolve("jwebserver") + " -b 192.0.2.1 -p 9002 -d $PWD/blog");
  }

  private static Path artifact(Bundle bundle, String name) {
    return bundle.path(
        bundle.addonArtifacts().stream()
            .filter(one -> one.name().endsWith(name))
            .findFirst()
            .orElseThrow());
  }

  /** The example shop keeps it in the same place. */
  private static Path pebble() throws IOException, InterruptedException {
    Path folder =
        ApiServer.BUNDLE.directory().resolve("../../pebble-" + PEBBLE_VERSION).normalize();
    if (!Files.exists(folder.resolve("pebble"))) {
      ProcessBuilder go =
          new ProcessBuilder(
                  "go", "install", "github.com/letsencrypt/pebble/v2/cmd/...@v" + PEBBLE_VERSION)
              .redirectErrorStream(true);
      go.environment().putAll(Map.of("GOBIN", folder.toString(), "CGO_ENABLED", "0"));
      Process build = go.start();
      String output = build.inputReader().readAllAsString();
      assertThat(build.waitFor()).as(output).isZero();
    }
    return folder.resolve("pebble");
  }

  String shell(String commands) throws InterruptedException {
    return server.shell("cd '" + directory + "'\n" + commands).strip();
  }

  /** The timeout ends the program if the test is killed. */
  private void start(String name, String command) throws InterruptedException {
    stop(name);
    String pid =
        shell("timeout 20m %s < /dev/null >> %s.log 2>&1 & echo $!".formatted(command, name));
    programs.put(name, ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
  }

  private void stop(String name) {
    ProcessHandle timeout = programs.remove(name);
    if (timeout != null) {
      List<ProcessHandle> children = timeout.descendants().toList();
      children.forEach(ProcessHandle::destroyForcibly);
      children.forEach(child -> child.onExit().join());
    }
  }

  /** Starts Traefik with the flags and the permissions of its Deployment. */
  void restartTraefik() throws InterruptedException {
    shell(
        """
        kubectl config set-cluster c --server $API --certificate-authority $ca.crt --kubeconfig traefik.conf
        kubectl config set-credentials c --token "$(kubectl -n traefik create token traefik)" --kubeconfig traefik.conf
        kubectl config set-context c --cluster c --user c --kubeconfig traefik.conf
        kubectl config use-context c --kubeconfig traefik.conf
        """);
    start("traefik", "env KUBECONFIG=traefik.conf traefik " + flags());
  }

  String flags() throws InterruptedException {
    return shell(
        "kubectl -n traefik get deployment traefik -o"
            + " jsonpath='{.spec.template.spec.containers[0].args[*]}'");
  }

  private static ClusterSpec spec(Path directory, String domains, String acme, String values) {
    ClusterFile.Decoded decoded =
        ClusterFile.decode(
            """
            name: a
            kubernetes: %s
            masters: {m1: 192.0.2.1}
            network: {policies: false}
            addons:
              ingress: {wait: false, values: %s, https: {email: a@example.test, domains: [%s], server: "%s", ca: pebble.pem}}
            """
                .formatted(KubernetesVersion.DEFAULT, values, domains, acme),
            directory.resolve("cluster.yaml"),
            directory);
    assertThat(decoded.problems()).isEmpty();
    return decoded.spec().orElseThrow();
  }

  /** Applies the add-on with these settings, and checks that a second apply would do nothing. */
  void apply(String domains, String acme, String values) throws InterruptedException {
    spec = spec(directory, domains, acme, values);
    for (ChartAction action : AddonsOnApiServer.actions(plan())) {
      action.run(new RemoteScripts(server), server.node(), _ -> {});
    }
    assertThat(AddonsOnApiServer.lines(plan())).as("the next plan").isEmpty();
  }

  private PlanCharts plan() throws InterruptedException {
    return new FindChartChanges(spec, ApiServer.SUPPLY, Optional.of(queries()))
        .find(ApiServer.BUNDLE);
  }

  private ChartQueries queries() {
    return new ChartQueries(new RemoteScripts(server), server.node());
  }

  /** What the status reports about the add-on and the routes, as {@code CODE WHERE: WHAT}. */
  List<String> problems() throws InterruptedException {
    KubeClient api =
        KubeClient.checking("the routes", new RemoteScripts(server), List.of(server.node()));
    return Stream.concat(
            new CheckRoutes(api, IngressSpec.of(spec).https()).problems().stream(),
            // Nothing runs the pods of the Deployment.
            ChartHealth.check(spec.addons(), queries()).stream()
                .filter(one -> !one.what().endsWith("pods ready")))
        .map(one -> one.code().id() + " " + one.where() + ": " + one.what())
        .toList();
  }

  /** Runs the agent once with its own role, and returns its state. */
  AcmeState runAgent() throws InterruptedException {
    String output =
        shell(
            Scripts.resource("certificates/prelude-agent.sh")
                + "issue_credentials mainstay:acme | /usr/local/lib/mainstay/java/bin/java -XX:TieredStopAtLevel=1 -cp '%s' %s m1.example.test \"$(mktemp -dp \"$PWD\")\""
                    .formatted(System.getProperty("java.class.path"), AcmeAgent.class.getName()));
    assertThat(output).doesNotContain("not checked", "failed");
    return AcmeState.of(
        JsonMapper.shared().readTree(shell("kubectl -n traefik get configmap acme-state -o json")));
  }

  /** Waits until curl with these arguments gets a status, a location and a body that match. */
  void responds(String arguments, String pattern) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(
                    shell(
                        ": > body; curl -sk --noproxy '*' --connect-to ::192.0.2.1: -o body -w"
                            + " '%{http_code} %{redirect_url}' "
                            + arguments
                            + " || true; cat body"))
                .as("%s%n%s", arguments, shell("tail -n 5 traefik.log"))
                .matches(pattern));
  }

  @Override
  public void close() {
    List.copyOf(programs.keySet()).forEach(this::stop);
    server.close();
  }
}
