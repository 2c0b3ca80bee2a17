package dev.mainstay.operations.json;

import dev.mainstay.features.autopilot.alerts.Target;
import dev.mainstay.features.autopilot.run.Heartbeat;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.ClusterFileEdits;
import dev.mainstay.operations.autopilot.Inspection;
import dev.mainstay.operations.autopilot.Task;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of autopilot.
 *
 * @param due the next action; empty if there is none
 * @param plans those that ran, or that would run
 */
public record AutopilotJson(
    String state,
    List<ChangeJson> due,
    List<PlanJson> plans,
    List<ProblemJson> problems,
    List<ChangeJson> missingFromFile,
    List<EntryJson> history,
    @Nullable InstanceJson instance) {
  /** {@code state} is {@code running}, {@code none} or {@code unknown}. */
  public record InstanceJson(
      String state, @Nullable String name, @Nullable Long heartbeatAgeSeconds) {
    static InstanceJson of(Heartbeat.Instance instance) {
      return switch (instance) {
        case Heartbeat.Running running ->
            new InstanceJson("running", running.name(), running.age().toSeconds());
        case Heartbeat.None _ -> new InstanceJson("none", null, null);
        case Heartbeat.Unknown _ -> new InstanceJson("unknown", null, null);
      };
    }
  }

  /** {@code from} and {@code to} depend on the kind. */
  public record ChangeJson(String kind, String node, String from, String to, String what) {
    static List<ChangeJson> of(Collection<Change> changes) {
      return changes.stream()
          .map(change ->
              new ChangeJson(
                  change.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                  change.node(),
                  change.from(),
                  change.to(),
                  change.describe()))
          .toList();
    }
  }

  /** One action. */
  public record EntryJson(String at, String outcome, List<ChangeJson> changes, String detail) {}

  /** The changes that were written to the cluster file, and those that are left for a person. */
  public record FileJson(List<ChangeJson> written, List<ChangeJson> manual) {
    public static FileJson of(ClusterFileEdits.Result result) {
      return new FileJson(ChangeJson.of(result.done()), ChangeJson.of(result.manual().keySet()));
    }
  }

  /** The targets that have accepted a test alert, and a problem for each of the others. */
  public record TestJson(List<String> delivered, List<ProblemJson> problems) {
    public static TestJson of(Map<Target, Optional<String>> failures) {
      List<String> delivered = new ArrayList<>();
      List<Problem> problems = new ArrayList<>();
      failures.forEach((target, failure) ->
          failure.ifPresentOrElse(
              why -> problems.add(target.failure(why)), () -> delivered.add(target.word())));
      return new TestJson(delivered, ProblemJson.of(problems));
    }
  }

  public static AutopilotJson of(Inspection inspection, List<PlanJson> plans) {
    return new AutopilotJson(
        inspection.state(),
        ChangeJson.of(inspection.task().map(Task::current).orElse(List.of())),
        plans,
        ProblemJson.of(inspection.alerts()),
        ChangeJson.of(inspection.missingFromFile()),
        inspection.history().stream()
            .map(entry ->
                new EntryJson(
                    entry.at().truncatedTo(ChronoUnit.SECONDS).toString(),
                    entry.outcome().word(),
                    ChangeJson.of(entry.changes()),
                    entry.detail()))
            .toList(),
        inspection.instance().map(InstanceJson::of).orElse(null));
  }
}
