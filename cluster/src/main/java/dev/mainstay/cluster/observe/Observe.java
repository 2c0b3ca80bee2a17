package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.KnownBlocks;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.ScriptError;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.components.ProfileSettings;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Stdin;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Inspects all hosts in parallel, then queries one ready master about the cluster. Changes nothing.
 */
public final class Observe {
  // a step goes on on its host when its run is no more, and what a plan is made of must not change
  // under it
  private static final Duration STEP = Duration.ofMinutes(10);
  private static final Duration DEADLINE = Duration.ofMinutes(1);
  // an apiserver that has just begun is ready before it answers everything
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration ANSWER = Duration.ofSeconds(30);

  private final Hosts hosts;
  private final Clock clock;
  private final Duration apiTimeout;
  private final List<String> paths;
  private final Function<ClusterSpec, List<ApiRequest>> reads;
  private final KnownBlocks blocks = new KnownBlocks();

  public Observe(Hosts hosts, Clock clock) {
    this(hosts, clock, PATIENCE);
  }

  /** {@code apiTimeout} is how long a failing query of the API is repeated. */
  public Observe(Hosts hosts, Clock clock, Duration apiTimeout) {
    this(hosts, clock, apiTimeout, List.of(), _ -> List.of());
  }

  private Observe(
      Hosts hosts,
      Clock clock,
      Duration apiTimeout,
      List<String> paths,
      Function<ClusterSpec, List<ApiRequest>> reads) {
    this.reads = reads;
    this.paths = paths;
    this.apiTimeout = apiTimeout;
    this.hosts = hosts;
    this.clock = clock;
  }

  /**
   * The same, but it also reports the digests and modes of {@code files}, and sends the GET
   * requests that {@code objects} returns.
   */
  public Observe including(List<String> files, Function<ClusterSpec, List<ApiRequest>> objects) {
    return new Observe(hosts, clock, apiTimeout, files, objects);
  }

  public Clock clock() {
    return clock;
  }

  /** The snapshot for a plan, which waits for running steps. */
  public ClusterFacts all(ClusterSpec spec) throws InterruptedException {
    ClusterFacts facts =
        snapshot(spec, node -> host(spec, node), master -> ask(spec, master), apiTimeout);
    List<String> deleted = deletedNodes(spec, facts.hosts(), facts.api());
    if (deleted.isEmpty()) {
      return facts;
    }
    // Without this, registering the Nodes again would lose their labels and taints.
    return new ClusterFacts(
        facts.hosts(),
        facts.unreachable(),
        whatTheyHad(deleted, ready(spec, facts.hosts())).map(facts.api().orElseThrow()::with));
  }

  /**
   * Inspects all hosts, then queries the ready masters in turn for {@code timeout}. The caller
   * decides how long {@code inspect} and {@code question} wait.
   */
  public static ClusterFacts snapshot(
      ClusterSpec spec,
      FanOut.Task<NodeSpec, HostFacts> inspect,
      Question question,
      Duration timeout)
      throws InterruptedException {
    Map<NodeName, Failure> unreachable = new TreeMap<>();
    Map<NodeName, HostFacts> facts = Logins.onEach(spec.nodes(), unreachable, inspect);
    return new ClusterFacts(facts, unreachable, askAny(ready(spec, facts), timeout, question));
  }

  /**
   * {@link ClusterFacts#requireManaged} for commands that do not inspect all hosts. {@code masters}
   * are those that responded.
   */
  public void requireManaged(ClusterSpec spec, List<NodeSpec> masters) throws InterruptedException {
    if (Logins.onEach(masters, new TreeMap<>(), master -> host(spec, master)).values().stream()
        .anyMatch(host -> host.awaitsAdoption(spec) || host.traces().isReleased())) {
      all(spec).requireManaged(spec);
    }
  }

