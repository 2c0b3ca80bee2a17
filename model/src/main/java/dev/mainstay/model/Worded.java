package dev.mainstay.model;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** An enum whose constants have a spelling for users, such as {@code host-gw} for HOST_GW. */
public interface Worded {
  String name();

  /** The constant as it is written in the cluster file, on the command line and in output. */
  default String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The one of {@code constants} that is spelled {@code word}. */
  static <E extends Worded> Optional<E> find(E[] constants, String word) {
    return Stream.of(constants).filter(constant -> constant.word().equals(word)).findFirst();
  }
}
