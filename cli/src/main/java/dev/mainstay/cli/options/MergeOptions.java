package dev.mainstay.cli.options;

import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cluster.access.KubeconfigFile;
import dev.mainstay.model.Failure;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): whether and how to merge into an existing kubeconfig. */
public final class MergeOptions {
  @Option(
      names = "--merge",
      description =
          "Merge into the kubeconfig that kubectl uses: the first existing file in KUBECONFIG, or"
              + " ~/.kube/config. Entries that Mainstay did not write are kept.")
  public boolean merge;

  @Option(
      names = "--into",
      paramLabel = "FILE",
      description = "With --merge: merge into FILE instead of the kubeconfig that kubectl uses.")
  @Nullable Path into;

  @Option(
      names = "--switch",
      description =
          "With --merge: switch the current context to this cluster, even if another context is"
              + " current.")
  boolean switchContext;

  @Option(
      names = "--replace",
      description =
          "With --merge: overwrite kubeconfig entries that belong to an earlier cluster with the"
              + " same name.")
  boolean replace;

  /**
   * The file to merge into; empty where nothing is to be merged.
   *
   * @throws Failure.Usage if the options make no sense
   */
  public Optional<KubeconfigFile> file(Session session) {
    if (!merge) {
      if (into != null || switchContext || replace) {
        throw Usage.requires(
            into != null ? "--into" : switchContext ? "--switch" : "--replace", "--merge");
      }
      return Optional.empty();
    }
    return Optional.of(
        into == null
            ? KubeconfigFile.usual(session.environment(), session.home())
            : KubeconfigFile.named(into, session.environment()));
  }

  public KubeconfigFile.Manner manner() {
    return new KubeconfigFile.Manner(switchContext, replace);
  }
}
