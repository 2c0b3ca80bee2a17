package dev.mainstay.features.autopilot.alerts;

import java.util.List;
import java.util.Optional;

/** Calls the targets. A request returns why it has failed, or empty after a success. */
public interface Channel {
  List<Target> targets();

  Optional<String> post(String event, String text) throws InterruptedException;

  Optional<String> requestHeartbeat() throws InterruptedException;
}