  /** The full names of nodes that the cluster had, and whose Node is gone. */
  private static List<String> deletedNodes(
      ClusterSpec spec, Map<NodeName, HostFacts> facts, Optional<ClusterApi> api) {
    List<NodeSpec> missing =
        spec.nodes().stream()
            .filter(node -> facts.containsKey(node.name()))
            .filter(node -> api.flatMap(seen -> seen.node(spec.kubernetesName(node))).isEmpty())
            .toList();
    if (api.isEmpty() || missing.isEmpty()) {
      return List.of();
    }
    Optional<ClusterSpec> recorded = api.get().recorded();
    return missing.stream()
        .filter(node -> recorded.flatMap(before -> before.node(node.name())).isPresent())
        .map(spec::kubernetesName)
        .map(KubernetesName::value)
        .toList();
  }

  private Optional<Map<String, NodeMarks>> whatTheyHad(
      List<String> deleted, List<NodeSpec> masters) {
    return masters.stream()
        .flatMap(master ->
            new Queries(hosts).run(master, "observe/deleted-nodes", deleted, ANSWER).stream())
        .findFirst()
        .map(ClusterAnswers::deleted);
  }

  /**
   * What the first ready master says that answers; empty where none is ready, or none answers for a
   * while.
   */
  public Optional<ClusterApi> askAny(ClusterSpec spec, Map<NodeName, HostFacts> facts)
      throws InterruptedException {
    return askAny(ready(spec, facts), apiTimeout, master -> ask(spec, master));
  }

  /** Queries a master. The result is empty if its API server does not respond. */
  public interface Question {
    public Optional<ClusterApi> ask(NodeSpec master) throws InterruptedException;
  }

  /**
   * The first answer of one of {@code masters}, who are asked in turn for {@code patience}; empty
   * where none gives one. Where who answered does not have all of them in its etcd, as after a
   * recovery whose dead masters came back, the answer of the newest data counts.
   */
  public static Optional<ClusterApi> askAny(
      List<NodeSpec> masters, Duration patience, Question question) throws InterruptedException {
    if (masters.isEmpty()) {
      return Optional.empty();
    }
    return Wait.upTo(patience)
        .every(PAUSE)
        .<ClusterApi>until(
            () -> askEach(masters, question).map(Wait::done).orElse(Wait.pending("")))
        .value();
  }

  private static Optional<ClusterApi> askEach(List<NodeSpec> masters, Question question)
      throws InterruptedException {
    Optional<ClusterApi> furthest = Optional.empty();
    for (NodeSpec master : masters) {
      Optional<ClusterApi> api = question.ask(master);
      if (api.isPresent() && masters.stream().map(NodeSpec::name).allMatch(api.get()::hasMember)) {
        return api;
      }
      if (furthest.isEmpty() || revision(api) > revision(furthest)) {
        furthest = api;
      }
    }
    return furthest;
  }

  private static long revision(Optional<ClusterApi> api) {
    return api.map(ClusterApi::revision).orElse(-1L);
  }

  /** The masters that can tell about the cluster. */
  public static List<NodeSpec> ready(ClusterSpec spec, Map<NodeName, HostFacts> facts) {
    List<NodeSpec> ready = new ArrayList<>();
    for (NodeSpec master : spec.masters()) {
      HostFacts host = facts.get(master.name());
      if (host != null
          && host.kubernetes().ready()
          && findsAQuorum(spec, facts, host)
          && host.isNode()) {
        ready.add(master);
      }
    }
    return ready;
  }

  /**
   * Whether {@code master}'s hosts block can lead its etcd to a quorum at the file's addresses,
   * where the hosts were just met; an API without a quorum would keep us waiting. A machine that is
   * no node yet is no member, wherever the block leads: it takes the place of one that is gone.
   */
  private static boolean findsAQuorum(
      ClusterSpec spec, Map<NodeName, HostFacts> facts, HostFacts master) {
    Map<String, String> addresses = master.network().hostsFile().addresses();
    List<NodeSpec> peers = ClusterFacts.members(spec, facts);
    long found =
        peers.stream()
            .filter(peer ->
                peer.name().equals(master.node())
                    || peer.address()
                        .value()
                        .equals(
                            addresses.getOrDefault(peer.name().value(), peer.address().value())))
            .count();
    return found > peers.size() / 2;
  }

  /** What {@code node}'s host is like once no step runs on it. */
  public HostFacts host(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    return host(spec, node, STEP);
  }

