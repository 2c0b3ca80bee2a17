package dev.mainstay.operations.apply;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.etcd.bucket.CheckBucket;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.features.ingress.IngressError;
import dev.mainstay.features.ingress.PublicAddresses;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Explains a plan for the nodes of {@code cluster} to the person who has made the {@code request}.
 */
record DescribeChanges(ManagedCluster cluster, RunOptions request, Changes changes) {
  Proposal proposal(List<Message> notes) throws InterruptedException {
    List<Problem> warnings = warnings();
    CheckBucket.problem(changes.spec(), changes.plan(), cluster.clock()).ifPresent(warnings::add);
    return new Proposal(
            changes.spec(),
            changes.plan(),
            warnings,
            List.copyOf(new TreeMap<>(changes.unreachable()).values()),
            notes,
            changes.danger(),
            new Proposal.Wording(nothingToDo(), success(), mainstay(request.arguments())))
        .using(changes.contents())
        .replacing(changes.replacedDigest(cluster.spec()))
        .summarizing(cluster.servers().summary());
  }

  private List<Problem> warnings() {
    List<Problem> warnings = new ArrayList<>(changes.warnings());
    warnings.addAll(cluster.servers().warnings());
    return warnings;
  }

  private Message nothingToDo() {
    boolean allReached = changes.unreachable().isEmpty();
    if (!request.only().isEmpty()) {
      return Message.of(
          "Nothing to do in %s%s. Run %s to see all phases.",
          String.join(", ", request.only()),
          allReached ? "" : " on the reachable hosts",
          mainstay("plan"));
    }
    if (!allReached) {
      return Message.of(
          "Nothing to do on the reachable hosts. The state of the other hosts is unknown.\n"
              + "    If a machine is permanently lost, give its node the address of a new machine"
              + " in the cluster file and run %s.",
          mainstay("apply --replace NAME"));
    }
    if (changes.leavesBrokenComponents()) {
      return Message.of(
          "No step repairs the problems above. Follow their advice, or run %s.",
          mainstay("status"));
    }
    return Message.from(
        changes.leavesChangesByHand()
            ? "Nothing to do. Some nodes have manual changes. Mainstay does not overwrite them."
            : "Nothing to do. " + matches() + PublicAddresses.records(changes.spec()));
  }

  private Message success() {
    if (!request.only().isEmpty()) {
      return Message.of(
          "The selected phases are complete. Run %s to see what is left.", mainstay("plan"));
    }
    if (!request.scope().includes(Scope.Work.ADDONS)
        && !changes.isPartial()
        && !cluster.spec().addons().isEmpty()) {
      return Message.of(
          "The nodes match the cluster file. Run %s to check the add-ons.", mainstay("apply"));
    }
    String state = stateAfter();
    return changes.movesMasters()
        ? Message.of(
            "%s\nMasters have new addresses. Run %s to update your kubeconfig.",
            state, mainstay("kubeconfig --merge"))
        : Message.from(state);
  }

  private String stateAfter() {
    if (changes.isPartial()) {
      return "Planning the remaining changes.";
    }
    KubernetesVersion reached = changes.spec().kubernetes();
    return reached.equals(cluster.spec().kubernetes())
        ? matches()
            + " Its API endpoint on every node is https://"
            + changes.spec().endpoint()
            + PublicAddresses.records(changes.spec())
        : "The cluster runs Kubernetes " + reached + ". Planning the next version.";
  }

  private String matches() {
    if (cluster.servers().isPending()) {
      return "The current nodes are up to date, but the servers do not match the cluster file yet.";
    }
    if (warns(ServerError.SERVERS_UNKNOWN)) {
      return "The cluster matches the cluster file, except that its servers could not be checked.";
    }
    return warns(QueryError.OBSERVATION_FAILED) || warns(IngressError.LOAD_BALANCER_UNKNOWN)
        ? "The cluster matches the cluster file, except for what could not be checked."
        : "The cluster matches the cluster file.";
  }

  private boolean warns(ErrorCode code) {
    return warnings().stream().anyMatch(warning -> warning.code().equals(code));
  }
}
