package dev.mainstay.model;

import dev.mainstay.model.YamlFile.Value;
import java.util.HashMap;
import java.util.Map;

/** Reads the flags of kube-controller-manager or kube-scheduler. */
final class ControllerFlags {
  private ControllerFlags() {}

  /** The flags under {@code value}, without dashes. */
  static Map<String, String> read(YamlFile yaml, Value value, ManagedSettings.Values managed) {
    Map<String, String> flags = new HashMap<>();
    yaml.entries(value)
        .forEach((flag, entry) -> {
          if (flag.startsWith("-")) {
            yaml.error(entry, "a flag is written without dashes", "");
          } else if (!flag.matches("[a-z0-9][a-z0-9-]*")) {
            yaml.error(entry, "is not the name of a flag", "write it as in --help: bind-address");
          } else if (managed.handle(flag, entry, yaml)) {
            return;
          } else if (flag.equals("config")) {
            yaml.error(entry, "only kube-apiserver gets files from this machine", "leave it out");
          } else {
            yaml.text(entry).ifPresent(text -> flags.put(flag, text));
          }
          if (flag.equals("bind-address")
              && !Controller.BIND_ADDRESSES.contains(flags.getOrDefault(flag, "127.0.0.1"))) {
            yaml.error(
                entry,
                "must be an address that all masters have",
                "write 0.0.0.0 or \"::\" to let other hosts read its metrics");
          }
        });
    return flags;
  }
}
