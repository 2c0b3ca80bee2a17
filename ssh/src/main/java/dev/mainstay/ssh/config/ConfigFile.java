package dev.mainstay.ssh.config;

import dev.mainstay.model.Failure;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.SshError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads an ssh_config file together with the files that it includes.
 *
 * @param directory the base for relative Include paths
 */
record ConfigFile(Path directory, Path home) {
  /** OpenSSH's own limit. */
  private static final int MAX_DEPTH = 16;

  /** The directives in order; empty where there is no such file. */
  List<Directive> read(Path file) {
    return read(file, 0);
  }

  private List<Directive> read(Path file, int depth) {
    if (!Files.isRegularFile(file)) {
      return List.of();
    }
    if (depth > MAX_DEPTH) {
      throw new Failure.Unreachable(
          SshError.SSH_CONFIG_INVALID,
          file + ": Include is nested more than " + MAX_DEPTH + " levels deep",
          "Remove the Include directive that makes the file include itself.",
          false);
    }
    try {
      List<Directive> directives = new ArrayList<>();
      for (String line :
          new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n", -1)) {
        for (Directive directive : Directive.parse(line).stream().toList()) {
          directives.add(
              directive.keyword().equals("include") ? withFiles(directive, depth) : directive);
        }
      }
      return directives;
    } catch (IOException unreadable) {
      throw new Failure.Unreachable(
          SshError.SSH_CONFIG_UNREADABLE,
          file + " cannot be read: " + FileErrors.reason(unreadable),
          "Check its permissions, or set " + SshConfig.VARIABLE + "=none to ignore ssh_config.",
          false);
    }
  }

  private Directive withFiles(Directive include, int depth) throws IOException {
    List<List<Directive>> files = new ArrayList<>();
    for (String pattern : include.arguments()) {
      for (Path file : glob(pattern)) {
        files.add(read(file, depth + 1));
      }
    }
    return include.including(files);
  }

  /** As glob(3): sorted, with wildcards in any component, which do not match a leading dot. */
  private List<Path> glob(String pattern) throws IOException {
    String slashes = pattern.replaceFirst("^~(?=/)", "");
    Path start =
        !slashes.equals(pattern) ? home : pattern.startsWith("/") ? Path.of("/") : directory;
    List<Path> found = List.of(start);
    for (String component : slashes.split("/", -1)) {
      List<Path> next = new ArrayList<>();
      for (Path parent : found) {
        if (!component.matches(".*[*?\\[].*")) {
          next.add(parent.resolve(component));
        } else if (Files.isDirectory(parent) && Files.isReadable(parent)) {
          try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent, component)) {
            entries.forEach(next::add);
          }
          next.removeIf(entry ->
              !component.startsWith(".") && entry.getFileName().toString().startsWith("."));
        }
      }
      found = next.stream().sorted().toList();
    }
    return found;
  }
}
