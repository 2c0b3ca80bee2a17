package dev.mainstay.operations.apply;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reads the node names in the values of options such as {@code --replace}. */
public final class NodeOptions {
  private NodeOptions() {}

  /**
   * The names that were given to {@code option}.
   *
   * @throws Failure.Usage if one is not a valid node name
   */
  public static Set<NodeName> parse(String option, List<String> values) {
    Set<NodeName> names = new LinkedHashSet<>();
    for (String value : values) {
      if (!NodeName.isValid(value)) {
        throw new Failure.Usage(
            GeneralError.USAGE,
            option + ": \"" + value + "\" is not a valid node name",
            "Use a name from the cluster file, such as m1 or w2.");
      }
      names.add(new NodeName(value));
    }
    return names;
  }

  /** Throws {@link Failure.Usage} unless all of {@code lost} are masters in the cluster file. */
  public static Set<NodeName> lostMasters(ClusterSpec spec, Set<NodeName> lost) {
    for (NodeName name : lost) {
      if (spec.node(name).filter(NodeSpec::isMaster).isEmpty()) {
        throw new Failure.Usage(
            GeneralError.USAGE,
            "--lost: the cluster file has no master named " + name,
            "Use a name that is listed under `masters`.");
      }
    }
    return Set.copyOf(lost);
  }
}
