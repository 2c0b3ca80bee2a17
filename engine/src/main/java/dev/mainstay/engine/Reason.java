package dev.mainstay.engine;

/**
 * Why a step is in a plan. An enum implements it, and the names of its constants appear in the JSON
 * output.
 */
public interface Reason {
  /** The constant's name: {@code NODE_MISSING}. */
  String name();
}
