package dev.mainstay.controller.api;

import java.time.Duration;
import java.util.function.Supplier;

/** A request that has failed. If it was a change, the change may still have been made. */
public final class ApiException extends RuntimeException {
  public static final int NO_RESPONSE = 0;
  public static final int NOT_FOUND = 404;
  public static final int CONFLICT = 409;
  public static final int TOO_MANY_REQUESTS = 429;
  private static final int ATTEMPTS = 5;

  private final int status;
  private final Duration retryAfter;

  /** {@code status} is the HTTP status, or {@link #NO_RESPONSE}. */
  public ApiException(int status, String message) {
    this(status, message, Duration.ZERO);
  }

  public ApiException(int status, String message, Duration retryAfter) {
    super(message, null, false, false);
    this.retryAfter = retryAfter;
    this.status = status;
  }

  public int status() {
    return status;
  }

  /** The wait that the response asks for; zero if it names none. */
  public Duration retryAfter() {
    return retryAfter;
  }

  /** Runs {@code change}, which reads and changes an object, and repeats it after a conflict. */
  public static <T> T retryConflicts(Supplier<T> change) {
    for (int attempt = 1; ; attempt++) {
      try {
        return change.get();
      } catch (ApiException failed) {
        if (failed.status != CONFLICT || attempt == ATTEMPTS) {
          throw failed;
        }
      }
    }
  }
}
