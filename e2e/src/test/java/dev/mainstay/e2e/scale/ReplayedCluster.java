package dev.mainstay.e2e.scale;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.NodeSetup;
import dev.mainstay.cluster.hosts.files.HostFiles;
import dev.mainstay.cluster.network.pods.NetworkManifests;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Mutable (a cache): turns the recorded answers of a small cluster into those of a large one that
 * matches its cluster file. Masters play themselves, and the first worker plays every worker.
 */
final class ReplayedCluster {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SERVING_CERTIFICATE =
      "certificate /var/lib/kubelet/pki/kubelet-server-current.pem";
  private static final String PROBES = Scripts.script("checks/pods/probe");
  private static final String API_REQUESTS = Scripts.script("api/read");
  private static final Pattern PROBE_ID = Pattern.compile(" (\\d+),[a-z]+,");
  private static final String NOW = "@now@";
  private static final String HOSTS_FILE = "@hosts-file@\n";

  private final ClusterSpec real;
  private final ClusterSpec large;
  private final Recording recording;
  private final HostsBlock block;
  private final String peers;
  private final String peersDigest;
  private final Map<List<Object>, String> answers = new ConcurrentHashMap<>();
  private final Map<String, HostsFile> hostsFiles = new ConcurrentHashMap<>();

  ReplayedCluster(ClusterSpec real, ClusterSpec large, Recording recording) {
    this.real = real;
    this.large = large;
    this.recording = recording;
    this.block = HostsBlock.of(large);
    this.peers =
        large.nodes().stream()
            .sorted(Comparator.comparing(node -> node.name().value()))
            .map(node -> peer(node) + "\n")
            .collect(Collectors.joining("", "generation 1\n", ""));
    this.peersDigest = HostFile.sha256(peers);
  }

  /**
   * What {@code node} prints for {@code script}. {@code arguments} is the shell command that sets
   * them.
   */
  String answer(NodeSpec node, String script, String arguments)
      throws IOException, InterruptedException {
    // These answers depend on the requests, so they cannot be recorded. Every probe passes, and
    // every list is empty.
    if (script.equals(PROBES)) {
      return PROBE_ID
          .matcher(arguments)
          .results()
          .map(id -> id.group(1) + " passed\n")
          .collect(Collectors.joining());
    }
    if (script.equals(API_REQUESTS)) {
      return "{\"items\":[]}\n--200\n".repeat(20);
    }
    List<Object> key = List.of(node.name(), script.hashCode());
    String answer = answers.get(key);
    if (answer == null) {
      answer = adapted(node, recording.answer(model(node), script, arguments));
      answers.put(key, answer);
    }
    return answer.contains(NOW)
        ? answer
            .replace(NOW, String.valueOf(System.currentTimeMillis()))
            .replace(HOSTS_FILE, hostsFile(node, arguments))
        : answer;
  }

  private NodeSpec model(NodeSpec node) {
    return node.isMaster() ? real.node(node.name()).orElseThrow() : real.workers().getFirst();
  }

  private String adapted(NodeSpec node, String recorded) {
    if (recorded.contains("\nmachine-id ")) {
      return value(observation(node, recorded), SERVING_CERTIFICATE, der -> withAddress(der, node));
    }
    if (recorded.contains("\nentries ")) {
      return recorded.replaceAll("\nentries \\d+", "\nentries " + (large.nodes().size() - 1));
    }
    return recorded.startsWith("nodes ") || recorded.contains("\nnodes ")
        ? value(value(withPeers(recorded), "nodes", this::nodes), "description", this::description)
        : recorded;
  }

  /** Replaces the IPv4 address in a certificate. Mainstay does not check the signature. */
  private String withAddress(String base64, NodeSpec node) {
    String der = new String(Base64.getDecoder().decode(base64), ISO_8859_1);
    return Base64.getEncoder()
        .encodeToString(
            der.replace(encodedAddress(model(node)), encodedAddress(node)).getBytes(ISO_8859_1));
  }

  private static String encodedAddress(NodeSpec node) {
    return new String(InetAddress.ofLiteral(node.address().value()).getAddress(), ISO_8859_1);
  }

  private static String machineId(NodeSpec node) {
    return HostFile.sha256(node.name().value()).substring(0, 32);
  }

  private static String publicKey(NodeSpec node) {
    return encode(machineId(node));
  }

  private static String peer(NodeSpec node) {
    return node.name() + " " + publicKey(node) + " " + node.address();
  }

  private String withPeers(String recorded) {
    return value(
        recorded,
        "object /api/v1/namespaces/kube-system/configmaps/mainstay-wireguard 200",
        json ->
            ((ObjectNode) JSON.readTree(json))
                .set("data", JSON.createObjectNode().put("peers", peers))
                .toString());
  }

