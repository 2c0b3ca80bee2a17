package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.rotation.RotateCas;
import dev.mainstay.cluster.rotation.RotationRequest;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Rotates the CAs of a running cluster, resumes that rotation or rolls it back. */
public final class RotateCaOperation extends SinglePlanOperation {
  private static final String COMMAND = "certs rotate-ca";

  private final RotationRequest request;

  public RotateCaOperation(ManagedCluster cluster, RotationRequest request) {
    super(cluster, COMMAND);
    this.request = request;
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    RotateCas rotate = new RotateCas(hosts, cluster.clock());
    RotateCas.Rotation rotation = rotate.plan(cluster.spec(), request);
    boolean hasSteps = !rotation.plan().steps().isEmpty();
    List<Message> notes = new ArrayList<>();
    if (hasSteps && cluster.spec().masters().size() < 3) {
      notes.add(
          Message.from(
              "With fewer than three masters, the API is unavailable while a master restarts."));
    }
    if (hasSteps) {
      notes.add(credentials(rotation));
    }
    return PreparedPlan.running(
        new Proposal(cluster.spec(), rotation.plan(), notes, danger(), wording(cluster.spec())),
        stop -> rotate.runner(rotation, stop));
  }

  /** Only the last stage cannot be undone. */
  private Optional<String> danger() {
    return request.goal() == RotationRequest.Goal.FINISH
        ? Optional.of("This permanently revokes every kubeconfig that the old CAs have signed.")
        : Optional.empty();
  }

  private Message credentials(RotateCas.Rotation rotation) {
    boolean rollsBack = request.goal() == RotationRequest.Goal.ROLL_BACK;
    return Message.of(
        "These credentials stop working when the %s CAs are no longer trusted, so you must"
            + " distribute replacements:\n"
            + "  every administrator kubeconfig that was exported %s%s%s",
        rollsBack ? "new" : "old",
        rollsBack ? "during the rotation" : "before the rotation",
        lines("the kubeconfig of ", rotation.users()),
        lines("the token in the Secret ", rotation.tokenSecrets()));
  }

  private static String lines(String prefix, List<String> items) {
    return items.stream().map(item -> "\n  " + prefix + item).collect(Collectors.joining());
  }

  private Proposal.Wording wording(ClusterSpec spec) {
    String key = request.serviceAccountKey() ? " --service-account-key" : "";
    SuggestedCommand export = mainstay("kubeconfig --merge --replace");
    return switch (request.goal()) {
      case FINISH ->
          new Proposal.Wording(
              Message.of(
                  "The CAs are rotated, and the old ones are no longer trusted. Update your"
                      + " kubeconfig with %s.%s",
                  export,
                  spec.etcdBackup().uploadsTo().isPresent()
                      ? ""
                      : Message.of(
                          " Then run %s, because earlier backups contain the old CAs.",
                          mainstay("etcd backup"))),
              mainstay(COMMAND + key));
      case KEEP_OLD_CA ->
          new Proposal.Wording(
              Message.from("Nothing to do. Every certificate already comes from the new CAs."),
              Message.of(
                  "Every certificate comes from the new CAs, and the old ones are still trusted."
                      + " Update your kubeconfig with %s, and distribute new kubeconfigs to the"
                      + " other users. Then run %s to remove the old CAs.",
                  export, mainstay(COMMAND)),
              mainstay(COMMAND + " --keep-old-ca" + key));
      case ROLL_BACK ->
          new Proposal.Wording(
              Message.from("Nothing to do. There is no unfinished CA rotation."),
              Message.from("The CA rotation is rolled back. Only the old CAs are trusted."),
              mainstay(COMMAND + " --roll-back"));
    };
  }
}
