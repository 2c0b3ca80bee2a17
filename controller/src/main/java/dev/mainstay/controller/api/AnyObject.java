package dev.mainstay.controller.api;

import tools.jackson.databind.JsonNode;

/** An object of any kind, of which only the metadata is read. */
public record AnyObject(Metadata metadata) {
  public static Metadata metadata(JsonNode object) {
    return GoJson.read(object, AnyObject.class).metadata();
  }
}