  /**
   * What {@code node}'s host is like.
   *
   * @param step how long a step that runs on it is waited for; with zero what is seen may be half
   *     done
   */
  public HostFacts host(ClusterSpec spec, NodeSpec node, Duration step)
      throws InterruptedException {
    return host(spec, node, step, List.of());
  }

  /**
   * The same without waiting. It also probes the tunnels to some nodes, which may take a second.
   */
  public HostFacts probedHost(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    return host(spec, node, Duration.ZERO, List.of("probe"));
  }

  private HostFacts host(ClusterSpec spec, NodeSpec node, Duration step, List<String> options)
      throws InterruptedException {
    Host host = hosts.login(node);
    List<String> arguments = new ArrayList<>();
    arguments.add(String.valueOf(step.toSeconds()));
    Networks pods = spec.network().pods();
    arguments.add(
        "pods=" + (pods.isDualStack() ? "ipv4,ipv6" : pods.of(true).isPresent() ? "ipv6" : "ipv4"));
    arguments.add("blocks=" + blocks.digests());
    arguments.addAll(HostPaths.ALL);
    arguments.addAll(paths);
    arguments.addAll(options);
    NodeSettings settings = spec.settingsOf(node);
    settings
        .containerd()
        .registriesWithHostsFile()
        .forEach(registry -> arguments.add(HostPaths.registryMirrors(registry)));

    ProfileSettings.addedTo(spec, true)
        .settings()
        .apiServerFiles()
        .keySet()
        .forEach(flag -> arguments.add(ApiServerFlags.path(flag)));
    arguments.addAll(HostPaths.providedByUser(spec, node));
    spec.masters().stream()
        .filter(master -> !master.name().equals(node.name()))
        .forEach(master -> arguments.add(master.address().value()));
    long start = clock.millis();
    Output output =
        host.query(
            new RemoteCommand(
                Scripts.script("observe/observe"), arguments, Stdin.EMPTY, DEADLINE.plus(step)));
    long end = clock.millis();
    if (!output.isSuccess()) {
      boolean isBusy = RemoteScripts.reports(output, ScriptError.HOST_BUSY);
      throw new Failure.Failed(
          isBusy ? ScriptError.HOST_BUSY : ObservationError.HOST_INSPECTION_FAILED,
          host.label(),
          "cannot inspect the host: " + RemoteScripts.message(output, 3),
          isBusy
              ? "Wait for the earlier run to finish, then run the same command again."
              : "Make sure that the host runs Linux with systemd and bash 5.");
    }
    try {
      return HostFacts.parse(node.name(), host.fingerprint(), output.stdout(), start, end, blocks);
    } catch (IllegalArgumentException torn) {
      throw new Failure.Failed(
          ObservationError.HOST_INSPECTION_FAILED,
          host.label(),
          "cannot inspect the host: " + torn.getMessage(),
          output.tail(3).isEmpty() ? "Run the same command again." : output.tail(3));
    }
  }

  /** What {@code master} says about the cluster; empty where its API does not answer. */
  public Optional<ClusterApi> ask(NodeSpec master) throws InterruptedException {
    return ask(master, ANSWER);
  }

  /** The same where an answer after {@code deadline} is none. */
  public Optional<ClusterApi> ask(NodeSpec master, Duration deadline) throws InterruptedException {
    return ask(master, List.of(), deadline);
  }

  /** The same with the objects that the cluster of {@code spec} needs. */
  public Optional<ClusterApi> ask(ClusterSpec spec, NodeSpec master) throws InterruptedException {
    return ask(master, reads.apply(spec).stream().map(ApiRequest::path).toList(), ANSWER);
  }

  private Optional<ClusterApi> ask(NodeSpec master, List<String> objects, Duration deadline)
      throws InterruptedException {
    try {
      Output output = new RemoteScripts(hosts).look(master, "observe/cluster", objects, deadline);
      return output.isSuccess() ? ClusterAnswers.parse(output.stdout()) : Optional.empty();
    } catch (Failure lost) {
      return Optional.empty();
    }
  }
}
