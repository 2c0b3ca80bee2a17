package dev.mainstay.features.autopilot.instance;

import dev.mainstay.cluster.pipeline.ControlMachine;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.References;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Mutable: collects what a cluster file refers to while it is read. It copies no SSH key, no age
 * identity, and nothing from a directory, which could have either.
 */
final class CopiedFiles implements References {
  private static final String AGE_IDENTITY = "AGE-SECRET-KEY-";
  private static final long LARGEST_TEXT = 8 << 20;

  private final ControlMachine machine;
  private final References local;
  private final Map<String, Part.Content> files = new TreeMap<>();

  private CopiedFiles(ControlMachine machine) {
    this.machine = machine;
    this.local = References.local(machine.clusterFile(), machine.home());
  }

  /**
   * The cluster file with its files and secrets, by their paths in {@link Instance#CONFIG}.
   *
   * @throws Failure.InvalidFile if one of them is not available
   */
  static Map<String, Part.Content> of(ControlMachine machine) {
    CopiedFiles copies = new CopiedFiles(machine);
    Path file = machine.clusterFile();
    copies.add(Instance.CLUSTER_FILE, file);
    if (ClusterFile.validate(file, copies, (_, _) -> Map.of()).spec().isEmpty()) {
      throw new Failure.InvalidFile(
          ClusterFileError.CLUSTER_FILE_UNREADABLE,
          file + " has changed, and has errors now",
          "Correct the file, then run the same command again.");
    }
    Path lock = file.resolveSibling(file.getFileName() + ".lock");
    if (Files.exists(lock)) {
      copies.add(Instance.CLUSTER_FILE + ".lock", lock);
    }
    machine
        .sudoPassword()
        .ifPresent(
            password -> copies.files.put(Instance.SUDO_PASSWORD, new Part.InMemory(password)));
    return copies.files;
  }

  private void add(String name, Path file) {
    try {
      if (Files.isDirectory(file)) {
        files.put(name + "/not-copied", Part.InMemory.of(""));
      } else if (Files.size(file) <= LARGEST_TEXT
          && Files.readString(file, StandardCharsets.ISO_8859_1).contains(AGE_IDENTITY)) {
        files.put(
            name,
            Part.InMemory.of(
                "# Mainstay has not copied this file, because it has an age identity.\n"));
      } else {
        files.put(name, new Part.OnDisk(file));
      }
    } catch (IOException unreadable) {
      throw new Failure.InvalidFile(
          ClusterFileError.REFERENCED_FILE_UNUSABLE,
          file + " cannot be read: " + FileErrors.reason(unreadable),
          "Check the path and the permissions of the file.");
    }
  }

  @Override
  public Path file(String path) {
    add(Instance.copyOf(path), local.file(path));
    return local.file(path);
  }

  @Override
  public Path sshKey(String path) {
    return local.sshKey(path);
  }

  @Override
  public SecretSource secretFile(String path) {
    return new SecretSource.FromFile(file(path));
  }

  @Override
  public SecretSource secretVariable(String name) {
    SecretSource source = local.secretVariable(name);
    String value = source.reveal("autopilot.runOn", machine.environment());
    if (!value.contains(AGE_IDENTITY)) {
      files.put(Instance.copyOfVariable(name), Part.InMemory.of(value));
    }
    return source;
  }
}
