package dev.mainstay.controller.http;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts of a PersistentVolume that show where it can be used. */
record PersistentVolume(Spec spec) {
  record Spec(@Nullable Affinity nodeAffinity, @Nullable Object hostPath, @Nullable Object local) {}

  record Affinity(Selector required) {}

  record Selector(List<Term> nodeSelectorTerms) {}

  record Term(
      @Nullable List<Requirement> matchExpressions, @Nullable List<Requirement> matchFields) {
    boolean namesOneNode() {
      return Stream.of(matchExpressions, matchFields)
          .filter(Objects::nonNull)
          .flatMap(List::stream)
          .anyMatch(Requirement::namesOneNode);
    }
  }

  record Requirement(String key, String operator, @Nullable List<String> values) {
    /**
     * CSI drivers for local disks have their own keys, such as {@code topology.topolvm.io/node}.
     */
    boolean namesOneNode() {
      return key.matches("metadata\\.name|.*/(hostname|node|nodename|nodeid)")
          && operator.equals("In")
          && values != null
          && values.size() == 1;
    }
  }

  boolean isLocal() {
    List<Term> terms =
        spec.nodeAffinity() == null
            ? List.of()
            : spec.nodeAffinity().required().nodeSelectorTerms();
    return spec.hostPath() != null
        || spec.local() != null
        || (terms.size() == 1 && terms.getFirst().namesOneNode());
  }
}
