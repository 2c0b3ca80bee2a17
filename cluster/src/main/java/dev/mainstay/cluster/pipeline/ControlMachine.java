package dev.mainstay.cluster.pipeline;

import dev.mainstay.ssh.Secret;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the command line runs. The console and programs that use the library have none.
 *
 * @param home the directory that {@code ~} stands for
 * @param program the class path of this Mainstay
 */
public record ControlMachine(
    Path clusterFile,
    Path home,
    Map<String, String> environment,
    Optional<Secret> sudoPassword,
    List<Path> program) {
  /** The environment has secrets. */
  @Override
  public String toString() {
    return clusterFile.toString();
  }
}
