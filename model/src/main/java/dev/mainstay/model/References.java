package dev.mainstay.model;

import java.nio.file.Path;

/** Resolves the files, SSH keys and secrets that a cluster file names. Paths are as written. */
public interface References {
  /** A file or a directory whose content is not secret, such as a chart or a script. */
  Path file(String path);

  /** A program that runs on the control machine. */
  default Path program(String path) {
    return file(path);
  }

  /** The value of {@code ssh.key}. */
  Path sshKey(String path);

  /** The value of {@code {file: PATH}}. */
  SecretSource secretFile(String path);

  /** The value of {@code {env: NAME}}. */
  SecretSource secretVariable(String name);

  /**
   * The files of this machine, relative to {@code clusterFile}, and the environment of this
   * process.
   *
   * @param home the directory that {@code ~} stands for
   */
  static References local(Path clusterFile, Path home) {
    Path directory = clusterFile.toAbsolutePath().normalize().resolveSibling(".");
    return new References() {
      @Override
      public Path file(String path) {
        return directory.resolve(UserPath.of(path, home)).normalize();
      }

      @Override
      public Path sshKey(String path) {
        return file(path);
      }

      @Override
      public SecretSource secretFile(String path) {
        return new SecretSource.FromFile(file(path));
      }

      @Override
      public SecretSource secretVariable(String name) {
        return new SecretSource.FromEnvironment(name);
      }
    };
  }
}
