package dev.mainstay.features.volumes.data;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.FindNodeData;
import dev.mainstay.cluster.nodes.data.TerminatingClaims;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.copies.DiskLosses;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: finds all data that is lost with a node. It adds the copies and directories of the
 * add-on local-storage to what {@link FindNodeData} finds.
 *
 * <p>An instance is one observation. Its methods throw {@link Failure.Failed} if a query fails on
 * all masters.
 */
public final class FindVolumeData {
  private final FindNodeData objects;
  private final ApiLists api;
  private final Optional<DiskLosses> disks;
  private @Nullable List<Transfer> transfers;
  private @Nullable TerminatingClaims terminating;

  /** Uses only the objects in the API. */
  public FindVolumeData(RemoteScripts remote, List<NodeSpec> masters) {
    this(remote, masters, Optional.empty());
  }

  /** Also lists the directories on the nodes. Use this before a machine is deleted or leaves. */
  public FindVolumeData(VolumeContext context) {
    this(context.remote(), context.masters(), Optional.of(new DiskLosses(context)));
  }

  private FindVolumeData(RemoteScripts remote, List<NodeSpec> masters, Optional<DiskLosses> disks) {
    this.objects = new FindNodeData(remote, masters);
    this.api = new ApiLists(FindNodeData.SUBJECT, remote, masters);
    this.disks = disks;
  }

  /** What is lost if {@code node} leaves; empty if it has no data. */
  public List<Loss> on(KubernetesName node) {
    return on(node, Set.of());
  }

  /** The same without the claims that are {@code saved} before the node leaves. */
  public List<Loss> on(KubernetesName node, Set<ClaimName> saved) {
    NodeName name = FindNodeData.shortName(node);
    List<Loss> found = new ArrayList<>(objects.on(node, saved));
    for (Transfer transfer : transfers()) {
      boolean isKept =
          List.of(Transfer.Stage.KEPT, Transfer.Stage.INCOMPLETE).contains(transfer.stage())
              && transfer.source().equals(node.value());
      if (isKept || needs(transfer, node, saved)) {
        transfer
            .items()
            .forEach(item ->
                found.add(Loss.ofClaim(name, item.claim().toString(), transfer.describe(item))));
      }
    }
    disks.ifPresent(all -> found.addAll(all.on(node.value(), name)));
    if (terminating == null) {
      terminating = terminating(api);
    }
    found.addAll(terminating.on(node));
    return found.stream().distinct().toList();
  }

  /** A transfer that needs the node, even after the claims that are {@code saved} have left it. */
  public Optional<Transfer> unfinishedTransfer(KubernetesName node, Set<ClaimName> saved) {
    return transfers().stream().filter(transfer -> needs(transfer, node, saved)).findFirst();
  }

  private static boolean needs(Transfer transfer, KubernetesName node, Set<ClaimName> saved) {
    boolean isFinished =
        (transfer.kind() == Transfer.Kind.MOVE || transfer.kind().followsLoss())
            && transfer.source().equals(node.value())
            && saved.containsAll(transfer.claims());
    return transfer.needs(node.value()) && !isFinished;
  }

  private List<Transfer> transfers() {
    if (transfers == null) {
      transfers = Transfer.parse(api.items(Transfer.LIST));
    }
    return transfers;
  }

  /** The terminating claims, except for those whose own policy has accepted their discard. */
  static TerminatingClaims terminating(ApiLists api) {
    TerminatingClaims all = TerminatingClaims.query(api);
    if (all.held().isEmpty()) {
      return all;
    }
    List<ClaimName> discarded =
        Transfer.parse(api.items(Transfer.LIST)).stream()
            .filter(transfer -> transfer.kind() == Transfer.Kind.DISCARD && !transfer.hasFinished())
            .flatMap(transfer -> transfer.claims().stream())
            .toList();
    return new TerminatingClaims(
        all.held().stream().filter(one -> !discarded.contains(one.claim())).toList());
  }
}
