package dev.mainstay.cluster.hosts.containerd;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;

/** Checks that the programs of a node's additional runtimes exist. */
public final class RuntimeBinaries {
  private RuntimeBinaries() {}

  /** A warning for each missing one, unless the preparation of the host may still install it. */
  public static List<Problem> missing(ClusterSpec spec, NodeSpec node, HostFacts host) {
    NodeSettings settings = spec.settingsOf(node);
    if (settings.host().prepare().isPresent() && host.runtime().preparation().script().isEmpty()) {
      return List.of();
    }
    return settings.containerd().runtimes().entrySet().stream()
        .flatMap(runtime ->
            runtime.getValue().binary().stream()
                .filter(binary ->
                    !host.installed().hasFile(binary)
                        && !settings.host().files().containsKey(binary))
                .map(binary ->
                    Problem.warning(
                        ContainerdError.RUNTIME_BINARY_MISSING,
                        node.name().value(),
                        "%s does not exist, so pods with the RuntimeClass %s cannot start on this node"
                            .formatted(binary, runtime.getKey()),
                        "Install the runtime on the host, for example with a `host.prepare`"
                            + " script.")))
        .toList();
  }
}
