package dev.mainstay.cluster.discovery;

import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KeyMatches;
import dev.mainstay.ssh.SshError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks which nodes and spares are at their addresses, and searches for the others. Changes
 * nothing.
 */
public record FindNodes(Hosts hosts) {
  private static final Set<ErrorCode> NO_RESPONSE =
      Set.of(
          SshError.SSH_HOST_UNREACHABLE,
          SshError.SSH_CONNECTION_REFUSED,
          SshError.JUMP_FORWARDING_FAILED);

  /**
   * Each machine is in exactly one of the three.
   *
   * @param present the generation of each host's block in /etc/hosts; 0 without one
   * @param missing nothing responds at the address, or provably another machine
   */
  public record Presence(
      Map<NodeName, Integer> present, Set<NodeName> missing, Map<NodeName, Failure> unknown) {}

  /**
   * A machine that was not found is in neither map.
   *
   * @param addresses includes the machines that were found at their old addresses
   */
  public record Found(Map<NodeName, Address> addresses, Map<NodeName, Problem> inconclusive) {}

  /** Runs one short script on each of {@code machines}, in parallel. */
  public Presence check(ClusterSpec spec, List<NodeSpec> machines) throws InterruptedException {
    Map<NodeName, Failure> unknown = new TreeMap<>();
    Map<NodeName, Integer> present = new TreeMap<>();
    Set<NodeName> missing = new TreeSet<>();
    Logins.onEach(machines, unknown, node -> machineAt(spec, node))
        .forEach((name, machine) ->
            machine.ifPresentOrElse(
                it -> present.put(name, it.generation()), () -> missing.add(name)));
    return new Presence(present, missing, unknown);
  }

