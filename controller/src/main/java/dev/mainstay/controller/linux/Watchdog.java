package dev.mainstay.controller.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Optional;

/** Mutable: tells systemd that the controller works. Without that, systemd restarts it. */
public final class Watchdog {
  private final Optional<Process> socat;

  /** {@code socket} is the value of NOTIFY_SOCKET, or empty outside of systemd. */
  public Watchdog(String socket) {
    String address =
        socket.startsWith("@") ? "ABSTRACT-SENDTO:" + socket.substring(1) : "UNIX-SENDTO:" + socket;
    this.socat =
        socket.isEmpty()
            ? Optional.empty()
            : Optional.of(
                Programs.start(
                    new ProcessBuilder("socat", "-u", "-", address)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)));
  }

  public void feed() throws IOException {
    if (socat.isPresent()) {
      socat.get().getOutputStream().write("WATCHDOG=1\n".getBytes(UTF_8));
      socat.get().getOutputStream().flush();
    }
  }
}
