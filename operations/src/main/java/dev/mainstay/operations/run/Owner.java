package dev.mainstay.operations.run;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies the process that holds a cluster lock or wrote a journal. */
public final class Owner {
  private static final Pattern TEXT =
      Pattern.compile(".*@(?<host>.+), process (?<id>\\d{1,9}), since (?<since>\\S+Z)");

  private Owner() {}

  /** For example {@code ann@desk, process 7, since 2026-11-23T07:00:00Z}. */
  public static String thisProcess(Clock clock) {
    return "%s, process %d, since %s"
        .formatted(
            user(), ProcessHandle.current().pid(), clock.instant().truncatedTo(ChronoUnit.SECONDS));
  }

  /** Whether {@code owner} is a process that is still running on this machine. */
  public static boolean isRunning(String owner) {
    Matcher parts = TEXT.matcher(owner);
    if (!parts.matches() || !parts.group("host").equals(hostName())) {
      return false;
    }
    // process ids are reused, so the start time must fit as well
    Instant latestStart = Instant.parse(parts.group("since")).plusSeconds(1);
    return ProcessHandle.of(Long.parseLong(parts.group("id")))
        .flatMap(process -> process.info().startInstant())
        .filter(start -> !start.isAfter(latestStart))
        .isPresent();
  }

  /** For example {@code ann@desk}. */
  static String user() {
    return System.getProperty("user.name") + "@" + hostName();
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException unresolvable) {
      return "unknown host";
    }
  }
}
