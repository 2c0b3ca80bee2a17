package dev.mainstay.server.http;

/** Who may use a route. The roles apply to the cluster in its path. */
public enum Access {
  PUBLIC,
  SIGNED_IN,
  VIEWER,
  PLANNER,
  OPERATOR,
  ADMIN,
  SERVER_ADMIN
}
