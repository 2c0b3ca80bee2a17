package dev.mainstay.cli.options;

import dev.mainstay.cluster.gate.Loss;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): the option of all commands that can lose data. */
public final class LossOptions {
  @Option(
      names = "--accept-loss",
      paramLabel = "NAMESPACE/CLAIM",
      description =
          "Accept the loss of the data of this claim, although nobody reviews the plan. For other"
              + " data or a protection, use the name that the plan shows. Can be repeated.")
  List<String> names = List.of();

  public Set<String> accepted() {
    return parse(names);
  }

  /** Throws {@link Failure.Usage} if a value is not such a name. */
  public static Set<String> parse(List<String> names) {
    for (String name : names) {
      if (!Loss.isName(name)) {
        throw Usage.error(
            "--accept-loss: \"" + name + "\" is not the name of a claim or of other data",
            "Write NAMESPACE/CLAIM, or the name that the plan shows. Repeat the option for each"
                + " name.");
      }
    }
    return Set.copyOf(names);
  }
}
