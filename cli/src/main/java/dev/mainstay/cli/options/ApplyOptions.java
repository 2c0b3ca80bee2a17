package dev.mainstay.cli.options;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.apply.NodeOptions;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): the options that {@code plan} and {@code apply} share. */
public final class ApplyOptions {
  private static final String EVERY_NODE = "*";

  @Option(
      names = "--replace",
      paramLabel = "NAME",
      description =
          "Reinstall node NAME on the machine at its address in the cluster file. That machine can"
              + " be a new one or the node's current one. The old node is removed from the cluster"
              + " first. Also confirms that NAME moves between masters and workers. A node of a"
              + " group gets a successor instead, and its server is deleted. Can be repeated.")
  List<String> replace = List.of();

  @Option(
      names = "--reboot",
      paramLabel = "NAME",
      description =
          "Reboot the host of node NAME. A worker is drained first. A master is rebooted only while"
              + " the other masters are healthy. Can be repeated.")
  List<String> reboot = List.of();

  @Option(
      names = "--reboot-required",
      description =
          "Reboot every host that needs a reboot after package updates, in the same way as"
              + " --reboot.")
  boolean rebootRequired;

  @Option(
      names = "--update-os",
      paramLabel = "NAME",
      arity = "0..1",
      fallbackValue = EVERY_NODE,
      description =
          "Install operating system updates on all nodes, or only on node NAME. Nodes with updates"
              + " are drained one at a time, and rebooted if needed. Can be repeated.")
  List<String> updateOs = List.of();

  @Option(
      names = "--drain-timeout",
      paramLabel = "DURATION",
      defaultValue = "5m",
      description =
          "How long to wait for a node to drain before it is removed, upgraded or rebooted"
              + " (default: 5m).")
  String drainTimeout = "5m";

  @Option(
      names = "--move-volumes",
      description =
          "Move the volumes of the add-on local-storage to other nodes before a node is removed or"
              + " replaced. This is the default.")
  boolean moveVolumes;

  @Option(
      names = "--abandon-volumes",
      description =
          "Neither move nor restore the volumes of the nodes that are removed or replaced, and"
              + " accept the loss of all data on the nodes that the command names.")
  boolean abandonVolumes;

  @Mixin LossOptions losses = new LossOptions();

  @Option(
      names = "--only",
      paramLabel = "PHASE",
      description =
          "Run only some of the phases that `plan` lists. PHASE is one phase (such as"
              + " masters/join) or a group of phases (such as masters). Can be repeated. Mainstay"
              + " refuses to start if a selected step depends on a step that is not selected.")
  List<String> only = List.of();

  /**
   * The request, in which the nodes named by {@code remove} may be removed without review.
   *
   * @throws Failure.Usage if a value is invalid
   */
  public ApplyRequest request(List<String> remove) {
    if (moveVolumes && abandonVolumes) {
      throw Usage.conflict("--move-volumes", "--abandon-volumes");
    }
    Duration timeout = Usage.timeout("--drain-timeout", drainTimeout);
    return new ApplyRequest(
        RunOptions.NONE
            .replacing(NodeOptions.parse("--replace", replace))
            .drainingFor(timeout)
            .rebooting(NodeOptions.parse("--reboot", reboot))
            .handlingVolumes(
                moveVolumes
                    ? VolumeHandling.MOVE
                    : abandonVolumes ? VolumeHandling.ABANDON : VolumeHandling.DEFAULT)
            .acceptingLosses(losses.accepted())
            .rebootingIfRequired(rebootRequired)
            .updatingEveryOs(updateOs.contains(EVERY_NODE))
            .updatingOs(
                NodeOptions.parse(
                    "--update-os",
                    updateOs.stream().filter(name -> !name.equals(EVERY_NODE)).toList()))
            .removing(NodeOptions.parse("--remove", remove))
            .onlyPhases(only));
  }
}
