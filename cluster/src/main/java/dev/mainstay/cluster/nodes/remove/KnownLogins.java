package dev.mainstay.cluster.nodes.remove;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores the SSH login of each node on the control machine, as one JSON object keyed by node name.
 * A node that was deleted from the cluster file must be reached once more to be reset.
 */
public record KnownLogins(Path file) {
  private static final ObjectMapper JSON = JsonMapper.builder().build();

  /** What is known; nothing where the file was lost or cannot be read, which harms nobody. */
  public Map<NodeName, SshSpec> all() {
    Map<NodeName, SshSpec> logins = new HashMap<>();
    read()
        .forEach((name, ssh) -> {
          if (NodeName.isValid(name)) {
            logins.put(new NodeName(name), ssh);
          }
        });
    return logins;
  }

  /**
   * Remembers those of {@code spec}'s nodes, and keeps those of others.
   *
   * @param without nodes whose machine is about to be another one: what is known is of the old one
   */
  public void remember(ClusterSpec spec, Set<NodeName> without) {
    remember(spec.nodes(), without);
  }

  /** The same for some nodes. */
  public void remember(List<NodeSpec> nodes, Set<NodeName> without) {
    Map<String, SshSpec> known = read();
    Map<String, SshSpec> now = new TreeMap<>(known);
    for (NodeSpec node : nodes) {
      if (!without.contains(node.name())) {
        // which key a host has, known_hosts remembers, and forgets at the right moment
        now.put(node.name().value(), node.ssh().withHostKey(Optional.empty()));
      }
    }
    if (!now.equals(known)) {
      write(now);
    }
  }

  /** Forgets a node that has left. */
  public void forget(NodeName node) {
    Map<String, SshSpec> known = read();
    if (known.remove(node.value()) != null) {
      write(known);
    }
  }

  private Map<String, SshSpec> read() {
    try {
      return Files.exists(file)
          ? JSON.readValue(Files.readString(file), new TypeReference<TreeMap<String, SshSpec>>() {})
          : new TreeMap<>();
    } catch (JacksonException torn) {
      return new TreeMap<>();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private void write(Map<String, SshSpec> logins) {
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      WholeFile.write(file, JSON.writeValueAsString(logins), "rw-r--r--");
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
