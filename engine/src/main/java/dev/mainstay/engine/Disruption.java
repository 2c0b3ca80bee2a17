package dev.mainstay.engine;

import dev.mainstay.model.Worded;

/** What a step may make unavailable while it runs. */
public enum Disruption implements Worded {
  NONE,
  NODE,
  CONTROL_PLANE
}
