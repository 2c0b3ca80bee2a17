package dev.mainstay.model;

import java.util.Locale;

/**
 * The stable name of one kind of problem or failure. Users search for it and scripts match it, so a
 * code is never renamed or reused, even when its message changes.
 *
 * <p>Each feature declares its codes in an enum that implements this interface. Each code has a
 * heading in {@code docs/troubleshooting}.
 */
public interface ErrorCode {
  /** The name of the enum constant, such as {@code UNKNOWN_KEY}. */
  String name();

  /**
   * Whether it is about volumes, their backups or NetworkPolicies. Such an error degrades the
   * status, but it does not affect the nodes, so it stops neither an apply nor autopilot.
   */
  default boolean concernsOnlyWorkloads() {
    return name().startsWith("VOLUME_");
  }

  /** Whether it only explains the normal work of a cluster, so that it causes no alert. */
  default boolean isRoutine() {
    return false;
  }

  /** The code as messages and JSON show it, such as {@code unknown-key}. */
  default String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
