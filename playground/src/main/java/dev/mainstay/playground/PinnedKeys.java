package dev.mainstay.playground;

import dev.mainstay.model.NodeName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * Pins host keys by node name in Mainstay's known_hosts file, so that the first login needs no
 * confirmation.
 */
record PinnedKeys(Path file) {

  /**
   * Pins {@code key} ({@code ssh-ed25519 AAAA...}) unless a key is pinned for that name: another
   * machine under a known name is for the user to accept.
   */
  void pin(NodeName host, String key) {
    boolean known =
        Files.exists(file)
            && LocalFiles.lines(file).stream().anyMatch(line -> line.startsWith(host + " "));
    if (!known) {
      LocalFiles.createDirectories(Objects.requireNonNull(file.getParent()));
      LocalFiles.write(
          file, host + " " + key + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }
}
