package dev.mainstay.server.work;

import java.io.PrintWriter;
import java.io.StringWriter;

/** The server's own log. It is for the administrator of the server, not for its users. */
@FunctionalInterface
public interface Log {
  void line(String text);

  /** Logs a failure that Mainstay did not expect, with its stack trace. */
  default void unexpected(String during, Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    line(during + " failed: " + trace);
  }
}
