package dev.mainstay.server.http;

/** What a user may do in a cluster. Each role includes the ones before it. */
public enum Role {
  VIEWER,
  /** Proposes changes, but can neither approve them nor start a run that needs no approval. */
  PLANNER,
  OPERATOR,
  ADMIN;

  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }

  public static Role higher(Role a, Role b) {
    return a.includes(b) ? a : b;
  }

  public static Role lower(Role a, Role b) {
    return a.includes(b) ? b : a;
  }
}
