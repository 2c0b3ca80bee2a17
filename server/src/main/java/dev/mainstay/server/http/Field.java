package dev.mainstay.server.http;

/** A field of a request: a member of its JSON object, a form field or a query parameter. */
public record Field(String name, Type type, boolean isRequired, String description) {
  /** The JSON type. In a form, a list is a repeated field, and a map has fields NAME.KEY. */
  public enum Type {
    TEXT,
    NUMBER,
    FLAG,
    LIST,
    MAP
  }

  public static Field required(String name, Type type, String description) {
    return new Field(name, type, true, description);
  }

  public static Field optional(String name, Type type, String description) {
    return new Field(name, type, false, description);
  }
}
