package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Controller;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.HashMap;
import java.util.Map;

/** Reads the flags of kube-controller-manager or kube-scheduler. */
public final class ControllerFlags {
  private ControllerFlags() {}

  /** The flags under {@code value}, without dashes. */
  public static Map<String, String> read(
      YamlFile yaml, Value value, ManagedSettings.Values managed) {
    Map<String, String> flags = new HashMap<>();
    yaml.entries(value)
        .forEach((flag, entry) -> {
          if (!FlagSyntax.check(yaml, flag, entry)) {
            return;
          }
          if (!flag.matches("[a-z0-9][a-z0-9-]*")) {
            yaml.error(
                ClusterFileError.INVALID_FLAG,
                entry,
                "is not a valid flag name",
                "Write the name as `--help` shows it, such as bind-address.");
          } else if (managed.handle(flag, entry, yaml)) {
            return;
          } else if (flag.equals("config")) {
            yaml.error(
                ClusterFileError.INVALID_FLAG,
                entry,
                "this flag is not supported, because Mainstay copies configuration files only for"
                    + " kube-apiserver",
                "Remove the flag.");
          } else {
            yaml.text(entry).ifPresent(text -> flags.put(flag, text));
          }
          if (flag.equals("bind-address")
              && !Controller.BIND_ADDRESSES.contains(flags.getOrDefault(flag, "127.0.0.1"))) {
            yaml.error(
                ClusterFileError.INVALID_LISTEN_ADDRESS,
                entry,
                "must be an address that every master has: 127.0.0.1, 0.0.0.0 or ::",
                "To let other hosts read the metrics, use 0.0.0.0 or \"::\".");
          }
        });
    return flags;
  }
}
