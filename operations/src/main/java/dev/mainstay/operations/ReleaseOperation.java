package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.network.wireguard.StopEncrypting;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.adoption.release.ReleaseCluster;
import dev.mainstay.model.Message;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;

/** Hands the cluster back to its owner, who then manages it with kubeadm alone. */
public final class ReleaseOperation extends SinglePlanOperation {
  public ReleaseOperation(ManagedCluster cluster) {
    super(cluster, "release");
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    ReleaseCluster release = new ReleaseCluster(hosts, cluster.clock());
    Plan<Action> plan = release.plan(cluster.spec());
    boolean decrypts =
        plan.steps().stream().anyMatch(step -> step.action() instanceof StopEncrypting);
    Proposal.Wording wording =
        new Proposal.Wording(
            Message.from("Nothing to release. Mainstay manages none of these hosts."),
            Message.from(
                "The cluster is released and keeps running.\n"
                    + "    From now on, renew its certificates and back up etcd yourself. Pass"
                    + " `--patches "
                    + KubeadmConfig.PATCHES
                    + "` to `kubeadm upgrade`, and install new binaries in /usr/local/bin."
                    + (decrypts
                        ? "\n    Pods now send their traffic between nodes in clear text."
                        : "")
                    + (cluster.spec().adopt().isPresent()
                        ? "\n"
                            + "    Remove the key `adopt` from the cluster file. Otherwise,"
                            + " applying the file can adopt the cluster again."
                        : "")),
            mainstay("release"));
    Optional<String> danger =
        Optional.of(
            "This stops the etcd backups and the automatic certificate renewal of cluster "
                + cluster.spec().name()
                + "."
                + (decrypts
                    ? " Its pods then send their traffic between nodes in clear text."
                    : ""));
    return PreparedPlan.running(
        new Proposal(cluster.spec(), plan, List.of(), danger, wording), release::runner);
  }
}
