package dev.mainstay.cluster.network.dns;

import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.Nameserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the zones of {@code dns.forward} to a Corefile, and leaves everything else in it as it is.
 *
 * <p>Each zone becomes a {@code forward} directive in the server block of the root zone. A server
 * block of its own would take queries away from the {@code kubernetes} plugin if the zone contains
 * the cluster's names, as {@code local} or {@code 10.in-addr.arpa} do. CoreDNS uses the first
 * directive that matches, so a subdomain comes before its parent.
 */
final class Corefile {
  private static final String MARK = " # dns.forward in Mainstay's cluster file";
  private static final Pattern MARKED =
      Pattern.compile(
          "(?m)^[ \\t]*forward [^\\n{]*\\{" + Pattern.quote(MARK) + "\\r?\\n[^}]*}[^\\n]*\\n");
  private static final Pattern ROOT_SERVER = Pattern.compile("(dns://)?\\.(:53)?");

  private Corefile() {}

  /**
   * {@code text} with exactly the zones of {@code wanted}; empty if it has no server block for the
   * root zone to put them in.
   *
   * @param before the zones of the stored configuration. They identify directives whose comment
   *     kubeadm has dropped, which it does when it migrates a Corefile
   */
  static Optional<String> withForwarding(
      String text, Map<String, List<Nameserver>> wanted, Map<String, List<Nameserver>> before) {
    String rest = MARKED.matcher(text).replaceAll("");
    for (Map<String, List<Nameserver>> zones : List.of(wanted, before)) {
      for (Map.Entry<String, List<Nameserver>> zone : zones.entrySet()) {
        rest =
            rest.replaceAll(
                words(directive(zone.getKey(), zone.getValue())).stream()
                    .map(Pattern::quote)
                    .collect(Collectors.joining("\\s+", "(?m)^[ \\t]*", "[ \\t]*\\n")),
                "");
      }
    }
    List<String> lines = new ArrayList<>(List.of(rest.split("\n", -1)));
    for (String zone :
        wanted.keySet().stream()
            .sorted(Comparator.comparingInt(Corefile::depth).reversed())
            .toList()) {
      OptionalInt place = placeOf(zone, lines);
      if (place.isEmpty()) {
        return Optional.empty();
      }
      lines.addAll(
          place.getAsInt(), directive(zone, wanted.getOrDefault(zone, List.of())).lines().toList());
    }
    return Optional.of(String.join("\n", lines));
  }

  /** Whether two Corefiles differ only in comments and white space. */
  static boolean areEquivalent(String one, String other) {
    return words(one).equals(words(other));
  }

  /**
   * kubeadm overwrites a Corefile that has the shape of its own, whatever its nameserver is. The
   * option {@code policy} also keeps it from doing that.
   */
  private static String directive(String zone, List<Nameserver> servers) {
    return "    forward %s %s {%s\n       max_concurrent 1000\n       policy sequential\n    }\n"
        .formatted(
            zone,
            servers.stream().map(Nameserver::toString).collect(Collectors.joining(" ")),
            MARK);
  }

  /**
   * The index of the line before which the directive of {@code zone} belongs. That is the first
   * {@code prometheus} or {@code forward} after all subdomains of the zone, or the end of the
   * block.
   */
  private static OptionalInt placeOf(String zone, List<String> lines) {
    OptionalInt place = OptionalInt.empty();
    boolean isInRoot = false;
    int nesting = 0;
    for (int index = 0; index < lines.size(); index++) {
      List<String> words = words(lines.get(index));
      if (words.isEmpty()) {
        continue;
      }
      String first = words.getFirst();
      if (nesting == 0) {
        isInRoot = words.stream().anyMatch(ROOT_SERVER.asMatchPredicate());
      } else if (isInRoot && nesting == 1) {
        if (first.equals("forward") && words.size() > 1 && isSubdomain(words.get(1), zone)) {
          place = OptionalInt.empty();
        } else if (first.equals("}")) {
          return OptionalInt.of(place.orElse(index));
        } else if (place.isEmpty() && (first.equals("forward") || first.equals("prometheus"))) {
          place = OptionalInt.of(index);
        }
      }
      nesting += Collections.frequency(words, "{") - Collections.frequency(words, "}");
    }
    return OptionalInt.empty();
  }

  private static boolean isSubdomain(String name, String zone) {
    String plain = name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    return zone.equals(DnsSpec.ROOT) ? !plain.isEmpty() : plain.endsWith("." + zone);
  }

  private static int depth(String zone) {
    return zone.equals(DnsSpec.ROOT) ? 0 : zone.split("\\.", -1).length;
  }

  private static List<String> words(String text) {
    return Stream.of(text.replaceAll("#.*", "").split("\\s+", -1))
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
