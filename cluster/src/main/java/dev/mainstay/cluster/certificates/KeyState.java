package dev.mainstay.cluster.certificates;

import java.util.Map;
import java.util.Set;

/**
 * The keys that a master shares with the others.
 *
 * @param digests identifies each key and each CA by its path; {@link #EXEMPT} if the masters may
 *     differ
 * @param staleComponents those that see the current keys only after a restart
 */
public record KeyState(Map<String, String> digests, Set<String> staleComponents) {
  public static final KeyState NONE = new KeyState(Map.of(), Set.of());
  static final String EXEMPT = "-";

  public KeyState {
    digests = Map.copyOf(digests);
    staleComponents = Set.copyOf(staleComponents);
  }
}
