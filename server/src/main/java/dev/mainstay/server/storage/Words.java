package dev.mainstay.server.storage;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The spelling of enum constants in the database, in JSON and in forms: {@code plan-failed}. */
public final class Words {
  private Words() {}

  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static <E extends Enum<E>> Optional<E> parse(Class<E> type, String word) {
    return EnumSet.allOf(type).stream().filter(constant -> of(constant).equals(word)).findFirst();
  }

  public static <E extends Enum<E>> List<String> all(Class<E> type) {
    return EnumSet.allOf(type).stream().map(Words::of).toList();
  }
}
