package dev.mainstay.model;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The syntax of host names in the cluster file. */
public final class HostNames {
  private static final int MAX_LENGTH = 253;
  private static final Pattern DESTINATION = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._+-]*");
  private static final Pattern MISTYPED_ADDRESS = Pattern.compile("[0-9.]+");

  private HostNames() {}

  /**
   * Whether {@code text} can be a DNS name or an ssh_config alias. Such a name contains nothing
   * that a shell interprets, so it is safe in a ProxyCommand.
   */
  public static boolean isNameOrAlias(String text) {
    return text.length() <= MAX_LENGTH
        && DESTINATION.matcher(text).matches()
        && !MISTYPED_ADDRESS.matcher(text).matches();
  }

  /** Whether {@code text} is a lower-case DNS name of one or more labels (RFC 1123). */
  public static boolean isDnsName(String text) {
    return text.length() <= MAX_LENGTH
        && Stream.of(text.split("\\.", -1)).allMatch(NodeName::isValid);
  }
}
