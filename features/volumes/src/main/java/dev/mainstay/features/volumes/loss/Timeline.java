package dev.mainstay.features.volumes.loss;

import dev.mainstay.cluster.history.RecordRun;
import dev.mainstay.cluster.history.RunRecord;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.features.volumes.VolumeContext;
import java.util.List;
import java.util.UUID;

/** Records on the masters what happened to data, so that every server's timeline shows it. */
final class Timeline {
  private Timeline() {}

  static void add(VolumeContext context, String command, String detail) {
    new RecordRun(context.remote(), context.spec(), List.of())
        .end(
            new RunRecord(
                UUID.randomUUID().toString(),
                context.now().toEpochMilli(),
                LossPolicy.ANNOTATION,
                command,
                detail,
                "done"));
  }
}
