package dev.mainstay.cluster.certificates.serving;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.model.Address;
import dev.mainstay.model.KubernetesName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The names and addresses that Nodes report, such as a second IP address or those that a controller
 * has added. A kubelet requests its serving certificate for all of them. It can also write them
 * itself, so one counts only if nothing else in the cluster is known by it.
 *
 * @param nodesByName the Kubernetes names of the Nodes that list each name or address
 * @param reserved the names of the API server's certificate
 */
record ReportedNames(Map<String, Set<String>> nodesByName, List<String> reserved) {
  static final ReportedNames NONE = new ReportedNames(Map.of(), List.of());
  static final String SCRIPT = "certificates/serving/reported-names";

  private static final Pattern DNS_NAME = Pattern.compile("DNS:[a-z0-9.-]*[a-z0-9-]");
  private static final Pattern OF_WORKLOAD = Pattern.compile("DNS:(.*[.])?(svc|pod)([.].*)?");

  /** Reads the output of {@link #SCRIPT}; without the API server's names, no name counts. */
  static ReportedNames parse(String output) {
    Optional<Certificate> apiServer = output.lines().findFirst().flatMap(Certificate::decode);
    if (apiServer.isEmpty()) {
      return NONE;
    }
    Map<String, Set<String>> nodes = new HashMap<>();
    output
        .lines()
        .skip(1)
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length == 2)
        .forEach(words ->
            nodes
                .computeIfAbsent(
                    Address.parse(words[1])
                        .map(address -> "IP:" + address)
                        .orElse("DNS:" + words[1]),
                    _ -> new HashSet<>())
                .add(words[0]));
    return new ReportedNames(
        nodes, apiServer.get().names().stream().map(ReportedNames::normalized).toList());
  }

  /** {@code DNS:name} or {@code IP:address}, with one spelling for each IPv6 address. */
  static String normalized(String name) {
    return name.startsWith("IP:")
        ? Address.parse(name.substring("IP:".length())).map(address -> "IP:" + address).orElse(name)
        : name;
  }

  /** The names that the status of {@code node} lists. */
  List<String> of(KubernetesName node) {
    return nodesByName.entrySet().stream()
        .filter(entry -> entry.getValue().contains(node.value()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Whether only {@code node} lists {@code name}, and it is no name of a workload. Only a master
   * may have a name of the API server.
   */
  boolean belongsTo(KubernetesName node, boolean isMaster, String name) {
    String plain = normalized(name);
    return nodesByName.getOrDefault(plain, Set.of()).equals(Set.of(node.value()))
        && (plain.startsWith("IP:")
            || (DNS_NAME.matcher(plain).matches() && !OF_WORKLOAD.matcher(plain).matches()))
        && (isMaster
            || reserved.stream()
                .noneMatch(other ->
                    other.startsWith("DNS:*")
                        ? plain.endsWith(other.substring("DNS:*".length()))
                        : plain.equals(other)));
  }
}
