package dev.mainstay.cluster.gate;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The one decision that precedes every loss of data. Pure.
 *
 * <p>A loss is allowed if a person reviews a plan that names it, or if an option accepts it.
 * Neither {@code --yes} nor the name of a node is enough. Steps check again with {@link
 * AnnouncedLosses}.
 */
public record LossGate(Consent consent) {
  public boolean allows(Loss loss) {
    return !loss.needsConsent()
        || consent.level() == Consent.Level.REVIEWED
        || consent.accepted().contains(loss.name())
        || (consent.abandonsVolumes() && loss.node().filter(consent.named()::contains).isPresent());
  }

  /** Those of {@code losses} that nobody has accepted. */
  public List<Loss> refused(List<Loss> losses) {
    return losses.stream().filter(loss -> !allows(loss)).toList();
  }

  /**
   * The refusal, unless all {@code losses} are allowed.
   *
   * @param command the current command with its options, such as {@code apply --remove w1}
   */
  public Optional<Failure> refusal(List<Loss> losses, String command) {
    List<Loss> refused = refused(losses);
    if (refused.isEmpty()) {
      return Optional.empty();
    }
    Message accept =
        Message.of(
            "%s",
            mainstay(command + options(refused.stream().map(Loss::name).toList()) + " --yes"));
    String list =
        refused.stream().map(loss -> "\n  " + loss.text()).distinct().collect(Collectors.joining());
    if (refused.stream().allMatch(loss -> loss.kind() == Loss.Kind.PROTECTION)) {
      return Optional.of(
          new Failure.Refused(
              LossError.LOSS_NOT_ACCEPTED,
              "nobody has accepted the loss of this protection:" + list,
              Message.of(
                  "The plan was not run. Check that the cluster file is current, or review the plan"
                      + " on a terminal. To lose the protection, run %s.",
                  accept)));
    }
    return Optional.of(
        new Failure.Refused(
            LossError.LOSS_NOT_ACCEPTED,
            "nobody has accepted the loss of this data:" + list,
            Message.of(
                "The plan was not run. Save the data first, or review the plan on a terminal. To"
                    + " lose the data, run %s.",
                accept)));
  }

  /** The options that accept the losses with these names, each after a space. */
  public static String options(Collection<String> names) {
    return names.stream()
        .distinct()
        .sorted()
        .map(name -> " --accept-loss " + name)
        .collect(Collectors.joining());
  }
}
