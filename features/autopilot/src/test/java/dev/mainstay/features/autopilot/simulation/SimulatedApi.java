package dev.mainstay.features.autopilot.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.ConfigMap;
import dev.mainstay.controller.api.EndpointSlice;
import dev.mainstay.controller.api.Event;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.api.Lease;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.fencing.Budget;
import dev.mainstay.controller.verdict.NodeRecord;
import dev.mainstay.controller.verdict.Shutdowns;
import dev.mainstay.controller.verdict.State;
import dev.mainstay.controller.verdict.Taints;
import dev.mainstay.features.autopilot.simulation.SimulatedPods.Kind;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Mutable: the objects in etcd. Nodes have their short names. */
final class SimulatedApi {
  private final World world;
  private final Map<String, Lease> leases = new TreeMap<>();
  private final Map<String, Long> nodeVersions = new TreeMap<>();
  private final Map<String, List<Node.Taint>> taints = new HashMap<>();
  private final Map<String, Set<Kind>> pods = new HashMap<>();
  private ConfigMap fencing =
      new ConfigMap(metadata("mainstay-fencing", "0", Map.of(), Map.of()), Map.of());
  private long version;
  private long pausedAt;

  final Set<String> unready = new TreeSet<>();
  final Map<String, Event> events = new TreeMap<>();

  /** The share of requests that fail, in percent. Half of the failed changes are made anyway. */
  int failurePercent;

  /** How long each change takes, as with an admission webhook on a dead node. */
  long changeMillis;

  SimulatedApi(World world) {
    this.world = world;
  }

  private static Metadata metadata(
      String name, String version, Map<String, String> labels, Map<String, String> annotations) {
    return new Metadata(name, "", name, version, "", "", "", labels, annotations, List.of());
  }

  void register(Machine machine) {
    nodeVersions.put(machine.name, ++version);
    pods.put(machine.name, EnumSet.complementOf(EnumSet.of(Kind.STATEFUL)));
    renew(machine);
  }

  void renew(Machine machine) {
    Metadata old =
        leases.containsKey(machine.name)
            ? lease(machine.name).metadata()
            : metadata(machine.name, "", Map.of(), Map.of());
    store(machine.name, old.labels(), old.annotations(), String.valueOf(world.time.now()));
    unready.remove(machine.name);
    if (machine.returnedAt == world.time.now() || !hasNode(machine)) {
      nodeVersions.put(machine.name, ++version);
    }
  }

  private Lease store(
      String name, Map<String, String> labels, Map<String, String> annotations, String renewal) {
    Lease lease =
        new Lease(
            metadata(name, String.valueOf(++version), labels, annotations),
            new Lease.Spec(renewal));
    leases.put(name, lease);
    return lease;
  }

  private Lease lease(String name) {
    return requireNonNull(leases.get(name));
  }

  void deleteNode(Machine machine) {
    leases.remove(machine.name);
    nodeVersions.remove(machine.name);
    taints.remove(machine.name);
  }

  boolean hasNode(Machine machine) {
    return nodeVersions.containsKey(machine.name);
  }

  State state(Machine machine) {
    return leases.containsKey(machine.name)
        ? new NodeRecord(lease(machine.name)).state()
        : State.NONE;
  }

  List<Node.Taint> taints(Machine machine) {
    return taints.getOrDefault(machine.name, List.of());
  }

  Set<Kind> pods(Machine machine) {
    return requireNonNull(pods.get(machine.name));
  }

  boolean hasPod(Machine machine, Kind kind) {
    return pods(machine).contains(kind);
  }

  /** A person changes the ConfigMap. An empty value removes the key. */
  void setFencing(String key, String value) {
    pausedAt = key.equals(Budget.PAUSED) ? world.time.now() : pausedAt;
    fencing =
        new ConfigMap(
            metadata("mainstay-fencing", String.valueOf(++version), Map.of(), Map.of()),
            merged(fencing.data(), Map.of(key, value)));
  }

  boolean isPausedFor(long millis) {
    return fencing.data().containsKey(Budget.PAUSED) && world.time.now() - pausedAt > millis;
  }

