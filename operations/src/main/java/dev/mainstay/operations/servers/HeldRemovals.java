package dev.mainstay.operations.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ChangeError;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.LossGate;
import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.cluster.gate.RemovalGate;
import dev.mainstay.cluster.gate.RemovalGate.Verdict;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains why the removal gate has not allowed some of the {@code members} to leave.
 *
 * @param members also includes the stray servers that the command names
 * @param command the whole apply with its options
 */
record HeldRemovals(RemovalGate gate, List<Departure> members, ServerSteps steps, String command) {
  /**
   * The refusal of the whole apply. Its user has asked for fewer nodes without naming them, or has
   * named a node with data, or a node is partly removed and cannot stay.
   */
  Optional<Failure> immediate() {
    return refusal(
        members.stream()
            .filter(one ->
                gate.decide(one.removal()) == Verdict.NEEDS_NAME
                    || isNamed(one)
                    || one.removal().cause() == Removal.Cause.BEGUN)
            .toList());
  }

  /** The refusal that follows all other work. */
  Optional<Failure> last() {
    return refusal(members);
  }

  private Optional<Failure> refusal(List<Departure> departures) {
    return with(departures, Verdict.NEEDS_NAME)
        .map(this::needsName)
        .or(() ->
            new LossGate(gate.consent())
                .refusal(refusedData(departures.stream().filter(this::isNamed)), command))
        .or(() -> with(departures, Verdict.NEEDS_YES).map(this::needsYes))
        .or(() -> with(departures, Verdict.HAS_DATA).map(this::hasData));
  }

  private boolean isNamed(Departure departure) {
    return gate.consent().named().contains(departure.node());
  }

  private List<Loss> refusedData(Stream<Departure> departures) {
    return departures.flatMap(one -> gate.refusedData(one.removal()).stream()).toList();
  }

  /** The options that accept the loss of the data of {@code departures}, and the current ones. */
  private String accepting(Stream<Departure> departures) {
    return gate.consent().abandonsVolumes()
        ? VolumeHandling.ABANDON.option() + LossGate.options(gate.consent().accepted())
        : LossGate.options(
            Stream.concat(
                    gate.consent().accepted().stream(),
                    refusedData(departures).stream().map(Loss::name))
                .toList());
  }

  private Optional<List<Departure>> with(List<Departure> departures, Verdict verdict) {
    return Optional.of(
            departures.stream().filter(one -> gate.decide(one.removal()) == verdict).toList())
        .filter(held -> !held.isEmpty());
  }

  private Failure needsName(List<Departure> held) {
    boolean hasData = held.stream().anyMatch(one -> one.removal().hasData());
    Stream<NodeName> named =
        members.stream()
            .filter(one -> one.removal().cause() == Removal.Cause.SURPLUS)
            .map(Departure::node)
            .filter(gate.consent().named()::contains);
    return new Failure.Refused(
        ChangeError.REMOVAL_NOT_CONFIRMED,
        "the cluster file no longer needs these nodes, so an apply would delete:" + list(held),
        Message.of(
            "With `--yes` or without a terminal, Mainstay deletes only the servers that you name."
                + " To keep them, restore their group and its count. %s, run %s.",
            hasData ? "Move the data first. To lose it instead" : "To delete them",
            mainstay(
                "apply"
                    + RunOptions.options("--remove", Stream.concat(named, names(held)).toList())
                    + accepting(
                        Stream.concat(held.stream(), members.stream().filter(this::isNamed)))
                    + " --yes")));
  }

  private Failure needsYes(List<Departure> held) {
    return new Failure.Refused(
        ChangeError.REMOVAL_NOT_CONFIRMED,
        "the replacement of these nodes is not confirmed, and would delete:" + list(held),
        Message.of(
            "They were kept. To review the plan, run the same command on a terminal. To confirm it"
                + " in advance, run %s.",
            mainstay("apply --yes")));
  }

  private Failure hasData(List<Departure> held) {
    return new Failure.Refused(
        ServerError.SERVER_IN_USE,
        "these nodes are not replaced, because they have local data:" + list(held),
        Message.of(
            "Move the data first. To lose it instead, run %s.",
            mainstay(
                "apply"
                    + RunOptions.options("--replace", names(held).toList())
                    + accepting(held.stream()))));
  }

  private String list(List<Departure> held) {
    return held.stream()
        .map(one ->
            "\n  "
                + one.node()
                + ": "
                + steps.describe(one.server().orElseThrow(), one.removal().data()))
        .collect(Collectors.joining());
  }

  private static Stream<NodeName> names(List<Departure> held) {
    return held.stream().map(Departure::node);
  }
}
