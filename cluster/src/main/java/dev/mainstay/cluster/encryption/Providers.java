package dev.mainstay.cluster.encryption;

import static dev.mainstay.cluster.facts.EncryptionState.IDENTITY;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names of encryption providers. A key is called {@code key-NUMBER-DIGEST}, and a newer key has
 * a higher number. A key that a plan has yet to generate is called {@code key-NUMBER}.
 */
final class Providers {
  private static final Pattern KEY = Pattern.compile("key-([0-9]{1,9})(-[0-9a-f]+)?");

  /** Sorts the newest key first and {@code identity} last. */
  static final Comparator<String> NEWEST_FIRST =
      Comparator.comparingInt(Providers::number)
          .thenComparing(Comparator.naturalOrder())
          .reversed();

  private Providers() {}

  /** The number of a key; 0 for any other provider. */
  static int number(String provider) {
    Matcher key = KEY.matcher(provider);
    return key.matches() ? Integer.parseInt(key.group(1)) : 0;
  }

  static boolean isKey(String provider) {
    return !provider.equals(IDENTITY);
  }

  /** The name for a key that is newer than all {@code known} keys. */
  static String next(Collection<String> known) {
    return "key-" + (known.stream().mapToInt(Providers::number).max().orElse(0) + 1);
  }

  /** A list in which {@code writer} comes first. It always includes {@code identity}. */
  static List<String> ordered(String writer, Collection<String> readers) {
    return Stream.concat(
            Stream.of(writer),
            Stream.concat(readers.stream(), Stream.of(IDENTITY)).sorted(NEWEST_FIRST))
        .distinct()
        .toList();
  }

  /** Whether an API server that has {@code loaded} can do all that {@code wanted} specifies. */
  static boolean satisfy(List<String> loaded, List<String> wanted) {
    return loaded.containsAll(wanted) && loaded.getFirst().equals(wanted.getFirst());
  }
}
