package dev.mainstay.operations;

import dev.mainstay.cluster.discovery.DiscoveryError;
import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.ClusterFileEdits;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of one search for the machines that are not at their addresses in the cluster file.
 *
 * @param cluster with the addresses that were found
 * @param notes what was found, and what was not
 */
public record AddressSearch(ManagedCluster cluster, List<Change> moves, List<Message> notes) {
  /**
   * Searches {@code ranges}, and changes nothing. Without ranges, it contacts no host.
   *
   * @param replaced the nodes that get a new machine, so that their old one must not be found
   * @throws Failure.Refused if the search for any machine is inconclusive
   */
  public static AddressSearch run(ManagedCluster cluster, List<Cidr> ranges, Set<NodeName> replaced)
      throws InterruptedException {
    if (ranges.isEmpty()) {
      return new AddressSearch(cluster, List.of(), List.of());
    }
    ClusterSpec spec = cluster.spec();
    List<NodeSpec> machines =
        spec.machines().stream()
            .filter(node -> node.hasMachine() && !replaced.contains(node.name()))
            .toList();
    try (Hosts hosts = cluster.connect()) {
      FindNodes find = new FindNodes(hosts);
      Set<NodeName> names = find.check(spec, machines).missing();
      List<NodeSpec> missing =
          machines.stream().filter(node -> names.contains(node.name())).toList();
      FindNodes.Found found = find.search(spec, missing, List.of(), ranges);
      refuse(List.copyOf(found.inconclusive().values()));
      return of(cluster, missing, found.addresses());
    }
  }

  private static AddressSearch of(
      ManagedCluster cluster, List<NodeSpec> missing, Map<NodeName, Address> found) {
    List<Change> moves = new ArrayList<>();
    List<Message> notes = new ArrayList<>();
    for (NodeSpec node : missing) {
      Address address = found.get(node.name());
      if (address == null) {
        notes.add(
            Message.from(
                node.label()
                    + (node.ssh().address().isPresent()
                        ? " was not searched for, because it has ssh.address."
                        : " was not found in the search ranges.")));
      } else if (!address.equals(node.address())) {
        moves.add(Change.move(node, address));
        notes.add(Message.from("Found " + node.label() + " at " + address + "."));
      }
    }
    if (notes.isEmpty()) {
      notes.add(Message.from("The search found no host with a new address."));
    }
    ClusterSpec moved = Change.apply(moves, cluster.spec());
    refuse(conflicts(moved));
    return new AddressSearch(cluster.with(moved), List.copyOf(moves), List.copyOf(notes));
  }

  /** A machine may have taken the address of one that was not found. */
  private static List<Problem> conflicts(ClusterSpec spec) {
    Map<Address, NodeName> owners = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (NodeSpec node : spec.machines()) {
      NodeName other = owners.putIfAbsent(node.address(), node.name());
      if (other != null && node.hasMachine()) {
        problems.add(
            Problem.error(
                DiscoveryError.SEARCH_AMBIGUOUS,
                node.label(),
                "it would have the same address as "
                    + other
                    + ", because only one of the two was found",
                "Start the missing host, or give it an unused address in the cluster file."));
      }
    }
    return problems;
  }

  private static void refuse(List<Problem> problems) {
    if (!problems.isEmpty()) {
      throw new Failure.Refused(
          DiscoveryError.SEARCH_INCONCLUSIVE,
          Message.join("\n", problems.stream().map(Problem::report).toList()),
          "Nothing was changed because the search is inconclusive.",
          problems);
    }
  }

  /**
   * An ordinary apply with the new addresses. It writes them into the cluster file before its first
   * step, so that an apply without a search can resume it.
   */
  public Operation apply(ApplyRequest request) {
    Operation apply = new ApplyOperation(cluster, request);
    if (moves.isEmpty()) {
      return apply;
    }
    return new Operation() {
      @Override
      public Proposal plan() throws InterruptedException {
        return apply.plan();
      }

      @Override
      public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
          throws InterruptedException {
        observer.note(
            Message.from("This apply also writes the new addresses into " + cluster.file() + "."));
        return apply.run(approval, new FileUpdate(observer), stop);
      }
    };
  }

  /** Mutable: updates the cluster file once, when a plan starts or turns out to be empty. */
  private final class FileUpdate implements RunObserver {
    private final RunObserver observer;
    private boolean isDone;

    FileUpdate(RunObserver observer) {
      this.observer = observer;
    }

    @Override
    public void planned(Proposal proposal) {
      observer.planned(proposal);
    }

    @Override
    public List<RunListener<Action>> starting(Proposal proposal) {
      update();
      return observer.starting(proposal);
    }

    @Override
    public void note(Message message) {
      observer.note(message);
    }

    @Override
    public void finished(PlanResult result) {
      if (result.isDone()) {
        update();
      }
      observer.finished(result);
    }

    private void update() {
      if (isDone) {
        return;
      }
      isDone = true;
      try {
        ClusterFileEdits.Result result = UpdateClusterFile.apply(cluster.file(), moves);
        if (!result.done().isEmpty()) {
          note(Message.from("Updated " + cluster.file() + "."));
        }
        UpdateClusterFile.warnings(cluster.file().toString(), result)
            .forEach(warning -> note(warning.report()));
      } catch (Failure unwritable) {
        // A read-only file must not keep the cluster down.
        note(unwritable.report());
      }
    }
  }
}
