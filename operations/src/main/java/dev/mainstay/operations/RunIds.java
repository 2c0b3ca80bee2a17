package dev.mainstay.operations;

import dev.mainstay.cluster.steps.CommonSteps;
import java.time.Clock;
import java.util.UUID;

/** Ids of restores and recoveries, which name the directories that they create on masters. */
final class RunIds {
  private RunIds() {}

  /** A unique id that sorts by time, such as {@code restore-20261125T050000Z-1a2b3c}. */
  static String create(String kind, Clock clock) {
    return "%s-%s-%s"
        .formatted(
            kind,
            CommonSteps.TIME.format(clock.instant()),
            UUID.randomUUID().toString().substring(0, 6));
  }
}
