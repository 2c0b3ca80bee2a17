package dev.mainstay.controller.verdict;

import java.util.stream.Stream;

/** The label on a node's Lease. */
public enum State {
  NONE(""),
  DEAD("dead"),
  /** Dead after a graceful shutdown. */
  SHUTDOWN("shutdown"),
  FENCED("fenced"),
  FENCE_FAILED("fence-failed"),
  /** The verdict was reverted in the last ten minutes. */
  RETURNED("returned");

  private final String word;

  State(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  /** An unknown word is no state. */
  public static State of(String word) {
    return Stream.of(values()).filter(state -> state.word.equals(word)).findFirst().orElse(NONE);
  }

  public boolean isVerdict() {
    return this != NONE && this != RETURNED;
  }
}
