package dev.mainstay.cluster.verify;

import dev.mainstay.cluster.checks.pods.Probe;
import dev.mainstay.cluster.checks.pods.Restrictions;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.verify.CheckResult.Check;
import dev.mainstay.cluster.verify.CheckResult.State;
import dev.mainstay.cluster.verify.TestPods.Server;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Address;
import dev.mainstay.model.NetworkSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sends requests from the test pods. */
record TestTraffic(TestPods pods, List<Server> servers) {
  /** A smaller cluster tests all pairs of nodes. */
  private static final int PEERS = 9;

  /** More than a jumbo frame. */
  private static final String LARGE = "12000";

  /** A Service picks an endpoint at random, so each pod sends several requests to it. */
  private static final int SERVICE_REQUESTS = 3;

  record Request(Check check, String target, Probe probe) {}

  /**
   * A small and a full-size request to each peer. The pod of a single node gets them from its host.
   */
  List<Request> toPods(Server from) {
    int index = servers.indexOf(from);
    int pid = servers.size() == 1 ? Probe.HOST : from.pid();
    return IntStream.rangeClosed(1, Math.clamp(servers.size() - 1L, 1, PEERS))
        .mapToObj(distance -> servers.get((index + distance) % servers.size()))
        .flatMap(peer ->
            peer.addresses().stream()
                .flatMap(address ->
                    Stream.of(
                        new Request(
                            Check.PODS,
                            peer.node().name().value(),
                            new Probe(pid, Probe.Kind.ECHO, address, "1")),
                        new Request(
                            Check.MTU,
                            peer.node().name().value(),
                            new Probe(pid, Probe.Kind.ECHO, address, LARGE)))))
        .toList();
  }

  /** The requests to the peers, to the Service with these addresses, to DNS and to the API. */
  List<Request> toAll(Server from, List<Address> service) {
    NetworkSpec network = pods.spec().network();
    List<Request> requests = new ArrayList<>(toPods(from));
    service.forEach(address ->
        requests.add(
            new Request(Check.SERVICE, "", new Probe(from.pid(), Probe.Kind.ECHO, address, "1"))));
    // Without a nameserver, a resolver tries its own loopback address.
    requests.add(
        new Request(
            Check.DNS,
            "",
            Probe.lookUp(
                from.pid(),
                from.nameserver().orElse(new Address("127.0.0.1")),
                "echo." + pods.namespace() + ".svc." + network.dnsDomain())));
    Address api = network.apiService();
    requests.add(
        new Request(
            Check.API,
            "",
            new Probe(from.pid(), Probe.Kind.API, api, "https://" + api.inUrl() + "/api")));
    return requests;
  }

  /**
   * Repeats failed requests until {@code timeout}, because routes, endpoints and names take a
   * moment to spread.
   */
  List<CheckResult> send(Function<Server, List<Request>> requests, Duration timeout)
      throws InterruptedException {
    Duration end = Wait.Timer.SYSTEM.now().plus(timeout);
    List<CheckResult> results =
        FanOut.map(servers, server -> send(server, requests.apply(server), end)).stream()
            .flatMap(List::stream)
            .toList();
    if (results.stream().allMatch(CheckResult::isGood)) {
      return results;
    }
    Restrictions restrictions = Restrictions.query(pods.api());
    return results.stream()
        .map(one ->
            one.state() == State.FAILED
                    && !new Probe.Reply(one.detail()).arrived()
                    && (restrictions.applyTo(pods.namespace())
                        || (one.check() == Check.DNS && restrictions.applyTo("kube-system")))
                ? new CheckResult(
                    one.check(),
                    one.node(),
                    one.target(),
                    State.UNKNOWN,
                    one.detail() + "; a network policy may forbid it")
                : one)
        .toList();
  }

  private List<CheckResult> send(Server from, List<Request> requests, Duration end)
      throws InterruptedException {
    Map<Probe, Probe.Reply> replies = new HashMap<>();
    List<Probe> open = new ArrayList<>();
    requests.forEach(request ->
        open.addAll(
            Collections.nCopies(
                request.check() == Check.SERVICE ? SERVICE_REQUESTS : 1, request.probe())));
    pods.await(
        end.minus(Wait.Timer.SYSTEM.now()),
        () -> {
          replies.putAll(
              Probe.send(new Queries(pods.remote()), from.node(), open, Duration.ofSeconds(2)));
          open.removeIf(probe -> replies.containsKey(probe) && replies.get(probe).passed());
          return open.isEmpty();
        });
    // Both IP families share one result, which is the worse one.
    Map<List<Object>, CheckResult> results = new LinkedHashMap<>();
    for (Request request : requests) {
      Probe.Reply reply = replies.get(request.probe());
      State state = reply == null ? State.UNKNOWN : reply.passed() ? State.PASSED : State.FAILED;
      String detail =
          reply == null
              ? "the request could not be sent"
              : reply.passed() ? "" : request.probe().address() + ": " + reply.failure();
      results.merge(
          List.of(request.check(), request.target()),
          new CheckResult(
              request.check(), from.node().name().value(), request.target(), state, detail),
          (one, other) -> one.state().compareTo(other.state()) >= 0 ? one : other);
    }
    // The size is not the reason if small packets fail too.
    return results.values().stream()
        .filter(one ->
            one.check() != Check.MTU
                || results.getOrDefault(List.of(Check.PODS, one.target()), one).isGood())
        .toList();
  }
}
