package dev.mainstay.server.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.model.storage.YamlText;
import dev.mainstay.model.yaml.NodeFileSelection;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.RequestError;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A cluster file and the files that it refers to, by their {@linkplain FileNames names}.
 *
 * @param files the files that are UTF-8 text
 * @param binaryFiles the other files, in base64
 */
public record FileSet(Map<String, String> files, Map<String, String> binaryFiles) {
  public static final String CLUSTER_FILE = "cluster.yaml";
  public static final FileSet EMPTY = new FileSet(Map.of(), Map.of());
  static final int MAX_BYTES = 8 << 20;
  static final int MAX_FILES = 1000;
  private static final Pattern SENSITIVE = Pattern.compile("sensitive\"?\\s*:\\s*true");

  public FileSet {
    files = Collections.unmodifiableMap(new TreeMap<>(files));
    binaryFiles = Collections.unmodifiableMap(new TreeMap<>(binaryFiles));
  }

  /** Throws {@link Rejected} if a name is invalid, or if there are too many files or bytes. */
  static FileSet of(Map<String, byte[]> contents) {
    if (contents.size() > MAX_FILES
        || contents.values().stream().mapToLong(bytes -> bytes.length).sum() > MAX_BYTES) {
      throw tooLarge();
    }
    Map<String, String> texts = new HashMap<>();
    Map<String, String> binaries = new HashMap<>();
    contents.forEach((name, bytes) -> {
      check(name, contents.keySet());
      String text = new String(bytes, UTF_8);
      if (Arrays.equals(text.getBytes(UTF_8), bytes) && text.indexOf('\0') < 0) {
        texts.put(name, text);
      } else {
        binaries.put(name, Base64.getEncoder().encodeToString(bytes));
      }
    });
    return new FileSet(texts, binaries);
  }

  static Rejected tooLarge() {
    return new Rejected(
        RequestError.REQUEST_TOO_LARGE,
        "the files of a cluster are limited to %d files and %d MiB"
            .formatted(MAX_FILES, MAX_BYTES >> 20),
        "Publish large charts in a repository, and refer to them by URL.");
  }

  private static void check(String name, Set<String> all) {
    if (name.isEmpty()
        || name.endsWith("/")
        || name.getBytes(UTF_8).length > 250
        || name.chars().anyMatch(Character::isISOControl)) {
      throw Rejected.invalid(
          "\"" + name + "\" is not a valid file name",
          "Use a path of at most 250 bytes, such as charts/web/values.yaml.");
    }
    for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
      if (all.contains(name.substring(0, slash))) {
        throw Rejected.invalid(
            name.substring(0, slash) + " is both a file and a directory", "Rename one of them.");
      }
    }
  }

  /** A new map with the bytes of every file. */
  Map<String, byte[]> contents() {
    Map<String, byte[]> contents = new TreeMap<>();
    files.forEach((name, text) -> contents.put(name, text.getBytes(UTF_8)));
    binaryFiles.forEach((name, base64) -> contents.put(name, Base64.getDecoder().decode(base64)));
    return contents;
  }

  public String clusterFile() {
    return files.getOrDefault(CLUSTER_FILE, "");
  }

  public FileSet withClusterFile(String text) {
    return with(CLUSTER_FILE, text);
  }

  public FileSet with(String path, String text) {
    Map<String, byte[]> contents = contents();
    contents.put(FileNames.normalize(path), text.getBytes(UTF_8));
    return of(contents);
  }

  public FileSet without(String path) {
    Map<String, byte[]> contents = contents();
    contents.remove(FileNames.normalize(path));
    return of(contents);
  }

  /**
   * These files with the changes in the fields {@code delete}, {@code files} and {@code
   * binaryFiles}.
   */
  FileSet edited(Input input) {
    Map<String, byte[]> contents = contents();
    input
        .map("files")
        .forEach((path, text) -> {
          String name = FileNames.normalize(path);
          // A browser converts the line breaks of every file, including those that nobody edited.
          if (!files.containsKey(name) || !files.get(name).replace("\r\n", "\n").equals(text)) {
            contents.put(name, text.getBytes(UTF_8));
          }
        });
    input
        .map("binaryFiles")
        .forEach((path, base64) -> contents.put(FileNames.normalize(path), decoded(path, base64)));
    input.list("delete").forEach(path -> contents.remove(FileNames.normalize(path)));
    return of(contents);
  }

  /** These files without the entries of node files that the cluster file does not select. */
  FileSet withSelectedOutputs() {
    return withSelectedOutputs(_ -> true);
  }

  private FileSet withSelectedOutputs(Predicate<String> appliesTo) {
    Map<String, byte[]> contents = contents();
    for (NodeFileSelection selection : NodeFileSelection.of(clusterFile(), FileNames::normalize)) {
      try {
        Optional.of(YamlText.decode(contents.getOrDefault(selection.path(), new byte[0])))
            .filter(appliesTo)
            .flatMap(selection::extract)
            .ifPresent(text -> contents.put(selection.path(), text.getBytes(UTF_8)));
      } catch (CharacterCodingException binary) {
        // Validation reports this file.
      }
    }
    return of(contents);
  }

  /**
   * The same, but only for node files with a sensitive Terraform output. Clients compare a revision
   * with the files that they have sent.
   */
  FileSet withoutSensitiveOutputs() {
    return withSelectedOutputs(SENSITIVE.asPredicate());
  }

  private static byte[] decoded(String path, String base64) {
    try {
      return Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
    } catch (IllegalArgumentException malformed) {
      throw Rejected.invalid(
          "the content of " + path + " is not base64", "Encode binary files in base64.");
    }
  }

  String digest() {
    return RandomText.digest(Documents.write(this));
  }
}
