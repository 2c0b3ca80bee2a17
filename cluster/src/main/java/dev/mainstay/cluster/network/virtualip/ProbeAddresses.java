package dev.mainstay.cluster.network.virtualip;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.access.ClientTls;
import dev.mainstay.cluster.access.ExportKubeconfig;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.StatusProbe.Endpoint;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.endpoint.Route;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.EndpointSpec.HostAndPort;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Checks that the external endpoint and the virtual IP respond to the control machine, as they
 * would to kubectl. A missing response is only a warning, because nodes do not use these addresses
 * and the control machine may be in another network.
 */
record ProbeAddresses(Hosts hosts) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final String EXTERNAL = "externalEndpoint";
  private static final String VIRTUAL = "virtualIP";

  /** The state of each address; adds what is wrong to {@code problems}. */
  List<Endpoint> check(ClusterSpec spec, ClusterFacts facts, List<Problem> problems)
      throws InterruptedException {
    if (spec.endpoints().equals(EndpointSpec.NONE) || !facts.clusterExists()) {
      return List.of();
    }
    VirtualIpHealth health = VirtualIpHealth.of(new Queries(hosts), spec, facts);
    problems.addAll(health.problems());
    problems.addAll(VirtualIpHealth.stoppedServices(spec, facts));
    Optional<SSLContext> tls = credentials(spec, facts, problems);
    List<Endpoint> addresses = new ArrayList<>();
    if (spec.endpoints().external().isPresent()) {
      addresses.add(external(spec.endpoints().external().get(), tls, problems));
    }
    if (spec.endpoints().virtual().isPresent()) {
      addresses.add(virtual(spec.endpoints().virtual().get(), health.holders(), tls, problems));
    }
    return addresses;
  }

  /** Empty while the API is down. Other problems explain that. */
  private Optional<SSLContext> credentials(
      ClusterSpec spec, ClusterFacts facts, List<Problem> problems) throws InterruptedException {
    if (facts.api().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          ClientTls.of(new ExportKubeconfig(hosts).administrator(facts.readyMasters(spec)))
              .context());
    } catch (Failure unavailable) {
      problems.add(
          Problem.warning(
              StatusError.API_ADDRESS_UNREACHABLE,
              spec.endpoints().external().isPresent() ? EXTERNAL : VIRTUAL,
              "the address was not checked, because the administrator's credentials are not"
                  + " available",
              Message.of("Run %s to see the reason.", mainstay("kubeconfig"))));
      return Optional.empty();
    }
  }

  private static Endpoint external(
      HostAndPort address, Optional<SSLContext> tls, List<Problem> problems)
      throws InterruptedException {
    Optional<String> failure = tls.isPresent() ? failure(address, tls.get()) : Optional.empty();
    failure.ifPresent(why ->
        problems.add(
            unreachable(
                EXTERNAL,
                address,
                why,
                Message.of(
                    "Nodes are not affected. Check that the address resolves, and that it forwards"
                        + " TCP to port 6443 of the masters without terminating TLS. If you have"
                        + " just set the key, run %s.",
                    mainstay("apply")))));
    return new Endpoint(
        EXTERNAL, "https://" + address, tls.isPresent() && failure.isEmpty(), List.of());
  }

  private static Endpoint virtual(
      HostAndPort address, List<NodeSpec> holders, Optional<SSLContext> tls, List<Problem> problems)
      throws InterruptedException {
    boolean responds = false;
    if (tls.isPresent()) {
      Optional<String> failure = failure(address, tls.get());
      responds = failure.isEmpty();
      // Behind a jump host, the control machine reaches no master directly.
      if (failure.isPresent() && !holders.isEmpty() && isReachable(holders.getFirst())) {
        problems.add(
            unreachable(
                VIRTUAL,
                address,
                failure.get(),
                Message.from(
                    "Nodes are not affected. Check that firewalls allow this address, and that the"
                        + " network lets a master use an additional address. Most cloud networks do"
                        + " not.")));
      }
    }
    return new Endpoint(
        VIRTUAL,
        "https://" + address,
        responds,
        holders.stream().map(master -> master.name().value()).toList());
  }

  private static boolean isReachable(NodeSpec master) {
    try {
      new Route.Direct(EndpointSpec.API_PORT).open(master, TIMEOUT).close();
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }

  private static Problem unreachable(String key, HostAndPort address, String why, Message advice) {
    return Problem.warning(
        StatusError.API_ADDRESS_UNREACHABLE,
        key,
        "the API does not respond to this machine at https://%s: %s".formatted(address, why),
        advice);
  }

  /** Why no API server of this cluster responds at {@code address}; empty if one does. */
  private static Optional<String> failure(HostAndPort address, SSLContext tls)
      throws InterruptedException {
    HttpClient client = HttpClient.newBuilder().sslContext(tls).connectTimeout(TIMEOUT).build();
    try {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("https://" + address + "/version"))
              .timeout(TIMEOUT)
              .build();
      int status = client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
      return status == HttpURLConnection.HTTP_OK
          ? Optional.empty()
          : Optional.of("HTTP status " + status);
    } catch (IOException | IllegalArgumentException failed) {
      return Optional.of(reason(failed));
    } finally {
      client.shutdownNow();
    }
  }

  private static String reason(Exception failed) {
    for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvedAddressException) {
        return "the name does not resolve";
      }
    }
    return switch (failed) {
      case HttpTimeoutException _ -> "no response within %d s".formatted(TIMEOUT.toSeconds());
      case ConnectException _ -> "the connection was refused, or there is no route";
      case SSLException _ -> "the TLS handshake failed (" + failed.getMessage() + ")";
      default -> String.valueOf(failed.getMessage());
    };
  }
}
