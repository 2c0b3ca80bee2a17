package dev.mainstay.operations.simulation;

import dev.mainstay.cluster.fixture.FakeHost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Mutable: the servers and the cluster as they really are. Each request holds its monitor. */
final class World {
  /** What the provider does wrong. */
  enum Fault {
    NONE,
    DOWN,
    /** The listing omits the servers that are off. */
    INCOMPLETE_LISTING,
    /** The offers show that nothing is available. */
    SOLD_OUT,
    /** An order fails if the account has {@link #quota} servers. */
    QUOTA,
    LOST_RESPONSES
  }

  /** Ends all requests of a process that was killed. */
  static final class Killed extends RuntimeException {}

  /** Mutable: one server. */
  static final class Machine {
    String id;
    String node;
    String type;
    String location;
    String image;
    String address;
    Map<String, String> labels;
    String hostKey;
    String lastingKey;
    boolean isRunning = true;
    boolean isProtected;
    boolean hangsAtBoot;
    @Nullable FakeHost host;

    /** The volumes and added disks, as Mainstay names them. */
    final Set<String> data = new TreeSet<>();

    /** The metadata of the etcd backups, by path. */
    final Map<String, String> backups = new TreeMap<>();

    String group() {
      return node.replaceAll("\\d", "");
    }

    boolean isMaster() {
      return group().equals("m");
    }

    boolean isMarked() {
      return labels.containsKey("mainstay-leaving");
    }
  }

  /** Mutable: a Node object. */
  static final class Node {
    final Map<String, String> labels = new TreeMap<>();
    final Map<String, String> annotations = new TreeMap<>();
    final String address;
    boolean isCordoned;

    Node(String address) {
      this.address = address;
    }
  }

  /** Mutable: a ReplicaSet. Its pods start and become ready immediately, if they can. */
  static final class Workload {
    final String name;
    int replicas;
    Predicate<Machine> fits;

    /** The node of its volume; empty without one. */
    String volume = "";

    boolean hasStrictBudget;

    /** The node of each running pod. */
    final List<String> pods = new ArrayList<>();

    Workload(String name, int replicas, Predicate<Machine> fits) {
      this.name = name;
      this.replicas = replicas;
      this.fits = fits;
    }
  }

  /** By node name, which is unique at this provider. */
  final Map<String, Machine> machines = new TreeMap<>();

  final Map<String, Node> nodes = new TreeMap<>();
  final Map<String, Integer> members = new TreeMap<>();
  final List<Workload> workloads = new ArrayList<>();
  final Map<String, String> lockOwners = new ConcurrentHashMap<>();
  final Rules rules = new Rules(this);
  String description = "";
  Fault fault = Fault.NONE;
  int quota;
  boolean newServersHang;
  int lastId;

  /** The number of requests so far. */
  int requests;

  /** Sees the name of each request before it takes effect. If it is true, the process is dead. */
  Predicate<String> killsAt = _ -> false;

  boolean isKilled;

  void request(String name) {
    requests++;
    isKilled = isKilled || killsAt.test(name);
    if (isKilled) {
      throw new Killed();
    }
  }

  Machine machine(String node) {
    return Objects.requireNonNull(machines.get(node), node);
  }

  Node node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  boolean isRunning(String node) {
    return machines.containsKey(node) && machine(node).isRunning;
  }

  /** Whether the node has joined, and its kubelet runs. */
  boolean isReady(String node) {
    return nodes.containsKey(node) && isRunning(node) && machine(node).host != null;
  }

  List<String> readyNodes(String group) {
    return nodes.keySet().stream()
        .filter(node -> isReady(node) && machine(node).group().equals(group))
        .toList();
  }

  boolean hasQuorum() {
    return 2 * members.keySet().stream().filter(this::isReady).count() > members.size();
  }

  Workload deploy(String name, int replicas, Predicate<Machine> fits) {
    Workload workload = new Workload(name, replicas, fits);
    workloads.add(workload);
    schedule();
    return workload;
  }

  /** Binds a volume on {@code node}, for a workload with one pod. */
  Workload addVolume(String name, String node) {
    machine(node).data.add("the local volume app/" + name);
    Workload workload = deploy(name, 1, machine -> machine.node.equals(node));
    workload.volume = node;
    return workload;
  }

  void schedule() {
    for (Workload workload : workloads) {
      workload.pods.removeIf(node -> !isReady(node));
      while (workload.pods.size() < workload.replicas) {
        Optional<String> target =
            nodes.keySet().stream()
                .filter(node -> isReady(node) && !node(node).isCordoned)
                .filter(node -> !machine(node).isMaster() && workload.fits.test(machine(node)))
                .min(Comparator.comparingInt(node -> Collections.frequency(workload.pods, node)));
        if (target.isEmpty()) {
          break;
        }
        workload.pods.add(target.get());
      }
    }
  }
}
