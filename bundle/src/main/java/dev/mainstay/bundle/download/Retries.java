package dev.mainstay.bundle.download;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.function.Consumer;

/**
 * Mutable: decides when to retry a failed download and when to give up. A delay that a busy server
 * requests with {@code Retry-After} is honored and does not count as an attempt. A rate limit
 * without that header is retried for almost ten minutes.
 */
public final class Retries {
  /** Tries in a row that bring nothing, before it is given up. */
  public static final int MOST = 5;

  /** The waits after HTTP 429 without {@code Retry-After}, in multiples of the network's pause. */
  private static final List<Integer> RATE_LIMIT_PAUSES = List.of(15, 30, 60, 120, 120, 120, 120);

  private final Network network;
  private final Consumer<String> notes;
  private int rateLimits;
  private int tries;
  private int failures;
  private Duration asked = Duration.ZERO;

  /**
   * Starts with no failures.
   *
   * @param notes is told of each wait that a server causes
   */
  Retries(Network network, Consumer<String> notes) {
    this.network = network;
    this.notes = notes;
  }

  /** HTTP 429 without {@code Retry-After}. */
  static final class RateLimited extends Passing {
    RateLimited(String message) {
      super(message);
    }
  }

  /** A transient failure, which a retry may resolve. */
  static sealed class Passing extends IOException {
    private final Duration wait;

    Passing(String message) {
      this(message, Duration.ZERO);
    }

    /** With the time that the server asks to wait before the next try; zero where it does not. */
    Passing(String message, Duration wait) {
      super(
          wait.isZero()
              ? message
              : message
                  + "; the server requests a delay of "
                  + wait.toSeconds()
                  + " s before the next attempt");
      this.wait = wait;
    }
  }

  /** Something came: what was before does not count any more. */
  void restart() {
    tries = 0;
    rateLimits = 0;
    failures = 0;
    asked = Duration.ZERO;
  }

  /** Waits until the next try; returns false, at once, where there is to be none. */
  boolean waitAfter(IOException failure) throws InterruptedException {
    failures++;
    if (failure instanceof RateLimited) {
      if (rateLimits == RATE_LIMIT_PAUSES.size()) {
        return false;
      }
      Duration wait = network.pause().multipliedBy(RATE_LIMIT_PAUSES.get(rateLimits++));
      notes.accept(
          "rate limited (%s); retry %d of %d in %d s"
              .formatted(
                  failure.getMessage(), rateLimits, RATE_LIMIT_PAUSES.size(), wait.toSeconds()));
      Thread.sleep(wait);
      return true;
    }
    if (failure instanceof Passing passing && !passing.wait.isZero()) {
      asked = asked.plus(passing.wait);
      if (asked.compareTo(network.patience()) > 0) {
        return false;
      }
      notes.accept(String.valueOf(passing.getMessage()));
      Thread.sleep(passing.wait);
      return true;
    }
    tries++;
    if (tries == MOST) {
      return false;
    }
    Thread.sleep(network.pause().multipliedBy(1L << (tries - 1)));
    return true;
  }

  /** {@code failed 5 times in a row; the last time}. */
  String summary() {
    return failures == 1 ? "failed" : "failed " + failures + " times in a row; the last error was";
  }

  /**
   * What {@code Retry-After} says, in seconds or as a date (RFC 9110, 10.2.3), which counts from
   * the server's own; zero where it says nothing or a time that has passed.
   */
  static Duration after(HttpHeaders headers) {
    String value = headers.firstValue("Retry-After").orElse("").strip();
    if (value.matches("\\d{1,9}")) {
      return Duration.ofSeconds(Long.parseLong(value));
    }
    try {
      Duration wait =
          Duration.between(
              headers.firstValue("Date").map(Retries::date).orElseGet(Instant::now), date(value));
      return wait.isNegative() ? Duration.ZERO : wait;
    } catch (DateTimeException none) {
      return Duration.ZERO;
    }
  }

  private static Instant date(String text) {
    return ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
  }
}
