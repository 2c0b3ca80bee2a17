package dev.mainstay.controller;

/** Starts the node controller. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    System.out.println(tools.jackson.databind.json.JsonMapper.shared().writeValueAsString(arguments));
  }
}
