package dev.mainstay.controller.api;

import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.stream.Stream;

/** A label selector, or one term of a {@link NodeSelector}. An empty one selects everything. */
public record Selector(
    Map<String, String> matchLabels,
    List<Requirement> matchExpressions,
    List<Requirement> matchFields) {
  /** A rule for the label or the field {@code key}. */
  public record Requirement(String key, String operator, List<String> values) {
    boolean holds(Map<String, String> labels) {
      String value = labels.get(key);
      return switch (operator) {
        case "In" -> value != null && values.contains(value);
        case "NotIn" -> value == null || !values.contains(value);
        case "Exists" -> value != null;
        case "DoesNotExist" -> value == null;
        case "Gt" -> value != null && compareTo(value) < 0;
        case "Lt" -> value != null && compareTo(value) > 0;
        default -> false;
      };
    }

    /** Zero unless both are numbers. */
    private int compareTo(String label) {
      try {
        return Long.compare(Long.parseLong(values.getFirst()), Long.parseLong(label));
      } catch (NumberFormatException | NoSuchElementException invalid) {
        return 0;
      }
    }
  }

  public Stream<Requirement> requirements() {
    return Stream.concat(matchExpressions.stream(), matchFields.stream());
  }

  public boolean selects(Metadata object) {
    return object.hasLabels(matchLabels)
        && matchExpressions.stream().allMatch(rule -> rule.holds(object.labels()))
        && matchFields.stream()
            .allMatch(rule -> rule.holds(Map.of("metadata.name", object.name())));
  }
}
