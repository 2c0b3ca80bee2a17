package dev.mainstay.server.http;

/** Who may use a route. The three roles apply to the cluster in its path. */
public enum Access {
  PUBLIC,
  SIGNED_IN,
  VIEWER,
  OPERATOR,
  ADMIN,
  SERVER_ADMIN
}