  private static Map<String, String> merged(Map<String, String> old, Map<String, String> changes) {
    Map<String, String> all = new TreeMap<>(old);
    all.putAll(changes);
    all.values().removeIf(String::isEmpty);
    return all;
  }

  private Node node(String name) {
    Machine machine = world.machine(name);
    boolean isReady = world.time.now() - machine.renewedAt < 50_000;
    return new Node(
        metadata(
            name,
            String.valueOf(nodeVersions.get(name)),
            Map.of(Node.ZONE, machine.zone),
            Map.of(Shutdowns.MARK, machine.hasAnnouncedShutdown ? "boot" : "")),
        new Node.Spec(machine.isCordonedByPerson || machine.isDrained, taints(machine)),
        new Node.Status(
            List.of(new Condition("Ready", isReady ? "True" : "Unknown", "", "", "", "")),
            new Node.Info("boot"),
            Map.of()));
  }

  private static void requireVersion(Metadata read, @Nullable Object current) {
    if (current == null) {
      throw new ApiException(ApiException.NOT_FOUND, "not found");
    }
    if (!read.resourceVersion().equals(current.toString())) {
      throw new ApiException(ApiException.CONFLICT, "conflict");
    }
  }

  /**
   * The API as one process on {@code master} sees it. {@code resume} throws if that process is
   * gone.
   */
  Kubernetes through(Machine master, Runnable resume) {
    return new Client(master, resume);
  }

  private final class Client implements Kubernetes {
    private final Machine master;
    private final Runnable resume;

    Client(Machine master, Runnable resume) {
      this.master = master;
      this.resume = resume;
    }

    private void await(long millis) {
      if (millis > 0) {
        world.time.pass(millis);
      }
      resume.run();
    }

    private <T> T read(Supplier<T> request) {
      boolean fails = failurePercent > 0 && world.random.nextInt(100) < failurePercent;
      if (!world.servesApi(master) || (fails && world.random.nextBoolean())) {
        await(fails ? 3000 : 0);
        throw new ApiException(ApiException.NO_RESPONSE, "no response");
      }
      T result = request.get();
      if (fails) {
        // The response is late, or it is lost.
        await(world.random.nextInt(8000));
        if (world.random.nextBoolean()) {
          throw new ApiException(ApiException.NO_RESPONSE, "no response");
        }
      }
      return result;
    }

    private <T> T write(Supplier<T> request) {
      await(changeMillis);
      return read(request);
    }

    @Override
    public List<Lease> leases() {
      return read(() -> List.copyOf(leases.values()));
    }

    @Override
    public Optional<Lease> lease(String node) {
      return read(() -> Optional.ofNullable(leases.get(node)));
    }

    @Override
    public Lease change(Lease lease, Map<String, String> labels, Map<String, String> annotations) {
      String name = lease.metadata().name();
      return write(() -> {
        requireVersion(
            lease.metadata(),
            Optional.ofNullable(leases.get(name))
                .map(stored -> stored.metadata().resourceVersion())
                .orElse(null));
        Lease next =
            store(
                name,
                merged(lease.metadata().labels(), labels),
                merged(lease.metadata().annotations(), annotations),
                lease.spec().renewTime());
        NodeRecord record = new NodeRecord(next);
        if (record.state() == State.DEAD
            && !new NodeRecord(lease).hasCurrentVerdict()
            && annotations.containsKey(NodeRecord.VERDICT)) {
          world.count("verdicts");
          assertThat(world.machines.keySet().stream().filter(record::hasVoteOf).count())
              .as("votes")
              .isGreaterThanOrEqualTo(Quorum.of(world.setup.masters()));
        }
        return next;
      });
    }

    @Override
    public void annotateThrough(String host, String node, String copy, String key, String value) {
      Lease old = leases.get(node);
      if (old == null
          || !master.isOnNetwork()
          || !world.servesApi(world.machine(host.substring(0, host.indexOf('.'))))) {
        throw new ApiException(ApiException.NO_RESPONSE, "no response");
      }
      store(
          node,
          old.metadata().labels(),
          merged(old.metadata().annotations(), Map.of(key, value, copy, old.spec().renewTime())),
          old.spec().renewTime());
      world.count("reports of a new address");
    }

