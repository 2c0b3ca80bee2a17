package dev.mainstay.server.health;

import dev.mainstay.operations.json.EtcdJson;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.StatusJson;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of the last status check. It is a stored format.
 *
 * @param error why there is no status
 * @param volumes present if the cluster has the add-on local-storage
 */
public record Check(
    Instant at,
    Health health,
    Optional<StatusJson> status,
    Optional<EtcdJson.Members> etcd,
    List<Addon> addons,
    Optional<String> error,
    Optional<VolumeCheck> volumes) {
  private static final int MAX_CAUSES = 50;

  /**
   * An add-on in the cluster file. {@code problems} counts those that the status reports for it.
   */
  public record Addon(String name, String namespace, String source, long problems) {}

  List<ProblemJson> problems() {
    return status.map(StatusJson::problems).orElse(List.of());
  }

  /** Why the cluster is not healthy, in one line that anyone may read. */
  Optional<String> reason() {
    if (!health.isProblem()) {
      return Optional.empty();
    }
    List<RootCause> causes = RootCause.of(problems());
    long others = causes.stream().skip(1).filter(RootCause::isError).count();
    return error
        .flatMap(text -> text.lines().findFirst())
        .or(() ->
            causes.stream()
                .findFirst()
                .map(
                    cause -> cause.headline() + (others == 0 ? "" : " (and " + others + " more)")));
  }

  /**
   * Whether the health and its causes are the same. The wording of a cause may vary between checks.
   */
  boolean isLike(Check other) {
    return health == other.health && faults().equals(other.faults());
  }

  /** The main root causes, each in one line that anyone may read. */
  List<String> causes() {
    return RootCause.of(problems()).stream()
        .filter(RootCause::isError)
        .limit(MAX_CAUSES)
        .map(RootCause::headline)
        .toList();
  }

  private Set<String> faults() {
    return RootCause.of(problems()).stream()
        .filter(RootCause::isError)
        .map(cause -> cause.problem().where() + " " + cause.problem().code())
        .collect(Collectors.toSet());
  }

  /** This check for someone who may not read logs. */
  Check withoutLogs() {
    return new Check(
        at,
        health,
        status.map(its ->
            new StatusJson(
                its.at(),
                its.endpointMs(),
                its.cluster(),
                its.kubernetes(),
                its.upgrades(),
                its.endpoint(),
                its.addresses(),
                its.state(),
                its.etcd(),
                its.nodes(),
                its.spares(),
                its.problems().stream().map(RootCause::withoutLog).toList())),
        etcd,
        addons,
        error,
        volumes);
  }
}
