package dev.mainstay.cluster.remote;

import dev.mainstay.bundle.Digests;
import dev.mainstay.ssh.Secret;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The desired content and mode of a file on a host.
 *
 * @param mode octal digits such as {@code 644}, or {@code absent} if the file must not exist
 * @param charset the encoding of {@code content} on the host
 */
public record HostFile(String path, String mode, String content, Charset charset) {
  /** Of /etc/hosts, most of which is the owner's: a character is a byte, whatever it means. */
  public static final Charset BYTES = StandardCharsets.ISO_8859_1;

  private static final String ABSENT = "absent";

  /** Most files are the same on all nodes. */
  private static final Map<String, String> DIGESTS =
      Collections.synchronizedMap(new WeakHashMap<>());

  public HostFile(String path, String mode, String content) {
    this(path, mode, content, StandardCharsets.UTF_8);
  }

  /** The file /etc/hosts. */
  public static HostFile hosts(String content) {
    return new HostFile("/etc/hosts", "644", content, BYTES);
  }

  /** That there is no file at {@code path}. */
  public static HostFile absent(String path) {
    return new HostFile(path, ABSENT, "");
  }

  public boolean isAbsent() {
    return mode.equals(ABSENT);
  }

  /**
   * Whether a host is as wanted whose file at this path was seen so.
   *
   * @param seen its sha256; null without a file
   * @param seenMode its octal digits; null where they are not known, which is no difference
   */
  public boolean isWhatIsThere(@Nullable String seen, @Nullable String seenMode) {
    return isAbsent()
        ? seen == null
        : sha256().equals(seen) && (seenMode == null || seenMode.equals(mode));
  }

  /** Lower-case hexadecimal. */
  public String sha256() {
    return charset.equals(StandardCharsets.UTF_8)
        ? DIGESTS.computeIfAbsent(content, HostFile::sha256)
        : sha256(bytes());
  }

  public byte[] bytes() {
    return content.getBytes(charset);
  }

  /** The line by which the scripts take a file: {@code MODE PATH BASE64}, the last may be empty. */
  public String line() {
    return mode + " " + path + " " + Base64.getEncoder().encodeToString(bytes()) + "\n";
  }

  public static String sha256(String text) {
    return sha256(text.getBytes(StandardCharsets.UTF_8));
  }

  public static String sha256(byte[] bytes) {
    return Digests.of(bytes);
  }

  /** The {@link #line}s of {@code files}, as the input of a script. */
  public static Secret input(List<HostFile> files) {
    return Secret.of(files.stream().map(HostFile::line).collect(Collectors.joining()));
  }
}
