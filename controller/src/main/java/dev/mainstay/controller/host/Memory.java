package dev.mainstay.controller.host;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.Set;

/**
 * What the controller stores on its master's disk.
 *
 * @param absences by the short name of the node
 * @param massFailure the nodes that have failed together, and have not been heard since
 * @param translatedAddress this master's address if it is behind NAT; otherwise empty
 */
public record Memory(
    Map<String, Absence> absences, Set<String> massFailure, String translatedAddress) {
  public static final Memory EMPTY = new Memory(Map.of(), Set.of(), "");

  /** For how long this master has seen a working API since a node's last sign of life. */
  public record Absence(String signOfLife, long millis) {}

  public Memory {
    absences = Map.copyOf(absences);
    massFailure = Set.copyOf(massFailure);
    requireNonNull(translatedAddress);
  }
}
