package dev.mainstay.engine;

import java.util.List;

/**
 * A group of steps that are shown together. Only {@link Step#after} determines the order in which
 * they run.
 *
 * @param path {@code masters/join}
 * @param title what the phase is about, in a few words
 */
public record Phase<A>(String path, String title, List<Step<A>> steps) {
  public Phase {
    steps = List.copyOf(steps);
  }

  /** Whether {@code part} is its path, or the first part of it: {@code masters}. */
  public boolean isIn(String part) {
    return isIn(path, part);
  }

  /** The same of a phase that is known by its path alone. */
  public static boolean isIn(String path, String part) {
    return path.equals(part) || path.startsWith(part + "/");
  }
}
