package dev.mainstay.model.yaml;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Advice for keys that other tools have, and that Mainstay deliberately does not support. */
final class UnsupportedKeys {
  private UnsupportedKeys() {}

  /** What to use instead of {@code key} in the mapping at {@code path}; empty for other keys. */
  static Optional<String> advice(String path, String key, List<String> known) {
    String name = key.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    boolean isLogin = path.matches("(.*\\.)?ssh(\\.jump)?") || known.contains("ssh");
    boolean skipsCheck =
        name.matches("insecure.*|.*skip.*verify|(tls|ssl)verify|stricthostkeychecking");
    if (isLogin && name.matches("(sudo|become)pass(word)?")) {
      return Optional.of("Pass `--ask-sudo-password`, or set MAINSTAY_SUDO_PASSWORD.");
    }
    if (isLogin && name.matches("(ssh)?pass(word)?")) {
      return Optional.of(
          "Mainstay logs in with SSH keys only. Install a key with `ssh-copy-id`, and set `ssh.key`"
              + " or use an SSH agent. For sudo, pass `--ask-sudo-password`.");
    }
    if (!skipsCheck) {
      return Optional.empty();
    }
    if (isLogin && !path.isEmpty()) {
      return Optional.of(
          "Mainstay always verifies SSH host keys. Set `hostKey` on each node, or pass"
              + " `--accept-new-host-keys`.");
    }
    return Optional.of(
        "Mainstay always verifies TLS certificates. "
            + (known.contains("ca")
                ? "Set `ca` to a file with the server's CA certificate, or with its self-signed"
                    + " certificate."
                : "For a registry, set `containerd.registries.HOST.ca`. For downloads, add the CA"
                    + " to the trust store of this machine.")
            + (known.contains("plainHTTP")
                ? " For a registry without TLS, set `plainHTTP: true`."
                : ""));
  }
}
