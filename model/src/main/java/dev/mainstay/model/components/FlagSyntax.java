package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.Map;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Checks that an entry under a control plane component is written as a flag. */
final class FlagSyntax {
  /** The fields of kubeadm's ClusterConfiguration that users try here, with the advice for each. */
  private static final Map<String, String> KUBEADM_FIELDS =
      Map.of(
          "extraArgs", "Remove this key, and put the flags directly under the component.",
          "certSANs", "Move the list to `certificates.certSANs`.");

  private FlagSyntax() {}

  /** Whether the entry is a flag. If it is not, the problem has been reported. */
  static boolean check(YamlFile yaml, String flag, Value value) {
    if (flag.startsWith("-")) {
      yaml.error(
          ClusterFileError.INVALID_FLAG,
          value,
          "the flag name must not start with a dash",
          "Remove the leading dashes.");
      return false;
    }
    String advice = KUBEADM_FIELDS.get(flag);
    if (advice != null) {
      yaml.error(
          ClusterFileError.INVALID_FLAG,
          value,
          "is a field of kubeadm's configuration, not a flag",
          advice);
      return false;
    }
    if (value.node() instanceof MappingNode || value.node() instanceof SequenceNode) {
      yaml.error(
          ClusterFileError.WRONG_VALUE_TYPE,
          value,
          "must be text, not " + (value.node() instanceof MappingNode ? "a mapping" : "a list"),
          "Write the value as on the command line, such as `A=true,B=false` or `a,b`.");
      return false;
    }
    return true;
  }
}
