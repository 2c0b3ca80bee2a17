package dev.mainstay.features.volumes;

import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.model.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * What happens to a volume whose node is permanently lost.
 *
 * @param maxAge of the backup, when the node failed
 * @param mistake why the annotations are invalid; the volume then waits
 */
public record LossPolicy(Kind kind, Duration maxAge, Optional<String> mistake) {
  public static final String ANNOTATION = "mainstay.dev/on-node-loss";
  public static final String MAX_AGE = "mainstay.dev/max-backup-age";

  /** The values of the annotation. */
  public enum Kind {
    WAIT,
    DISCARD,
    RESTORE
  }

  public static LossPolicy of(ClaimOptions options) {
    return switch (options.get(ANNOTATION)) {
      case "", "wait" -> new LossPolicy(Kind.WAIT, Duration.ZERO, Optional.empty());
      case "discard" -> new LossPolicy(Kind.DISCARD, Duration.ZERO, Optional.empty());
      case "restore" ->
          GoDuration.parse(options.get(MAX_AGE))
              .filter(Duration::isPositive)
              .map(age -> new LossPolicy(Kind.RESTORE, age, Optional.empty()))
              .orElseGet(() ->
                  invalid(
                      "`restore` needs the annotation " + MAX_AGE + " with a duration such as 6h"));
      default -> invalid(ANNOTATION + " must be `wait`, `discard` or `restore`");
    };
  }

  private static LossPolicy invalid(String why) {
    return new LossPolicy(Kind.WAIT, Duration.ZERO, Optional.of(why));
  }

  public String word() {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  /** Why {@code last} cannot be restored without a person if the node fails at that time. */
  public Optional<String> objection(Optional<Backup> last, Instant failure) {
    if (last.isEmpty()) {
      return Optional.of("it has no backup");
    }
    return switch (last.get().kind()) {
      case DUMP -> Optional.of("its last backup is a dump, which a person must import");
      case LIVE -> Optional.of("its files changed during its last backup");
      case CONSISTENT ->
          last.get().started().plus(maxAge).isBefore(failure)
              ? Optional.of("its last backup is older than " + GoDuration.text(maxAge))
              : Optional.empty();
    };
  }
}
