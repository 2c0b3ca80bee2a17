package dev.mainstay.features.servers.logins;

import dev.mainstay.model.provider.LoginKeys;
import dev.mainstay.model.provider.SshPublicKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file authorized_keys of one server, and who added each key.
 *
 * <p>A line is Mainstay's if it ends with a mark. The login key in the user data has no mark, and
 * release 0.2.0 wrote none at all. The user data therefore also counts, until the first rewrite has
 * marked those lines and added {@link #HEADER}.
 *
 * @param content has one character for each byte
 * @param userData the entries from the first boot; the first is the key that ordered the server
 */
record AuthorizedKeys(String content, List<String> userData) {
  static final String HEADER =
      "# Mainstay manages the lines that end with mainstay-listed or mainstay-administrator.";

  /** Options end at the first blank outside quotes. See sshd(8). */
  private static final Pattern OPTIONS =
      Pattern.compile("^(?:[^\\s\"]++|\"(?:[^\"\\\\]++|\\\\.)*+\")++\\s+");

  enum Origin {
    FOREIGN,
    LISTED,
    ADMINISTRATOR
  }

  /** A line with a key. It is restricted if it has options. */
  record Entry(SshPublicKey key, Origin origin, boolean isRestricted) {}

  List<Entry> entries() {
    return lines().flatMap(line -> entry(line).stream()).toList();
  }

  /** The content with the {@code added} lines, and without Mainstay's lines for {@code removed}. */
  String edited(Collection<String> added, Collection<SshPublicKey> removed) {
    List<String> result = new ArrayList<>(isMarked() ? List.of() : List.of(HEADER));
    for (String line : lines().toList()) {
      Optional<Entry> own = entry(line).filter(entry -> entry.origin() != Origin.FOREIGN);
      if (own.isEmpty()) {
        result.add(line);
      } else if (!removed.contains(own.get().key())) {
        String mark =
            own.get().origin() == Origin.LISTED ? LoginKeys.LISTED : LoginKeys.ADMINISTRATOR;
        result.add(mark(line) == Origin.FOREIGN ? line.stripTrailing() + mark : line);
      }
    }
    result.addAll(added);
    return result.stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  /** For sshd, only a line feed ends a line. */
  private Stream<String> lines() {
    return Pattern.compile("\n").splitAsStream(content).filter(_ -> !content.isEmpty());
  }

  private boolean isMarked() {
    return content.contains(HEADER);
  }

  private Optional<Entry> entry(String line) {
    String text = line.strip();
    if (text.startsWith("#")) {
      return Optional.empty();
    }
    Origin mark = mark(text);
    return SshPublicKey.parse(text)
        .map(key -> new Entry(key, mark == Origin.FOREIGN ? originAtBoot(key) : mark, false))
        .or(() ->
            SshPublicKey.parse(OPTIONS.matcher(text).replaceFirst(""))
                .map(key -> new Entry(key, mark, true)));
  }

  private static Origin mark(String line) {
    String text = line.strip();
    return text.endsWith(LoginKeys.ADMINISTRATOR)
        ? Origin.ADMINISTRATOR
        : text.endsWith(LoginKeys.LISTED) ? Origin.LISTED : Origin.FOREIGN;
  }

  /** The key that ordered the server occurs a second time if it was listed. */
  private Origin originAtBoot(SshPublicKey key) {
    List<String> same =
        userData.stream()
            .filter(entry -> SshPublicKey.parse(entry).equals(Optional.of(key)))
            .toList();
    // A master that orders a server does not become an administrator.
    if (isMarked() || same.isEmpty() || same.getFirst().contains(LoginKeys.AUTOPILOT)) {
      return Origin.FOREIGN;
    }
    return same.equals(List.of(userData.getFirst()))
            || same.stream().anyMatch(entry -> mark(entry) == Origin.ADMINISTRATOR)
        ? Origin.ADMINISTRATOR
        : Origin.LISTED;
  }
}
