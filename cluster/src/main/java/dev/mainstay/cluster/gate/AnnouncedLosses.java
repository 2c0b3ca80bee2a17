package dev.mainstay.cluster.gate;

import dev.mainstay.model.Failure;
import java.util.List;
import java.util.stream.Collectors;

/** The losses that the gate has allowed for a running plan. A step may cause no others. Pure. */
public record AnnouncedLosses(List<Loss> losses) {
  public static final AnnouncedLosses NONE = new AnnouncedLosses(List.of());

  public AnnouncedLosses {
    losses = List.copyOf(losses);
  }

  /** Those of {@code current} that need a consent which this plan does not have. */
  public List<Loss> missing(List<Loss> current) {
    return current.stream()
        .filter(loss -> loss.needsConsent() && losses.stream().noneMatch(one -> covers(one, loss)))
        .toList();
  }

  /** Less evidence is left after a drain, so the same volume can become a possible one. */
  private static boolean covers(Loss announced, Loss loss) {
    return announced.needsConsent()
        && announced.name().equals(loss.name())
        && List.of(announced.text(), Loss.POSSIBLY + announced.text()).contains(loss.text());
  }

  /** Throws {@link Failure.Refused} if the plan did not name all of {@code current}. */
  public void require(List<Loss> current) {
    List<Loss> missing = missing(current);
    if (!missing.isEmpty()) {
      throw new Failure.Refused(
          LossError.LOSS_NOT_ANNOUNCED,
          "the step was stopped, because it would lose data that the plan did not name: "
              + missing.stream().map(Loss::text).distinct().collect(Collectors.joining("; ")),
          "The data was kept. Run the same command again to see the current plan.");
    }
  }
}
