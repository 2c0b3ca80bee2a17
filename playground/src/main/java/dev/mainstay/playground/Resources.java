package dev.mainstay.playground;

import dev.mainstay.model.ResourceText;
import java.util.ArrayList;
import java.util.List;

/** Loads the shell scripts and systemd units of this package. */
final class Resources {
  private Resources() {}

  static String text(String name) {
    return ResourceText.of(Resources.class, name);
  }

  /** The command that runs the script {@code name}.sh. */
  static List<String> script(String name, String... arguments) {
    List<String> command = new ArrayList<>(List.of("sh", "-c", text(name + ".sh"), name));
    command.addAll(List.of(arguments));
    return command;
  }
}
