package dev.mainstay.e2e.providers;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the commands in the manual set up. */
final class ProxmoxManual {
  private ProxmoxManual() {}

  /** The privileges on each path. */
  static Map<String, Set<String>> grants() throws IOException {
    Map<String, String> roles = pairs("pveum role add (\\w+) --privs \"(.*)\"");
    return pairs("pveum acl modify (\\S+) .* --roles (\\w+)").entrySet().stream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey,
                grant -> Set.of(requireNonNull(roles.get(grant.getValue())).split(" ", -1))));
  }

  /** The content types of each storage that it changes. */
  static Map<String, String> storages() throws IOException {
    return pairs("pvesm set (\\S+) --content (\\S+)");
  }

  private static Map<String, String> pairs(String command) throws IOException {
    return Pattern.compile(command)
        .matcher(Files.readString(Path.of("../docs/tasks/prepare-proxmox.md")))
        .results()
        .collect(Collectors.toMap(match -> match.group(1), match -> match.group(2)));
  }
}
