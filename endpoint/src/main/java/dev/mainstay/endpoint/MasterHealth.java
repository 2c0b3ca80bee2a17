package dev.mainstay.endpoint;

/**
 * The health of a master, based on all checks so far. Liveness (it completes a TLS handshake) and
 * readiness ({@code /readyz}) are tracked separately. A handshake takes milliseconds under any
 * load, which distinguishes a frozen master from a slow one. Either value changes after two
 * consecutive checks with the opposite result. The very first check takes effect immediately.
 *
 * @param asked whether readiness was checked since the master became live; until then it is treated
 *     as not ready
 */
record MasterHealth(Level alive, Level ready, boolean asked) {
  private static final int FALL = 2;
  private static final int RISE = 2;

  /** Before the first check. */
  private static final Level UNSEEN = new Level(false, RISE - 1);

  static final MasterHealth NONE = new MasterHealth(UNSEEN, UNSEEN, false);

  /**
   * The current value, and how many consecutive checks have contradicted it.
   *
   * @param otherwise at least 0, and below the threshold that changes the value
   */
  record Level(boolean holds, int otherwise) {
    Level after(boolean seen) {
      if (seen == holds) {
        return new Level(holds, 0);
      }
      return otherwise + 1 < (holds ? FALL : RISE)
          ? new Level(holds, otherwise + 1)
          : new Level(seen, 0);
    }
  }

  MasterHealth afterAlive(boolean seen) {
    Level next = alive.after(seen);
    boolean isBack = next.holds() && !alive.holds();
    return new MasterHealth(next, isBack ? UNSEEN : ready, asked && !isBack);
  }

  MasterHealth afterReady(boolean seen) {
    return new MasterHealth(alive, ready.after(seen), true);
  }

  /** Whether it answered the last check. */
  boolean isAnswering() {
    return alive.holds() == (alive.otherwise() == 0);
  }

  MasterState state() {
    return !alive.holds()
        ? MasterState.DOWN
        : ready.holds() ? MasterState.READY : MasterState.DRAINING;
  }

  /** Whether it is ready, and the last check confirmed it. */
  boolean isSteady() {
    return state() == MasterState.READY && alive.otherwise() == 0 && ready.otherwise() == 0;
  }

  /** Whether the state is more than a first guess. */
  boolean isCertain() {
    return !alive.holds() || asked;
  }
}
