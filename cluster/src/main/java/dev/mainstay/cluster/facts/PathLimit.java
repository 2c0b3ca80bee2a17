package dev.mainstay.cluster.facts;

import dev.mainstay.model.Address;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A network path that drops full-size packets.
 *
 * @param target the address that the packets were sent to
 * @param passes the largest IP packet that arrived, in bytes
 * @param expected the size that should arrive: {@code network.mtu}, or the MTU of the interface
 */
public record PathLimit(Address target, int passes, int expected) {
  private static final Pattern LINE =
      Pattern.compile("^path-limit (\\S+) ([0-9]{1,6}) ([0-9]{1,6})$", Pattern.MULTILINE);

  /** Reads the {@code path-limit} lines among a script's output. */
  public static List<PathLimit> parseAll(String text) {
    return LINE.matcher(text)
        .results()
        .flatMap(line ->
            Address.parse(line.group(1)).stream()
                .map(target ->
                    new PathLimit(
                        target, Integer.parseInt(line.group(2)), Integer.parseInt(line.group(3)))))
        .toList();
  }
}
