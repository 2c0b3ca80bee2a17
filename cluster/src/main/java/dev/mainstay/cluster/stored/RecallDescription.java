package dev.mainstay.cluster.stored;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Reads the stored configuration from a master, for a control machine that has lost its files.
 * Changes nothing.
 */
public record RecallDescription(Hosts hosts) {
  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Pattern FILE =
      Pattern.compile("(network|apiserver)-([0-9]{1,3}\\.yaml|[a-z-]{1,60})");
  private static final Set<String> KEYS = Set.of("node", "hosts", "description");

  /**
   * The recovered configuration.
   *
   * @param node the short name of the master that provided it
   * @param file the text of the cluster file, without the settings that were specific to the lost
   *     machine
   * @param files the files that it refers to, by relative path
   */
  public record Recalled(
      String cluster, String node, String file, Map<String, String> files, String clusterId) {}

  /**
   * Asks the master at {@code host}.
   *
   * @param host any name will do
   * @throws Failure.Failed if it is no master of a cluster of ours, its API does not answer, or its
   *     answer is torn
   */
  public Recalled recall(NodeSpec host) throws InterruptedException {
    Output output = new RemoteScripts(hosts).look(host, "stored/description", List.of(), SHORT);
    Map<String, String> parts = parts(host, output);
    Optional<NodeIdentity> identity = NodeIdentity.parse(parts.getOrDefault("node", ""));
    if (identity.isEmpty()) {
      throw new Failure.Failed(
          StoredError.NOT_A_MASTER,
          host.address() + ": this host is not a node of a cluster that Mainstay created",
          "Pass the address of one of the cluster's masters.");
    }
    if (!identity.get().role().equals("master")) {
      throw new Failure.Failed(
          StoredError.NOT_A_MASTER,
          "%s: this host is a worker (node %s in cluster %s), but only a master can provide the stored configuration"
              .formatted(host.address(), identity.get().node(), identity.get().cluster()),
          "Pass the address of a master. This worker's /etc/hosts lists these nodes: "
              + listedNodes(parts)
              + ".");
    }
    JsonNode data = ClusterDescription.tree(parts.getOrDefault("description", "")).path("data");
    String stored = data.path("cluster.json").asString("");
    StoredFormat.refuseNewer(stored);
    String file = ClusterDescription.tree(stored).path("file").asString("");
    if (file.isEmpty()) {
      throw new Failure.Failed(
          StoredError.STORED_CONFIGURATION_UNAVAILABLE,
          "%s: the master %s of the cluster %s cannot provide the stored configuration: %s"
              .formatted(
                  host.address(),
                  identity.get().node(),
                  identity.get().cluster(),
                  output.tail(2).isEmpty()
                      ? "none was found in the ConfigMap kube-system/mainstay"
                      : output.tail(2)),
          Message.of(
              "Try another master. If etcd has lost its quorum, run %s to create a template of the"
                  + " cluster file, and fill it in yourself. This master's /etc/hosts lists these"
                  + " nodes: %s.",
              mainstay("init"), listedNodes(parts)));
    }
    Map<String, String> files = new LinkedHashMap<>();
    data.forEachEntry((key, content) -> {
      // a path beside the file is made of it, and a host is not trusted with more
      Matcher name = FILE.matcher(key);
      if (name.matches()) {
        files.put(name.group(1) + "/" + name.group(2), content.asString(""));
      }
    });
    return new Recalled(
        identity.get().cluster(), identity.get().node(), file, files, identity.get().clusterId());
  }

  /** The nodes in the host's /etc/hosts, as in {@code m1 (192.0.2.11), m2 (192.0.2.12)}. */
  private static String listedNodes(Map<String, String> parts) {
    Map<String, String> addresses = new HostsFile(parts.getOrDefault("hosts", "")).addresses();
    if (addresses.isEmpty()) {
      return "none";
    }
    return addresses.entrySet().stream()
        .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
        .collect(Collectors.joining(", "));
  }

  /** What {@code description.sh} printed, by its keys; other lines are nobody's. */
  private static Map<String, String> parts(NodeSpec host, Output output) {
    if (output.stdout().lines().noneMatch("end"::equals)) {
      throw new Failure.Failed(
          StoredError.HOST_RESPONSE_INVALID,
          "%s: the response is truncated: %s"
              .formatted(
                  host.address(),
                  output.tail(2).isEmpty() ? "exit status " + output.exit() : output.tail(2)),
          "Run the same command again, or pass the address of another master.");
    }
    Map<String, String> parts = new HashMap<>();
    for (String line : output.stdout().lines().toList()) {
      String[] words = line.split(" ", 2);
      if (words.length == 2 && KEYS.contains(words[0])) {
        parts.put(words[0], decoded(host, words[0], words[1]));
      }
    }
    return parts;
  }

  private static String decoded(NodeSpec host, String key, String base64) {
    try {
      return KeyedLines.decode(base64);
    } catch (IllegalArgumentException torn) {
      throw new Failure.Failed(
          StoredError.HOST_RESPONSE_INVALID,
          "%s: the \"%s\" part of the response is not valid base64: %s"
              .formatted(host.address(), key, base64),
          "Check whether root's shell profile on that host prints anything, then run the same"
              + " command again.");
    }
  }
}
