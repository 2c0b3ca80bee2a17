package dev.mainstay.playground;

import dev.mainstay.model.ResourceText;

/** Loads the shell scripts and systemd units of this package. */
final class Resources {
  private Resources() {}

  static String text(String name) {
    return ResourceText.of(Resources.class, name);
  }
}
