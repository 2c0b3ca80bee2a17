package dev.mainstay.cluster.checks.pods;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.model.Address;
import java.util.List;
import java.util.Optional;

/**
 * The network of a running pod.
 *
 * @param pid a process in its network namespace
 * @param isPlain whether the pod has no firewall rules, interfaces or kernel of its own
 */
record Sandbox(
    int pid,
    boolean isPlain,
    String namespace,
    String name,
    List<Address> addresses,
    List<Address> nameservers) {
  /** A file in /var/lib/cni/results. */
  private record Cached(List<List<String>> cniArgs, Capabilities capabilityArgs, Result result) {
    String argument(String key) {
      return cniArgs.stream()
          .filter(pair -> pair.indexOf(key) == 0)
          .map(List::getLast)
          .findFirst()
          .orElse("");
    }
  }

  private record Capabilities(Dns dns) {}

  private record Dns(@JsonProperty("Servers") List<String> servers) {}

  private record Result(List<Ip> ips) {}

  private record Ip(String address) {}

  /** Reads {@code PID PLAIN JSON}; empty if the file was being written. */
  static Optional<Sandbox> parse(String line) {
    if (!line.matches("(?s)\\d{1,9} \\w+ .+")) {
      return Optional.empty();
    }
    String[] words = line.split(" ", 3);
    return GoJson.tryRead(words[2], Cached.class)
        .map(cached ->
            new Sandbox(
                Integer.parseInt(words[0]),
                words[1].equals("yes"),
                cached.argument("K8S_POD_NAMESPACE"),
                cached.argument("K8S_POD_NAME"),
                addresses(cached.result().ips().stream().map(Ip::address).toList()),
                addresses(cached.capabilityArgs().dns().servers())));
  }

  static List<Address> addresses(List<String> texts) {
    return texts.stream()
        .flatMap(text -> Address.parse(text.replaceFirst("/.*", "")).stream())
        .toList();
  }

  boolean isCoreDns() {
    return namespace.equals("kube-system") && name.startsWith("coredns-");
  }
}
