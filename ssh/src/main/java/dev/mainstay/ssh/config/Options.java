package dev.mainstay.ssh.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Mutable: the ssh_config options of one host, with their tokens not yet expanded. */
final class Options {
  private static final Set<String> CUMULATIVE = Set.of("identityfile", "certificatefile");
  private static final Set<String> PROXIES = Set.of("proxycommand", "proxyjump");

  private final Map<String, List<String>> values = new HashMap<>();

  /** The first value of an option wins. ProxyCommand and ProxyJump count as one option. */
  void add(String keyword, List<String> arguments) {
    if (CUMULATIVE.contains(keyword)) {
      List<String> files = values.computeIfAbsent(keyword, _ -> new ArrayList<>());
      if (!files.contains(arguments.getFirst())) {
        files.add(arguments.getFirst());
      }
    } else if (!PROXIES.contains(keyword) || PROXIES.stream().noneMatch(values::containsKey)) {
      values.putIfAbsent(keyword, arguments);
    }
  }

  void remove(String keyword) {
    values.remove(keyword);
  }

  List<String> all(String keyword) {
    return values.getOrDefault(keyword, List.of());
  }

  Optional<String> first(String keyword) {
    return all(keyword).stream().findFirst();
  }

  /** The same, but empty for the value {@code none}. */
  Optional<String> unlessNone(String keyword) {
    return first(keyword).filter(value -> !value.equalsIgnoreCase("none"));
  }

  boolean isYes(String keyword) {
    return first(keyword).filter(value -> value.matches("(?i)yes|true|always")).isPresent();
  }

  /** The real name of the host that the user calls {@code alias}. */
  String hostName(String alias) {
    return first("hostname")
        .map(name -> name.replace("%h", alias).replace("%%", "%"))
        .orElse(alias)
        .toLowerCase(Locale.ROOT);
  }
}
