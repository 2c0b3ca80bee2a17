package dev.mainstay.features.volumes;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The plan of one command of {@code mainstay volumes}. Its steps run one at a time.
 *
 * @param notes have the sizes, which change too often to be part of what a person approves
 * @param losses the data that the plan replaces, although the command does not say so
 */
public record VolumePlan(Plan<Action> plan, List<Message> notes, List<Loss> losses) {
  public VolumePlan with(List<Message> moreNotes, List<Loss> lost) {
    return new VolumePlan(plan, Stream.concat(notes.stream(), moreNotes.stream()).toList(), lost);
  }

  /** One step. {@code note} may be empty. */
  public record Part(
      String node, String what, String note, Disruption disrupts, VolumeAction action) {
    /** A step without a note. */
    public Part(String node, String what, Disruption disrupts, VolumeAction action) {
      this(node, what, "", disrupts, action);
    }
  }

  /** Steps that each wait for the previous one. */
  public static List<Step<Action>> inTurn(String phase, List<Part> parts, VolumeReason reason) {
    List<Step<Action>> steps = new ArrayList<>();
    Map<String, Integer> counts = new HashMap<>();
    for (Part part : parts) {
      String id =
          phase
              + "/"
              + part.action().claims().stream()
                  .findFirst()
                  .map(ClaimName::toString)
                  .orElse("provisioner");
      int number = counts.merge(id, 1, Integer::sum);
      steps.add(
          new Step<>(
              number == 1 ? id : id + "/" + number,
              part.node(),
              reason,
              part.what(),
              part.disrupts(),
              steps.isEmpty() ? Set.of() : Set.of(steps.getLast().id()),
              part.action()));
    }
    return steps;
  }

  public static VolumePlan of(String phase, String title, List<Part> parts) {
    return new VolumePlan(
        new Plan<>(
            List.of(
                new Phase<>(phase, title, inTurn(phase, parts, VolumeReason.VOLUME_CHANGE_ASKED)))),
        parts.stream().map(Part::note).filter(note -> !note.isEmpty()).map(Message::from).toList(),
        List.of());
  }

  /** Runs the steps of such a plan. */
  public static StepRunner<Action> runner(VolumeContext context) {
    return (step, progress) -> {
      ((VolumeAction) step.action()).run(context, progress);
      return true;
    };
  }
}