  private String observation(NodeSpec node, String ofModel) {
    NodeSpec model = model(node);
    String recorded =
        value(
            value(ofModel, "machine-id", _ -> machineId(node)),
            "hostname",
            _ -> node.name().value());
    HostFacts facts = HostFacts.parse(node.name(), "", recorded, 0, 0);
    hostsFiles.put(model.name().value(), facts.network().hostsFile());
    String clusterId = facts.identity().map(NodeIdentity::clusterId).orElseThrow();
    ProxyConfig.Mode mode = node.isMaster() ? ProxyConfig.Mode.SELF : ProxyConfig.Mode.OTHERS;
    ClusterSpec effective =
        EffectiveSpec.of(
            large, new ClusterFacts(Map.of(node.name(), facts), Map.of(), Optional.empty()));
    String answer =
        recorded
            .replace(model.address() + "\n", node.address() + "\n")
            .replace(" " + model.address() + " ", " " + node.address() + " ");
    for (HostFile file :
        HostFiles.of(
            effective, node, facts, clusterId, Optional.empty(), mode, Features.files(effective))) {
      String there = facts.installed().files().getOrDefault(file.path(), "");
      answer =
          answer.replace(
              "file " + there + " " + file.path() + "\n",
              "file " + file.sha256() + " " + file.path() + "\n");
      if (file.path().equals(NodeIdentity.PATH)) {
        answer = withText(answer, file.path(), text(file.path(), file.content()));
      }
    }
    // All workers would have the same second address.
    answer = answer.replaceAll("(?m)^(second-address .*|flannel-address .*:.*)\n", "");
    answer =
        value(
                value(answer, "wireguard-key", _ -> publicKey(node)),
                "wireguard-entry",
                _ -> peer(node))
            .replaceFirst(
                "(?m)^file \\w+(?= /etc/mainstay/wireguard-peers$)", "file " + peersDigest);
    answer = withText(answer, NodeSetup.ADDRESS, text(NodeSetup.ADDRESS, node.address() + "\n"));
    return withText(value(answer, "clock", _ -> NOW), "/etc/hosts", HOSTS_FILE);
  }

  /** As observe.sh prints it: without the block where the caller has that already. */
  private String hostsFile(NodeSpec node, String arguments) {
    HostsFile recorded = hostsFiles.getOrDefault(model(node).name().value(), new HostsFile(""));
    HostsFile file = recorded.withBlock(block, recorded.generation());
    if (!arguments.contains(block.lines().sha256())) {
      return text("/etc/hosts", file.text());
    }
    String[] around = file.frame().split("\uffff\n", -1);
    return text("before-hosts-block", around[0])
        + "hosts-block "
        + block.lines().sha256()
        + " -\n"
        + text("after-hosts-block", around[1]);
  }

  private String nodes(String recorded) {
    ObjectNode list = (ObjectNode) JSON.readTree(recorded);
    Map<String, String> byName = new ConcurrentHashMap<>();
    list.path("items")
        .forEach(item -> byName.put(item.at("/metadata/name").asString(), item.toString()));
    ArrayNode items = list.putArray("items");
    for (NodeSpec node : large.nodes()) {
      NodeSpec model = model(node);
      items.addRawValue(
          new RawValue(
              byName
                  .getOrDefault(real.kubernetesName(model).value(), "")
                  .replace(real.kubernetesName(model).value(), large.kubernetesName(node).value())
                  .replaceFirst("(?<=\"machineID\":\")[0-9a-f]+", machineId(node))
                  .replace(
                      '"' + model.address().value() + '"', '"' + node.address().value() + '"')));
    }
    return list.toString();
  }

  private String description(String recorded) {
    JsonNode configMap = JSON.readTree(recorded);
    JsonNode before = JSON.readTree(configMap.at("/data/cluster.json").asString());
    BundleCache bundles = BundleCache.ofUser(System.getenv());
    List<String> network =
        NetworkManifests.of(
            large, bundles.find(large.kubernetes(), Architecture.here()).orElseThrow());
    String manifest =
        new ClusterDescription(large, network).manifest(before.path("clusterId").asString());
    return ((ObjectNode) configMap).set("data", JSON.readTree(manifest).path("data")).toString();
  }

  /** Replaces the line that has the text called {@code name}. */
  private static String withText(String answer, String name, String line) {
    return answer.replaceFirst(
        "(?m)^" + Pattern.quote("text $'" + name + "\\n") + ".*\n", Matcher.quoteReplacement(line));
  }

  private static String value(String answer, String key, UnaryOperator<String> change) {
    Matcher line = Pattern.compile("(?m)^" + key + " (.*)$").matcher(answer);
    return line.find()
        ? answer.substring(0, line.start(1))
            + change.apply(line.group(1))
            + answer.substring(line.end(1))
        : answer;
  }

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /** The line of a report for a text without quotes or backslashes. */
  private static String text(String name, String content) {
    return "text $'" + (name + "\n" + content).replace("\n", "\\n") + "'\n";
  }
}
