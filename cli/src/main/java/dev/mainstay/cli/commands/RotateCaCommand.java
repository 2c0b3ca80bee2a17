package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cluster.rotation.RotationRequest;
import dev.mainstay.operations.RotateCaOperation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code certs rotate-ca} command. */
@Command(
    name = "rotate-ca",
    description =
        "Replace the Kubernetes, etcd and front-proxy CAs and every certificate. Existing"
            + " kubeconfigs stop working. With three or more masters, the API stays available. Run"
            + " the command again to resume an unfinished rotation.")
final class RotateCaCommand extends ClusterCommand {
  @Option(
      names = "--keep-old-ca",
      description =
          "Pause the rotation while the cluster still trusts the old CAs. You can then distribute"
              + " new kubeconfigs before the old kubeconfigs stop working. To finish, run the"
              + " command again without this option.")
  boolean keepOldCa;

  @Option(
      names = "--roll-back",
      description =
          "Return to the old CAs. This is possible only while every node still trusts the old CAs.")
  boolean rollBack;

  @Option(
      names = "--service-account-key",
      description = "Also replace the key that signs service account tokens.")
  boolean serviceAccountKey;

  @Override
  public Integer call() throws Exception {
    if (rollBack && (keepOldCa || serviceAccountKey)) {
      throw Usage.conflict("--roll-back", keepOldCa ? "--keep-old-ca" : "--service-account-key");
    }
    RotationRequest.Goal goal =
        rollBack
            ? RotationRequest.Goal.ROLL_BACK
            : keepOldCa ? RotationRequest.Goal.KEEP_OLD_CA : RotationRequest.Goal.FINISH;
    return options.runDestructive(
        cluster -> new RotateCaOperation(cluster, new RotationRequest(goal, serviceAccountKey)));
  }
}
