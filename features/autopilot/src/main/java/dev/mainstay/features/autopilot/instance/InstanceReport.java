package dev.mainstay.features.autopilot.instance;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.SshPublicKey;
import dev.mainstay.ssh.Hosts;
import java.lang.module.ModuleDescriptor.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one host has of autopilot.
 *
 * @param authorized the masters' lines in authorized_keys of the {@code account}
 * @param isManaged whether a plan has given it the masters' keys
 * @param key the public key of its own instance
 * @param isRunning whether the current service is enabled and active
 * @param logins its copy of {@link Instance#LOGINS}; empty unless an instance is installed
 * @param sizes by the path of each file; empty unless the files were listed
 * @param digests the same for the small files
 */
record InstanceReport(
    NodeSpec host,
    String account,
    Optional<Integer> port,
    Set<String> authorized,
    boolean isManaged,
    Optional<String> key,
    boolean isRunning,
    String logins,
    Map<String, Long> sizes,
    Map<String, String> digests) {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Pattern OWN_JAR =
      Pattern.compile("mainstay-model-(\\d+(?:[.]\\d+)*)[^/]*[.]jar$");

  /** The reports of those {@code machines} that respond. {@code failed} gets the others. */
  static Map<NodeName, InstanceReport> query(
      Hosts hosts, List<NodeSpec> machines, boolean listsFiles, Map<NodeName, Failure> failed)
      throws InterruptedException {
    RemoteScripts remote = new RemoteScripts(hosts);
    return Logins.onEach(
        machines,
        failed,
        host ->
            parse(
                host,
                remote.read(
                    host,
                    "inspecting autopilot",
                    "autopilot/instance/inspect",
                    listsFiles ? List.of("files") : List.of(),
                    DEADLINE)));
  }

  static InstanceReport parse(NodeSpec host, String output) {
    HostReport lines = HostReport.parse(output);
    Map<String, Long> sizes = new HashMap<>();
    Map<String, String> digests = new HashMap<>();
    lines.all("size").stream()
        .map(line -> line.split(" ", 2))
        .forEach(words -> sizes.put(words[1], Long.parseLong(words[0])));
    lines.all("digest").stream()
        .map(line -> line.split("  ", 2))
        .forEach(words -> digests.put(words[1], words[0]));
    return new InstanceReport(
        host,
        lines.one("account"),
        lines.first("port").filter(port -> port.matches("\\d{1,5}")).map(Integer::valueOf),
        Set.copyOf(lines.all("authorized")),
        lines.has("managed"),
        lines.first("key").filter(key -> SshPublicKey.parse(key).isPresent()),
        lines.has("unit") && lines.one("state").equals("active"),
        KeyedLines.decodeOrEmpty(lines.one("logins")),
        sizes,
        digests);
  }

  /** The same host after its reset. */
  InstanceReport emptied() {
    return new InstanceReport(
        host, account, port, Set.of(), false, Optional.empty(), false, "", Map.of(), Map.of());
  }

  /** The version of its Mainstay, if the files were listed. */
  Optional<Version> version() {
    return versionOf(sizes.keySet().stream().filter(path -> path.startsWith("lib/")));
  }

  /** The version of the Mainstay that consists of these files. */
  static Optional<Version> versionOf(Stream<String> paths) {
    return paths
        .map(OWN_JAR::matcher)
        .filter(Matcher::find)
        .map(jar -> Version.parse(jar.group(1)))
        .max(Version::compareTo);
  }

  /** The entries of its bundle cache. */
  Set<String> cached() {
    return sizes.keySet().stream()
        .filter(path -> path.matches(Part.CACHE + "(\\w[\\w.+-]*/)+(manifest|files)[.]json"))
        .map(path -> path.substring(0, path.lastIndexOf('/')))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
