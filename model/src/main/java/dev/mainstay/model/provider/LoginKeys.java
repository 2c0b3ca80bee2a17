package dev.mainstay.model.provider;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Who may log in to the servers of groups.
 *
 * @param listed the entries of {@code provider.sshKeys}, with their comments
 * @param administrators the keys that have created or applied the cluster while they were not
 *     listed; sorted, and never revoked
 */
public record LoginKeys(
    List<String> listed, List<SshPublicKey> administrators, List<SshPublicKey> revoked) {
  public static final LoginKeys NONE = new LoginKeys(List.of(), List.of(), List.of());

  /** Ends a line of authorized_keys that goes when its key is no longer listed. */
  public static final String LISTED = " mainstay-listed";

  /** Ends a line of authorized_keys that stays until its key is revoked. */
  public static final String ADMINISTRATOR = " mainstay-administrator";

  public LoginKeys {
    listed = List.copyOf(listed);
    revoked = List.copyOf(revoked);
    List<SshPublicKey> excluded = revoked;
    administrators =
        administrators.stream().filter(key -> !excluded.contains(key)).distinct().sorted().toList();
  }

  public LoginKeys withAdministrators(Collection<SshPublicKey> more) {
    return new LoginKeys(
        listed, Stream.concat(administrators.stream(), more.stream()).toList(), revoked);
  }

  public List<SshPublicKey> listedKeys() {
    return listed.stream().flatMap(entry -> SshPublicKey.parse(entry).stream()).toList();
  }

  /** Each key that may log in, with its line for authorized_keys in printable ASCII. */
  public Map<SshPublicKey, String> lines() {
    Map<SshPublicKey, String> lines = new LinkedHashMap<>();
    for (String entry : listed) {
      SshPublicKey.parse(entry)
          .ifPresent(key ->
              lines.put(
                  key,
                  entry.strip().replaceAll("[^ -~]", "?")
                      + (administrators.contains(key) ? ADMINISTRATOR : LISTED)));
    }
    administrators.forEach(key -> lines.putIfAbsent(key, key + ADMINISTRATOR));
    return lines;
  }

  /** The comment of a master's key is this text, followed by the name of the master. */
  public static final String AUTOPILOT = " mainstay-autopilot@";
}
