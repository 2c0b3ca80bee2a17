package dev.mainstay.playground;

import java.nio.file.Files;
import java.nio.file.Path;

/** This machine's end of a host's network link: one end of a veth pair, attached to the bridge. */
final class Cable {
  private Cable() {}

  static boolean exists(String name) {
    return Files.exists(Path.of("/sys/class/net", name));
  }

  static void up(String name) {
    Command.must("ip", "link", "set", name, "up");
  }

  static void down(String name) {
    Command.must("ip", "link", "set", name, "down");
  }

  static void delete(String name) {
    if (exists(name)) {
      Command.must("ip", "link", "delete", name);
    }
  }
}
