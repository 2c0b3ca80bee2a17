package dev.mainstay.controller.host;

import java.util.Collection;
import java.util.function.Consumer;

/** Runs blocking work beside the controller's loop, so that a slow request delays nothing else. */
public interface Jobs {
  /** Starts {@code job}, unless one with the same {@code key} is running. */
  void start(Object key, Runnable job);

  boolean isRunning(Object key);

  /** Runs {@code action} for all items, several at a time. Then throws the first failure. */
  <T> void each(Collection<T> items, Consumer<T> action);
}
