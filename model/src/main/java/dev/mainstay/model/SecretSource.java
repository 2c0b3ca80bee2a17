package dev.mainstay.model;

import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The source of a secret in the cluster file. Only {@link #reveal} returns the value, so a command
 * that does not need the secret also works without it.
 */
public sealed interface SecretSource {
  /**
   * The secret.
   *
   * @param key the key in the cluster file, for error messages
   * @param environment of the process
   * @throws Failure.InvalidFile if the variable or the file is missing or empty
   */
  String reveal(String key, Map<String, String> environment);

  /** The reference as it is written in the cluster file. */
  default SecretSource written() {
    return this;
  }

  /**
   * A reference that the server has resolved. It reads neither files nor the environment.
   *
   * @param name the name of the secret in the server
   * @param value empty if the server has no such secret
   */
  record Supplied(SecretSource written, String name, Optional<String> value)
      implements SecretSource {
    @Override
    public String reveal(String key, Map<String, String> environment) {
      return value.orElseThrow(() ->
          new Failure.InvalidFile(
              ClusterFileError.SECRET_UNAVAILABLE,
              key + ": the console has no secret named " + name,
              "Add the secret in the settings of the cluster."));
    }

    @Override
    public String toString() {
      return written.toString();
    }
  }

  /** {@code {env: NAME}}. */
  record FromEnvironment(String variable) implements SecretSource {
    @Override
    public String reveal(String key, Map<String, String> environment) {
      String value = environment.getOrDefault(variable, "");
      if (value.isEmpty()) {
        throw new Failure.InvalidFile(
            ClusterFileError.SECRET_UNAVAILABLE,
            key + ": the environment variable " + variable + " is not set or is empty",
            "Export " + variable + ", then run the same command again.");
      }
      return value;
    }
  }

  /** {@code {file: PATH}}. Line breaks at the end of the file are not part of the secret. */
  record FromFile(Path file) implements SecretSource {
    @Override
    public String reveal(String key, Map<String, String> environment) {
      String advice = "Write the secret to that file. Paths are relative to the cluster file.";
      try {
        String value = YamlText.read(file).replaceFirst("[\\r\\n]+\\z", "");
        if (value.isEmpty()) {
          throw new Failure.InvalidFile(
              ClusterFileError.SECRET_UNAVAILABLE, key + ": " + file + " is empty", advice);
        }
        return value;
      } catch (NoSuchFileException missing) {
        throw new Failure.InvalidFile(
            ClusterFileError.SECRET_UNAVAILABLE, key + ": " + file + " does not exist", advice);
      } catch (IOException unreadable) {
        throw new Failure.InvalidFile(
            ClusterFileError.SECRET_UNAVAILABLE,
            key + ": cannot read " + file + ": " + FileErrors.reason(unreadable),
            advice);
      }
    }
  }

  /** A secret that is written in the cluster file itself. */
  record Literal(String value) implements SecretSource {
    @Override
    public String reveal(String key, Map<String, String> environment) {
      return value;
    }

    @Override
    public String toString() {
      return "***";
    }
  }
}
