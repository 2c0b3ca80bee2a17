package dev.mainstay.features.addons.objects;

import dev.mainstay.cluster.api.ObjectId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a plan does to one object. {@code note} and {@code fields} may be empty.
 *
 * @param isExact whether no other field may change; false for an estimate
 */
public record ObjectChange(
    Effect effect, ObjectId id, String note, List<FieldChange> fields, boolean isExact) {
  /** What happens to the object. */
  public enum Effect {
    CREATE('+'),
    CHANGE('~'),
    TAKE_OVER('~'),
    RECREATE('~'),
    DELETE('-'),
    KEEP('=');

    final char sign;

    Effect(char sign) {
      this.sign = sign;
    }
  }

  public ObjectChange(Effect effect, ObjectId id, String note) {
    this(effect, id, note, List.of(), false);
  }

  /**
   * Identifies this change in a plan's digest, without its values, which a chart may generate.
   *
   * @param generatesNames whether a template may also give a new object a random name
   */
  public String signature(boolean generatesNames) {
    return generatesNames && effect == Effect.CREATE && !id.isPrerequisite()
        ? effect + " " + id.kind() + " " + id.namespace() + " " + id.name().length()
        : effect + " " + id + " " + paths();
  }

  public List<String> paths() {
    return fields.stream().map(FieldChange::path).toList();
  }

  /**
   * Those of {@code actual} that go beyond {@code planned}. A new object may take the place of a
   * planned one that has the same {@link #signature}.
   */
  public static List<ObjectChange> unplanned(
      List<ObjectChange> actual, List<ObjectChange> planned, boolean generatesNames) {
    Set<ObjectId> ids = actual.stream().map(ObjectChange::id).collect(Collectors.toSet());
    List<String> unused =
        planned.stream()
            .filter(change -> change.effect == Effect.CREATE && !ids.contains(change.id))
            .map(change -> change.signature(generatesNames))
            .collect(Collectors.toCollection(ArrayList::new));
    return actual.stream()
        .filter(change ->
            change.effect != Effect.KEEP
                && planned.stream().noneMatch(change::isCoveredBy)
                && !unused.remove(change.signature(generatesNames)))
        .toList();
  }

  private boolean isCoveredBy(ObjectChange planned) {
    if (effect == Effect.CREATE && planned.effect == effect && id.equals(planned.id.in(""))) {
      // The plan did not know yet that this kind has no namespace.
      return true;
    }
    if (!id.equals(planned.id)
        || (planned.isExact && !Set.copyOf(planned.paths()).containsAll(paths()))) {
      return false;
    }
    return effect == planned.effect
        || switch (planned.effect) {
          case CHANGE, RECREATE -> effect == Effect.CREATE;
          case TAKE_OVER -> effect == Effect.CREATE || effect == Effect.CHANGE;
          // A namespace is created before the release that contains it, or together with the
          // cluster.
          case CREATE ->
              id.isNamespace() && (effect == Effect.CHANGE || effect == Effect.TAKE_OVER);
          case DELETE, KEEP -> false;
        };
  }
}
