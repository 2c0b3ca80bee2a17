package dev.mainstay.cluster.gate;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Worded;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Data that a plan destroys or leaves behind, or a protection that it ends.
 *
 * @param name what {@code --accept-loss} takes. It is {@code NAMESPACE/CLAIM} for any data of a
 *     claim
 * @param what a noun phrase that includes the claim's name. It is part of a plan's digest, so it
 *     must not contain a size or an age
 * @param node the node with which the data is lost
 * @param needsConsent false if a plan only names the data
 */
public record Loss(
    String name, String what, Optional<NodeName> node, boolean needsConsent, Kind kind) {
  /** What is lost. */
  public enum Kind implements Worded {
    DATA,
    PROTECTION
  }

  /** Starts the phrase for data whose existence is uncertain. */
  public static final String POSSIBLY = "possibly ";

  /** The name must be one word in a shell and in the journal. */
  public Loss {
    name = name.replaceAll("[^\\w./:@-]", "_");
  }

  public static boolean isName(String text) {
    return !text.isEmpty() && of(text, "").name().equals(text);
  }

  /** A loss that does not depend on a node. */
  public static Loss of(String name, String what) {
    return new Loss(name, what, Optional.empty(), true, Kind.DATA);
  }

  /** A protection of the cluster, such as its firewall. */
  public static Loss ofProtection(String name, String what) {
    return new Loss(name, what, Optional.empty(), true, Kind.PROTECTION);
  }

  /** Data of {@code claim} on {@code node}. */
  public static Loss ofClaim(NodeName node, String claim, String what) {
    return new Loss(claim, what, Optional.of(node), true, Kind.DATA);
  }

  /** Data on {@code node} that has no claim. Its name is {@code NODE:ID}. */
  public static Loss ofNode(NodeName node, String id, String what) {
    return new Loss(node + ":" + id, what, Optional.of(node), true, Kind.DATA);
  }

  /** The same data, which a plan names, but which blocks nothing. */
  public Loss onlyNamed() {
    return new Loss(name, what, node, false, kind);
  }

  /** The phrase with its node. */
  public String text() {
    return what + node.map(one -> " on " + one).orElse("");
  }

  /** The phrases of the losses of one node. */
  public static String join(List<Loss> losses) {
    return losses.stream().map(Loss::what).distinct().collect(Collectors.joining(", "));
  }

  /** The sentence that a person confirms; empty if no loss needs consent. */
  public static Optional<String> danger(List<Loss> losses) {
    return Stream.of(Kind.values())
        .flatMap(kind -> danger(losses, kind).stream())
        .reduce((first, second) -> first + " " + second);
  }

  private static Optional<String> danger(List<Loss> losses, Kind kind) {
    return losses.stream()
        .filter(loss -> loss.needsConsent && loss.kind == kind)
        .map(Loss::text)
        .distinct()
        .sorted()
        .reduce((first, second) -> first + "; " + second)
        .map(all -> "This " + kind.word() + " is lost: " + all + ".");
  }

  /**
   * The sorted names of the losses in the {@link #danger} of a plan that has these {@code
   * warnings}.
   */
  public static List<String> names(String danger, List<Problem> warnings) {
    return warnings.stream()
        .filter(warning ->
            (warning.code() == LossError.DATA_WILL_BE_LOST
                    || warning.code() == LossError.PROTECTION_WILL_BE_LOST)
                && danger.contains(warning.what().replaceFirst("^this \\w+ is lost: ", "")))
        .map(Problem::where)
        .distinct()
        .sorted()
        .toList();
  }

  /** The warning in a plan. */
  public Problem warning() {
    if (kind == Kind.PROTECTION) {
      return Problem.warning(
          LossError.PROTECTION_WILL_BE_LOST,
          name,
          "this protection is lost: " + text(),
          "Check that the cluster file is current, and that you want this change. A run that nobody"
              + " reviews must accept the loss with `--accept-loss "
              + name
              + "`.");
    }
    return Problem.warning(
        LossError.DATA_WILL_BE_LOST,
        name,
        "this data is lost: " + text(),
        needsConsent
            ? "Save the data first if you need it. A run that nobody reviews must accept the loss"
                + " with `--accept-loss "
                + name
                + "`."
            : "Save the data first if you need it.");
  }
}
