package dev.mainstay.features.drill.nodedown;

import dev.mainstay.cluster.network.dns.DnsQuery;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.features.drill.Stopwatch;
import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.LineOutput;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Mutable: runs the clients and servers of a drill until it is closed. The drill's pods run only
 * the sandbox image, so host tools do the work in their network namespaces.
 */
final class Probes implements AutoCloseable {
  private static final Duration LONGEST = Duration.ofMinutes(20);

  /** The output of the script that creates the drill's objects. */
  record Targets(String api, String service, List<String> dnsNodes) {}

  private final Hosts hosts;
  private final Stopwatch stopwatch;
  private final Measurements measurements;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Optional<Failure> failure = Optional.empty();

  Probes(Hosts hosts, Stopwatch stopwatch, Measurements measurements) {
    this.hosts = hosts;
    this.stopwatch = stopwatch;
    this.measurements = measurements;
  }

  void start(NodeDownPlan plan, String namespace, Targets targets) {
    Address api = new Address(targets.api());
    Address service = new Address(targets.service());
    String any = service.isIpv6() ? "::" : "0.0.0.0";
    // The target may be powered off. Before the fault, its responses show that this server runs.
    follow(
        plan.target(),
        "drill/nodedown/serve",
        List.of(namespace, "web-target", String.valueOf(Measurements.TARGET_STATUS), any),
        _ -> {});
    follow(
        plan.observer(),
        "drill/nodedown/serve",
        List.of(namespace, "web-observer", "200", any),
        this::fail);
    follow(
        plan.master(),
        "drill/nodedown/watch",
        List.of(namespace, plan.spec().kubernetesName(plan.target()).value()),
        this::fail);
    follow(
        plan.observer(),
        "drill/nodedown/probe",
        List.of(
            namespace,
            "https://" + api.inUrl() + "/api/v1/namespaces/" + namespace + "/services/web",
            "http://" + service.withPort(8080) + "/",
            DnsQuery.reverse(api)),
        this::fail);
    plan.choices().url().ifPresent(this::poll);
  }

  /** Why the measurement cannot continue; empty while it can. */
  Optional<Failure> failure() {
    return failure;
  }

  private void fail(Failure cause) {
    measurements.markIncomplete();
    failure = Optional.of(cause);
  }

  private void follow(
      NodeSpec node, String script, List<String> arguments, Consumer<Failure> onFailure) {
    RemoteCommand command =
        new RemoteCommand(Scripts.script(script), arguments, _ -> isClosedWithin(LONGEST), LONGEST);
    Thread.ofVirtual()
        .name(script)
        .start(() -> {
          try {
            Output output =
                hosts
                    .login(node)
                    .run(command, new LineOutput(line -> measurements.read(stopwatch.now(), line)));
            if (closed.getCount() > 0) {
              onFailure.accept(RemoteScripts.failure(node, "running the drill's probe", output));
            }
          } catch (Failure lost) {
            onFailure.accept(lost);
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /**
   * Requests {@code url} from the control machine. From a pod, kube-proxy would bypass the node
   * that announces a LoadBalancer address.
   */
  private void poll(URI url) {
    Thread.ofVirtual()
        .name("drill-url")
        .start(() -> {
          do {
            Thread.ofVirtual()
                .start(() -> {
                  Duration start = stopwatch.now();
                  boolean succeeded = responds(url);
                  Duration end = stopwatch.now();
                  measurements.add(
                      Impact.Subject.URL,
                      "",
                      new RequestSeries.Attempt(end, end.minus(start), succeeded, true));
                });
          } while (!isClosedWithin(RequestSeries.INTERVAL));
        });
  }

  /** Whether a request on a new connection gets a status below 400. */
  static boolean responds(URI url) {
    try {
      HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
      try {
        connection.setRequestProperty("Connection", "close");
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) RequestSeries.TIMEOUT.toMillis());
        connection.setReadTimeout((int) RequestSeries.TIMEOUT.toMillis());
        int status = connection.getResponseCode();
        return status >= 200 && status < 400;
      } finally {
        connection.disconnect();
      }
    } catch (IOException failed) {
      return false;
    }
  }

  private boolean isClosedWithin(Duration time) {
    try {
      return closed.await(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