    @Override
    public List<Node> nodes() {
      return read(() -> nodeVersions.keySet().stream().map(SimulatedApi.this::node).toList());
    }

    @Override
    public Optional<Node> node(String node) {
      return read(
          () -> Optional.of(node).filter(nodeVersions::containsKey).map(SimulatedApi.this::node));
    }

    @Override
    public void setTaints(Node node, List<Node.Taint> wanted) {
      Machine machine = world.machine(node.metadata().name());
      write(() -> {
        requireVersion(node.metadata(), nodeVersions.get(machine.name));
        if (wanted.contains(Taints.OUT_OF_SERVICE)
            && !taints(machine).contains(Taints.OUT_OF_SERVICE)) {
          assertThat(machine.isConfirmedOff).as("out of service without a confirmation").isTrue();
        }
        nodeVersions.put(machine.name, ++version);
        taints.put(machine.name, wanted);
        return true;
      });
    }

    @Override
    public void setCondition(Node node, Condition condition) {
      write(() -> true);
    }

    @Override
    public List<Pod> pods(String node) {
      Set<Kind> kinds =
          world.regression == Regression.FENCES_WITHOUT_NEED
              ? EnumSet.allOf(Kind.class)
              : SimulatedApi.this.pods(world.machine(node));
      return read(() -> kinds.stream().map(kind -> SimulatedPods.of(kind, node)).toList());
    }

    @Override
    public boolean isLocalClaim(String namespace, String claim) {
      return read(() -> false);
    }

    @Override
    public void setCondition(Pod.Ref pod, Condition condition) {
      write(() -> condition.type().equals("Ready") && unready.add(pod.uid()));
    }

    @Override
    public void delete(Pod.Ref pod) {
      Machine machine = world.machine(pod.uid());
      assertThat(pod.name()).as("an evicted pod").isEqualTo(Kind.WEB.name());
      assertThat(machine.absentFor(world.time.now(), 180_000))
          .as("time without a renewal")
          .isGreaterThanOrEqualTo(15_000);
      if (write(() -> SimulatedApi.this.pods(machine).remove(Kind.WEB))) {
        world.count("evictions");
      }
    }

    @Override
    public void watchEndpointSlices(Runnable working) {
      working.run();
    }

    @Override
    public Collection<EndpointSlice> endpointSlices() {
      List<EndpointSlice.Endpoint> endpoints =
          nodeVersions.keySet().stream()
              .map(node ->
                  new EndpointSlice.Endpoint(
                      new EndpointSlice.Conditions(
                          !unready.contains(node), !unready.contains(node)),
                      node,
                      Optional.of(new EndpointSlice.Target(Kind.WEB.name(), node))))
              .toList();
      return List.of(
          new EndpointSlice(metadata("web", "1", Map.of(), Map.of()), "IPv4", endpoints));
    }

    @Override
    public void stopServing(EndpointSlice slice, List<Integer> positions) {
      write(() -> true);
    }

    @Override
    public List<String> apiServers() {
      return read(List::of);
    }

    @Override
    public void removeApiServer(String address, int position) {
      throw new AssertionError("the Service has no endpoint");
    }

    @Override
    public ConfigMap fencing() {
      return read(
          () -> world.regression == Regression.FENCES_WITHOUT_BUDGET ? withoutNodes() : fencing);
    }

    private ConfigMap withoutNodes() {
      Map<String, String> data = new TreeMap<>(fencing.data());
      data.keySet().removeIf(key -> key.startsWith(Budget.NODE));
      return new ConfigMap(fencing.metadata(), data);
    }

    @Override
    public ConfigMap change(ConfigMap read, Map<String, String> data) {
      return write(() -> {
        requireVersion(read.metadata(), fencing.metadata().resourceVersion());
        data.forEach(SimulatedApi.this::setFencing);
        return fencing;
      });
    }

    @Override
    public void create(Event event) {
      write(() -> events.putIfAbsent(event.name(), event) == null);
    }
  }
}
