package dev.mainstay.features.servers.logins;

import dev.mainstay.features.servers.logins.AuthorizedKeys.Entry;
import dev.mainstay.features.servers.logins.AuthorizedKeys.Origin;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.LoginKeys;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.SshPublicKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The SSH keys that the servers accept, and all rules for changing them.
 *
 * <pre>
 * 1. Every server of a group accepts the listed keys and those of the administrators.
 * 2. A key becomes an administrator's if it orders a server or applies while it is not listed.
 * 3. A listed key goes when it leaves the list. An administrator's key goes when it is revoked.
 * 4. A key that this command has logged in with stays, and so does a line that a person has added.
 * </pre>
 *
 * The administrators only grow until one is revoked, so people who alternate change nothing.
 *
 * @param hosts the masters and the nodes of groups that could be read
 * @param failures a warning for each that could not
 */
public record ServerKeys(List<OnHost> hosts, List<Problem> failures) {
  public static final ServerKeys NONE = new ServerKeys(List.of(), List.of());

  /** {@code inUse} are the keys with which this command has logged in. */
  record OnHost(NodeSpec node, boolean isInGroup, AuthorizedKeys file, List<SshPublicKey> inUse) {}

  /** {@code added} has the line of each key. */
  record Change(OnHost host, Map<SshPublicKey, String> added, List<SshPublicKey> removed) {
    String content() {
      return host.file().edited(added.values(), removed);
    }

    String describe() {
      return Stream.concat(
              added.keySet().stream().map(key -> "add " + key.abbreviated()),
              removed.stream().map(key -> "remove " + key.abbreviated()))
          .collect(Collectors.joining(", "));
    }
  }

  /**
   * {@code spec} with the administrators that the servers know. A worker must not be able to give
   * anyone access to other nodes, so a key counts only if a master accepts it too.
   */
  public ClusterSpec withEarlierAdministrators(ClusterSpec spec) {
    Set<SshPublicKey> onMasters =
        hosts.stream()
            .filter(host -> host.node().isMaster())
            .flatMap(host -> host.file().entries().stream())
            .filter(entry -> !entry.isRestricted())
            .map(Entry::key)
            .collect(Collectors.toSet());
    return NodeGroups.withAdministrators(
        spec,
        ofGroups()
            .flatMap(host -> host.file().entries().stream())
            .filter(entry -> entry.origin() == Origin.ADMINISTRATOR)
            .map(Entry::key)
            .filter(onMasters::contains)
            .toList());
  }

  /** The same for an apply, which also makes an administrator of whoever runs it. */
  public ClusterSpec withAdministrators(ClusterSpec spec) {
    List<SshPublicKey> listed = spec.get(NodeGroups.KEY).keys().listedKeys();
    return NodeGroups.withAdministrators(
        withEarlierAdministrators(spec),
        inUse().stream().filter(key -> !listed.contains(key)).toList());
  }

  /** One for each server that differs from {@code wanted}. */
  List<Change> changes(LoginKeys wanted) {
    Map<SshPublicKey, String> lines = wanted.lines();
    Set<SshPublicKey> inUse = inUse();
    List<Change> changes = new ArrayList<>();
    for (OnHost host : ofGroups().toList()) {
      List<Entry> entries = host.file().entries();
      Map<SshPublicKey, String> added = new LinkedHashMap<>(lines);
      entries.forEach(entry -> added.remove(entry.key()));
      List<SshPublicKey> removed =
          entries.stream()
              .filter(entry ->
                  switch (entry.origin()) {
                    case FOREIGN -> false;
                    case LISTED -> !lines.containsKey(entry.key());
                    case ADMINISTRATOR -> wanted.revoked().contains(entry.key());
                  })
              .map(Entry::key)
              .filter(key -> !inUse.contains(key))
              .distinct()
              .toList();
      if (!added.isEmpty() || !removed.isEmpty()) {
        changes.add(new Change(host, added, removed));
      }
    }
    return changes;
  }

  /** The failures, and a warning for each revoked key that an apply does not remove. */
  List<Problem> warnings(LoginKeys wanted) {
    List<Problem> warnings = new ArrayList<>(failures);
    for (SshPublicKey key : wanted.revoked()) {
      String nodes =
          ofGroups()
              .filter(host ->
                  host.file().entries().stream()
                      .anyMatch(
                          entry -> entry.key().equals(key) && entry.origin() == Origin.FOREIGN))
              .map(host -> host.node().name().value())
              .collect(Collectors.joining(", "));
      if (inUse().contains(key)) {
        warnings.add(
            Problem.warning(
                LoginError.SSH_KEY_STILL_ACCEPTED,
                "provider.revokedKeys",
                "the key %s stays on the servers, because this command has logged in with it"
                    .formatted(key.abbreviated()),
                "Run the next apply with another key."));
      } else if (!nodes.isEmpty()) {
        warnings.add(
            Problem.warning(
                LoginError.SSH_KEY_STILL_ACCEPTED,
                "provider.revokedKeys",
                "the key %s stays on %s, because Mainstay did not add it there"
                    .formatted(key.abbreviated(), nodes),
                "Remove it from ~/.ssh/authorized_keys on those servers yourself."));
      }
    }
    return warnings;
  }

  private Stream<OnHost> ofGroups() {
    return hosts.stream().filter(OnHost::isInGroup);
  }

  private Set<SshPublicKey> inUse() {
    return hosts.stream().flatMap(host -> host.inUse().stream()).collect(Collectors.toSet());
  }
}
