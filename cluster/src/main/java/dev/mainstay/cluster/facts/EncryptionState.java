package dev.mainstay.cluster.facts;

import dev.mainstay.model.components.EncryptionFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The encryption configuration of a master. A provider is {@link #IDENTITY} or the name of a key.
 * The first provider in a list writes Secrets, and all of them read Secrets.
 *
 * @param flag the file that the API server's manifest refers to
 * @param providers those in {@link EncryptionFile#PATH}; empty if it is missing, damaged or foreign
 * @param loaded those that the running API server has loaded from that file; empty if unknown
 * @param keys the names of all keys on the master, including those that are no longer in use
 * @param isForeign whether the user's own configuration is stored at that path
 */
public record EncryptionState(
    Optional<String> flag,
    List<String> providers,
    List<String> loaded,
    Set<String> keys,
    boolean isForeign) {
  /** The provider that stores Secrets unencrypted. */
  public static final String IDENTITY = "identity";

  private static final Pattern FLAG =
      Pattern.compile("(?m)^ *- ['\"]?--" + EncryptionFile.FLAG + "=([^'\"\\n]+)");

  public EncryptionState {
    providers = List.copyOf(providers);
    loaded = List.copyOf(loaded);
    keys = Set.copyOf(keys);
  }

  /** Reads what {@code report_encryption} printed, and the API server's {@code manifest}. */
  public static EncryptionState parse(Map<String, List<String>> lines, String manifest) {
    return new EncryptionState(
        FLAG.matcher(manifest).results().map(match -> match.group(1)).findFirst(),
        words(lines, "encryption-providers"),
        words(lines, "encryption-loaded"),
        Set.copyOf(words(lines, "encryption-key")),
        lines.containsKey("encryption-foreign"));
  }

  private static List<String> words(Map<String, List<String>> lines, String key) {
    return lines.getOrDefault(key, List.of()).stream()
        .flatMap(line -> Stream.of(line.split(" ", -1)))
        .toList();
  }

  /** Whether the master has an encryption configuration that the user wrote. */
  public boolean isUsersOwn() {
    return isForeign || (flag.isPresent() && !isConfigured());
  }

  /** Whether Mainstay's configuration has a key, or may have had one before it was damaged. */
  public boolean mayEncrypt() {
    return providers.isEmpty() ? isConfigured() : !providers.equals(List.of(IDENTITY));
  }

  /** Whether the manifest refers to the file that Mainstay manages. */
  public boolean isConfigured() {
    return !isForeign && flag.equals(Optional.of(EncryptionFile.PATH));
  }
}
