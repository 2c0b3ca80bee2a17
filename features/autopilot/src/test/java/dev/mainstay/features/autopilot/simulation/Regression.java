package dev.mainstay.features.autopilot.simulation;

/** A fault of an earlier release that the simulation can put back, to show that it finds it. */
enum Regression {
  NONE,
  /** Every node seems to have a stateful pod. */
  FENCES_WITHOUT_NEED,
  /** The budget always seems to be empty. */
  FENCES_WITHOUT_BUDGET,
  /** A master gives no evidence about a node that it has seen in a mass failure. */
  IGNORES_MASS_FAILURE_FOREVER,
  /** A master gives no evidence about a node that it has not heard since its own boot. */
  IGNORES_UNHEARD_NODES
}
