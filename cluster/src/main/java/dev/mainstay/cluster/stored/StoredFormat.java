package dev.mainstay.cluster.stored;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.util.Optional;

/**
 * The format version of the stored configuration. It keeps an older Mainstay from planning against
 * a configuration that it understands only in part, and from overwriting that configuration.
 */
public final class StoredFormat {
  static final String KEY = "format";

  /** Increase it when an earlier release would misread what is stored, for example a new key. */
  static final int CURRENT = 6;

  /** Releases that wrote no version used this one. */
  private static final int UNVERSIONED = 1;

  private StoredFormat() {}

  /** An error if the cluster's configuration has a newer format, and a warning if it is damaged. */
  public static Optional<Problem> problem(ClusterFacts facts) {
    return facts.api().flatMap(api -> problem(api.description(), api.recorded().isPresent()));
  }

  static Optional<Problem> problem(String stored, boolean isReadable) {
    if (stored.isBlank() || isReadable) {
      return tooNew(stored);
    }
    return tooNew(stored)
        .or(() ->
            Optional.of(
                Problem.warning(
                    StoredError.STORED_CONFIGURATION_DAMAGED,
                    "kube-system/mainstay",
                    "the stored configuration cannot be read, so some changes to settings may not"
                        + " be detected",
                    Message.of(
                        "Run %s, which stores the configuration again.", mainstay("apply")))));
  }

  private static Optional<Problem> tooNew(String stored) {
    int format = ClusterDescription.tree(stored).path(KEY).asInt(UNVERSIONED);
    if (format <= CURRENT) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.error(
            StoredError.STORED_CONFIGURATION_TOO_NEW,
            "kube-system/mainstay",
            "a newer version of Mainstay manages this cluster: the stored configuration has format %d, but this version reads only format %d"
                .formatted(format, CURRENT),
            "Upgrade Mainstay on the control machine. This version cannot change the cluster."));
  }

  /** Throws {@link Failure.Refused} if the cluster's configuration has a newer format. */
  public static void refuseNewer(ClusterFacts facts) {
    facts.api().ifPresent(api -> refuseNewer(api.description()));
  }

  public static void refuseNewer(String stored) {
    tooNew(stored)
        .ifPresent(newer -> {
          throw new Failure.Refused(newer.code(), newer.what(), newer.remedy());
        });
  }
}
