package dev.mainstay.cluster.changes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.LossGate;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Refuses a plan that removes or loses something that nobody has confirmed. Pure. */
public record RequireConsent(Changes changes, ApplyContext context) {
  /** Throws {@link Failure.Refused} for the first kind of change that is not confirmed. */
  public void forAll() {
    forRemovals();
    forRoleChanges();
    forLosses();
  }

  public void forLosses() {
    Failure.throwIfPresent(
        new LossGate(context.consent()).refusal(changes.losses(), context.command()));
  }

  /** Nobody loses a node or an add-on because a line was lost from a file. */
  private void forRemovals() {
    List<NodeName> nodes =
        changes.removed().stream().filter(name -> !context.hasAllowed(name)).toList();
    List<String> removed =
        Stream.concat(nodes.stream().map(NodeName::value), changes.removedAddons().stream())
            .distinct()
            .toList();
    List<String> unnamed =
        removed.stream().filter(name -> !isConfirmed(name, context.options().removable())).toList();
    if (!unnamed.isEmpty()) {
      String kinds =
          changes.removedAddons().isEmpty()
              ? "nodes"
              : nodes.isEmpty() ? "add-ons" : "nodes and add-ons";
      throw new Failure.Refused(
          ChangeError.REMOVAL_NOT_CONFIRMED,
          String.join(", ", unnamed) + ": in the cluster but not in the cluster file",
          Message.of(
              "Nothing was changed. With `--yes` or without a terminal, Mainstay removes only the"
                  + " %s that you name. To remove these %s, run %s. To keep them, add them back to"
                  + " the cluster file.",
              kinds, kinds, mainstay(naming("--remove", removed))));
    }
  }

  private void forRoleChanges() {
    List<String> names =
        changes.spec().nodes().stream()
            .filter(changes.facts()::changesRole)
            .map(node -> node.name().value())
            .toList();
    if (!names.stream().allMatch(name -> isConfirmed(name, context.options().replaced()))) {
      throw new Failure.Refused(
          ChangeError.REMOVAL_NOT_CONFIRMED,
          "a change of the role drains the node and resets its host: " + String.join(", ", names),
          Message.of(
              "Nothing was changed. With `--yes` or without a terminal, Mainstay changes only the"
                  + " roles of the nodes that you name. To confirm, run %s.",
              mainstay(naming("--replace", names))));
    }
  }

  private boolean isConfirmed(String name, Set<NodeName> named) {
    return context.level() == Consent.Level.REVIEWED
        || named.stream().map(NodeName::value).anyMatch(name::equals);
  }

  private String naming(String option, List<String> names) {
    RunOptions options = context.options();
    return names.stream()
        .map(name -> option + " " + name)
        .collect(
            Collectors.joining(
                " ",
                "apply ",
                options.volumes().option()
                    + LossGate.options(options.acceptedLosses())
                    + " --yes"));
  }
}