  /** Empty if the machine is missing. Throws a {@link Failure} if that is unknown. */
  private Optional<Machine> machineAt(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    try {
      return Optional.of(Machine.read(hosts, node))
          .filter(machine -> !machine.isOtherThan(spec.name(), node.name()));
    } catch (Failure.Unreachable failure) {
      // The failure of a jump host has the label of that host, and says nothing about the node.
      if (failure.host().equals(node.label())
          && (failure.isOtherMachine() || NO_RESPONSE.contains(failure.code()))) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /**
   * Searches first by name and then in {@code ranges}. Machines with {@code ssh.address} are
   * skipped, because the address of their SSH server is not their node address.
   *
   * @param resolved the same machines with the addresses that their names resolve to now
   * @throws Failure.Usage if the ranges are too large
   */
  public Found search(
      ClusterSpec spec, List<NodeSpec> missing, List<NodeSpec> resolved, List<Cidr> ranges)
      throws InterruptedException {
    List<Address> addresses = SearchRanges.addresses(spec, ranges);
    // For a node of a group, the provider's listing takes the place of DNS.
    List<NodeSpec> wanted =
        missing.stream()
            .filter(
                node -> node.ssh().address().isEmpty() || NodeGroups.isInGroup(spec, node.name()))
            .toList();
    Map<NodeName, Address> found = new TreeMap<>();
    Map<NodeName, Failure> failed = new TreeMap<>();
    Logins.onEach(wanted, failed, node -> byName(spec, node, resolved))
        .forEach((name, address) -> address.ifPresent(it -> found.put(name, it)));
    List<NodeSpec> rest =
        wanted.stream()
            .filter(node ->
                !found.containsKey(node.name())
                    && !failed.containsKey(node.name())
                    && !NodeGroups.isInGroup(spec, node.name()))
            .toList();
    if (!rest.isEmpty() && !addresses.isEmpty()) {
      // Behind NAT, only a response at the old address shows that a host still has it.
      Stream<Address> old = rest.stream().filter(NodeSpec::hasKnownAddress).map(NodeSpec::address);
      KeyMatches matches =
          hosts.findKeys(rest, Stream.concat(old, addresses.stream()).distinct().toList());
      failed.putAll(matches.failed());
      Map<Address, FutureTask<Machine>> queries = new ConcurrentHashMap<>();
      Logins.onEach(
              rest,
              failed,
              node ->
                  select(
                      spec,
                      node,
                      matches.addresses().getOrDefault(node.name(), List.of()),
                      queries))
          .forEach((name, address) -> address.ifPresent(it -> found.put(name, it)));
    }
    Map<NodeName, Problem> inconclusive = new TreeMap<>();
    failed.forEach((name, failure) -> inconclusive.put(name, failure.asProblem()));
    return new Found(found, inconclusive);
  }

  private Optional<Address> byName(ClusterSpec spec, NodeSpec node, List<NodeSpec> resolved)
      throws InterruptedException {
    NodeSpec candidate =
        resolved.stream()
            .filter(it ->
                it.name().equals(node.name())
                    && (NodeGroups.isInGroup(spec, it.name())
                        || (it.ssh().name().isPresent() && it.ssh().address().isEmpty())))
            .filter(it -> it.hasKnownAddress() && !it.address().equals(node.address()))
            .map(it ->
                it.at(
                    it.address(), it.ssh().withHostKey(node.ssh().hostKey().or(it.ssh()::hostKey))))
            .findFirst()
            .orElse(null);
    if (candidate == null) {
      return Optional.empty();
    }
    // Without a pinned key, the login might trust whichever machine responds.
    Failure unpinned = hosts.findKeys(List.of(candidate), List.of()).failed().get(node.name());
    if (unpinned != null) {
      throw unpinned;
    }
    return machineAt(spec, candidate)
        .map(machine -> verified(spec, node, candidate.address(), machine));
  }

  /** The one of {@code matches} that is the node's machine. */
  private Optional<Address> select(
      ClusterSpec spec,
      NodeSpec node,
      List<Address> matches,
      Map<Address, FutureTask<Machine>> queries)
      throws InterruptedException {
    Map<Address, Machine> candidates = new TreeMap<>();
    for (Address address : matches) {
      Machine machine = readOnce(node.at(address, node.ssh().withName(Optional.empty())), queries);
      if (machine.doubt(spec.name()).isPresent()
          || !machine.isOtherThan(spec.name(), node.name())) {
        candidates.put(address, machine);
      }
    }
    // The node has not moved, and its other addresses are no clones.
    Optional.ofNullable(candidates.get(node.address()))
        .ifPresent(unmoved ->
            candidates
                .keySet()
                .removeIf(
                    other -> !other.equals(node.address()) && unmoved.addresses().contains(other)));
    if (candidates.size() > 1) {
      throw new Failure.Failed(
          DiscoveryError.SEARCH_AMBIGUOUS,
          node.label(),
          "its SSH host key responds at several addresses: "
              + candidates.keySet().stream().map(Address::value).collect(Collectors.joining(", ")),
          "If one host is a clone, shut it down or give it a new host key. Otherwise, set the right"
              + " address in the cluster file and apply it.");
    }
    return candidates.entrySet().stream()
        .findFirst()
        .map(only -> verified(spec, node, only.getKey(), only.getValue()));
  }

  /** Hosts from one image may share a key. One login per node to each would exceed MaxStartups. */
  private Machine readOnce(NodeSpec node, Map<Address, FutureTask<Machine>> queries)
      throws InterruptedException {
    FutureTask<Machine> query =
        queries.computeIfAbsent(
            node.address(), _ -> new FutureTask<>(() -> Machine.read(hosts, node)));
    query.run();
    try {
      return query.get();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof InterruptedException interrupted) {
        throw interrupted;
      }
      throw failed.getCause() instanceof Failure failure
          ? failure
          : new IllegalStateException(failed);
    }
  }

  private static Address verified(
      ClusterSpec spec, NodeSpec node, Address address, Machine machine) {
    Optional<String> doubt = machine.doubt(spec.name());
    if (doubt.isPresent()) {
      throw new Failure.Failed(
          DiscoveryError.SEARCH_IDENTITY_MISMATCH,
          node.label(),
          "the host at " + address + " has its SSH host key, but " + doubt.get(),
          "Check whether that host is a clone. If it is the right machine, set its address in the"
              + " cluster file and apply it.");
    }
    if (!address.equals(node.address()) && machine.addresses().contains(node.address())) {
      throw new Failure.Failed(
          DiscoveryError.SEARCH_OLD_ADDRESS_KEPT,
          node.label(),
          "it responds at " + address + ", but still has its old address, so it has not moved",
          "Check the network and the SSH server at the old address. To move the node, remove that"
              + " address from the host, or set the new one in the cluster file and apply it.");
    }
    return address;
  }
}
