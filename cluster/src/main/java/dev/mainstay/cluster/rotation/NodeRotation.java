package dev.mainstay.cluster.rotation;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.model.Worded;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node's state in a CA rotation, as {@code rotation/look.sh} prints it.
 *
 * @param values the values of each key, in the order of the output
 */
record NodeRotation(Map<String, List<String>> values) {
  static final String OLD = "old";
  static final String NEW = "new";
  static final String BOTH = "both";

  /** The parts of a node that change independently. */
  enum Aspect implements Worded {
    /** The CAs that the node trusts. */
    TRUST,
    /** The CAs that signed a master's control plane certificates. */
    SIGNER,
    /** The CA that signed the kubelet's certificates. */
    KUBELET
  }

  NodeRotation {
    values = Map.copyOf(values);
  }

  static NodeRotation parse(String text) {
    return new NodeRotation(KeyedLines.parse(text));
  }

  List<String> all(String key) {
    return values.getOrDefault(key, List.of());
  }

  Optional<String> first(String key) {
    return all(key).stream().findFirst();
  }

  /** Whether the node has the files of a rotation. */
  boolean isPrepared() {
    return values.containsKey(NEW);
  }

  /** {@code old}, {@code new} or {@code both}, with the prefix {@code to-} during a change. */
  String state(Aspect aspect) {
    return first(aspect.word()).orElse(OLD);
  }

  /** The certificate in the PEM file that {@code key} stands for. */
  Optional<Certificate> certificate(String key) {
    return first(key).flatMap(Certificate::decode);
  }
}
