package dev.mainstay.server.runs;

import dev.mainstay.operations.json.PlanJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a person sees before approving a run. It is a stored format.
 *
 * @param digest identifies the plan; empty if none could be made
 * @param danger present if the approver must enter the name of the cluster
 * @param removes the nodes and add-ons that the plan removes
 * @param kubernetes the version that the cluster runs after the plan
 * @param isPartial whether the plan only prepares the cluster for another plan
 * @param unknownHostKeys the fingerprints that must be trusted first, by node
 * @param losses the names of the data that the plan loses, which the approver must accept; empty if
 *     there are none
 */
public record Review(
    String digest,
    PlanJson plan,
    List<String> notes,
    Optional<String> danger,
    List<String> removes,
    String kubernetes,
    boolean isPartial,
    Map<String, String> unknownHostKeys,
    Optional<List<String>> losses) {

  static final PlanJson NO_STEPS = new PlanJson(0, List.of(), List.of(), null, null, null);

  /** A review without a plan. */
  static Review ofUnknown(Map<String, String> hostKeys) {
    return new Review(
        "",
        NO_STEPS,
        List.of(),
        Optional.empty(),
        List.of(),
        "",
        false,
        new TreeMap<>(hostKeys),
        Optional.empty());
  }
}
