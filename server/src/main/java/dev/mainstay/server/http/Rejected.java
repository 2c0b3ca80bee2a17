package dev.mainstay.server.http;

/** A request that the server does not carry out. It has changed nothing. */
public final class Rejected extends RuntimeException {
  private final RequestError code;
  private final String advice;

  public Rejected(RequestError code, String what, String advice) {
    super(what);
    this.code = code;
    this.advice = advice;
  }

  public static Rejected invalid(String what, String advice) {
    return new Rejected(RequestError.INVALID_REQUEST, what, advice);
  }

  public static Rejected conflict(String what, String advice) {
    return new Rejected(RequestError.REQUEST_CONFLICT, what, advice);
  }

  /** {@code thing} is a phrase such as "cluster demo". */
  public static Rejected notFound(String thing) {
    return new Rejected(
        RequestError.RESOURCE_NOT_FOUND,
        thing + " does not exist, or you have no access to it",
        "Check the name, or ask an administrator for access.");
  }

  RequestError code() {
    return code;
  }

  String advice() {
    return advice;
  }
}
