package dev.mainstay.features.addons.objects;

import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.logs.HiddenValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Describes the changes of objects in lines for a plan, without showing secrets.
 *
 * @param namespace the one that most objects are in, which is not shown
 * @param hidesOldValues whether earlier values may contain secrets that {@code hidden} lacks
 */
public record DiffText(String namespace, HiddenValues hidden, boolean hidesOldValues) {
  private static final int MAX_LINES_PER_OBJECT = 40;
  private static final int MAX_VALUE_LENGTH = 160;
  private static final String HIDDEN = "(hidden)";

  /** The lines for {@code changes}. */
  public List<String> lines(List<ObjectChange> changes) {
    return changes.stream()
        .distinct()
        .flatMap(change ->
            change.fields().isEmpty()
                ? Stream.of(line(change.effect().sign, change.id(), change.note()))
                : changed(change.id(), change.note(), change.fields()).stream())
        .toList();
  }

  /** One line for a whole object. {@code sign} is {@code +}, {@code -}, {@code ~} or {@code =}. */
  String line(char sign, ObjectId id, String note) {
    return hidden.redact(
        sign + " " + id.shown(namespace) + (note.isEmpty() ? "" : " (" + note + ")"));
  }

  /** The object and, indented, its fields. Empty if {@code changes} is. */
  List<String> changed(ObjectId id, String note, List<FieldChange> changes) {
    List<String> fields = changes.stream().flatMap(change -> field(id, change)).toList();
    List<String> lines = new ArrayList<>();
    if (!fields.isEmpty()) {
      lines.add(line('~', id, note));
    }
    fields.stream()
        .limit(MAX_LINES_PER_OBJECT)
        .forEach(field -> lines.add("    " + printable(hidden.redact(field))));
    if (fields.size() > MAX_LINES_PER_OBJECT) {
      lines.add("    and " + (fields.size() - MAX_LINES_PER_OBJECT) + " more lines");
    }
    return lines;
  }

  private Stream<String> field(ObjectId id, FieldChange change) {
    String before = change.before().asString("");
    String after = change.after().asString("");
    // the annotations of a Secret may hold a copy of it
    boolean isSecret =
        (id.is("", "Secret") && !change.path().startsWith("metadata.labels."))
            || hidden.isIn(before)
            || hidden.isIn(after);
    if (!isSecret && !hidesOldValues && (before.contains("\n") || after.contains("\n"))) {
      return Stream.of(
              Stream.of(change.path() + ":"),
              only(before, after, "  - "),
              only(after, before, "  + "))
          .flatMap(Function.identity());
    }
    return Stream.of(
        change.path()
            + ": "
            + value(change.before(), isSecret || hidesOldValues)
            + " -> "
            + value(change.after(), isSecret));
  }

  private static Stream<String> only(String text, String other, String sign) {
    Set<String> common = other.lines().collect(Collectors.toSet());
    return text.lines().filter(line -> !common.contains(line)).map(line -> sign + shortened(line));
  }

  private static String value(JsonNode value, boolean isHidden) {
    if (FieldChange.isUnset(value)) {
      return "(unset)";
    }
    return isHidden ? HIDDEN : !value.isEmpty() ? "(nested fields)" : shortened(value.toString());
  }

  private static String shortened(String text) {
    return text.length() <= MAX_VALUE_LENGTH ? text : text.substring(0, MAX_VALUE_LENGTH) + "...";
  }

  /** Anybody who can edit an object controls this text, which goes to a terminal. */
  private static String printable(String text) {
    return text.replaceAll("\\p{Cc}", " ");
  }
}
