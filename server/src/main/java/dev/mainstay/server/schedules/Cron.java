package dev.mainstay.server.schedules;

import com.github.kagkarlsson.scheduler.task.ExecutionComplete;
import com.github.kagkarlsson.scheduler.task.schedule.CronSchedule;
import com.github.kagkarlsson.scheduler.task.schedule.CronStyle;
import dev.mainstay.server.http.Rejected;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/** A cron expression with five fields, in a time zone such as {@code Europe/Berlin}. */
record Cron(String expression, String timeZone) {
  /** The library returns a distant time for a date that does not exist. */
  private static final Duration HORIZON = Duration.ofDays(10 * 365);

  /** The first matching time after {@code time}. Throws {@link Rejected} if there is none. */
  Instant after(Instant time) {
    ZoneId zone;
    try {
      zone = ZoneId.of(timeZone);
    } catch (DateTimeException unknown) {
      throw Rejected.invalid(
          "\"" + timeZone + "\" is not a time zone", "Use a name such as Europe/Berlin or UTC.");
    }
    Instant next = next(time, zone);
    // When clocks go back, an hour repeats. A schedule for a fixed hour fires only the first time.
    while (!expression.matches("\\S+\\s+\\*.*")
        && !next.atZone(zone).equals(next.atZone(zone).withEarlierOffsetAtOverlap())) {
      next = next(next, zone);
    }
    return next;
  }

  private Instant next(Instant time, ZoneId zone) {
    try {
      Instant next =
          new CronSchedule(expression, zone, CronStyle.UNIX)
              .getNextExecutionTime(ExecutionComplete.simulatedSuccess(time));
      if (next.isAfter(time) && next.isBefore(time.plus(HORIZON))) {
        return next;
      }
    } catch (RuntimeException invalid) {
      // reported below
    }
    throw Rejected.invalid(
        "\""
            + expression
            + (expression.strip().split("\\s+", -1).length == 5
                ? "\" has an invalid field, or a date that does not exist"
                : "\" does not have five fields"),
        "Use five fields: minute, hour, day, month and weekday. For example, 30 2 * * * is every"
            + " day at 02:30.");
  }
}
