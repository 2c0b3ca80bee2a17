package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Shell;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Pure: finds what keeps pods from working in the state of one node.
 *
 * @param peers how many other nodes flannel must have a route to
 */
record NodeDefects(NodeInspection seen, long peers) {
  /** flannel needs a moment to write its routes and files. */
  private static final int FLANNEL_START_SECONDS = 5;

  /** Fewer addresses may belong to pods that are starting. */
  private static final int NOTABLE_LEAK = 32;

  private record CniConfiguration(List<Map<String, Object>> plugins) {}

  static List<NodeDefects> of(List<NodeInspection> nodes) {
    long withFlannel = nodes.stream().filter(node -> !node.kube().flannelIp().isEmpty()).count();
    return nodes.stream().map(node -> new NodeDefects(node, withFlannel - 1)).toList();
  }

  Stream<Problem> problems() {
    return Stream.of(
            seen.all("read-only").stream().distinct().map(this::readOnly),
            flannelDamage()
                .filter(_ -> hasFlannelStarted())
                .map(damage ->
                    Problem.error(
                        OutcomeError.POD_NETWORK_DAMAGED,
                        seen.name(),
                        "the pod network is damaged: " + damage,
                        ClusterHealth.REPAIR))
                .stream(),
            addresses().stream())
        .flatMap(Function.identity());
  }

  private Problem readOnly(String mount) {
    return Problem.error(
        OutcomeError.FILE_SYSTEM_READ_ONLY,
        seen.name(),
        "the file system at %s is read-only, so no pod can start".formatted(mount),
        "Look for disk errors in the kernel log of the host, and repair the file system if there are any. Otherwise, run `mount -o remount,rw %s` on the host."
            .formatted(Shell.word(mount)));
  }

  boolean hasFlannelStarted() {
    return seen.number("flannel-age") >= FLANNEL_START_SECONDS;
  }

  /** What is missing of the things that flannel writes only when it starts. */
  Optional<String> flannelDamage() {
    if (seen.all("cni").isEmpty()) {
      return Optional.empty();
    }
    if (GoJson.tryRead(seen.all("cni").getFirst(), CniConfiguration.class)
        .filter(file -> !file.plugins().isEmpty())
        .isEmpty()) {
      return Optional.of("/etc/cni/net.d/00-mainstay-flannel.conflist is missing or invalid");
    }
    // containerd does not notice a file that was moved into the directory. The kubelet's report can
    // lag behind a start.
    if (seen.kube().awaitsNetwork() && seen.number("flannel-age") > 30) {
      return Optional.of("containerd has not loaded the CNI configuration");
    }
    if (seen.all("subnet").isEmpty()) {
      return Optional.of("/run/flannel/subnet.env is missing");
    }
    for (String line : seen.all("tunnel")) {
      String[] words = line.split(" ", 2);
      String published =
          seen.kube()
              .marks()
              .annotations()
              .get(
                  "flannel.alpha.coreos.com/backend"
                      + (words[0].contains("v6") ? "-v6" : "")
                      + "-data");
      if (published != null && !published.contains(words[1])) {
        return Optional.of(words[0] + " has another MAC address than the other nodes send to");
      }
    }
    return seen.all("entries").stream()
        .map(line -> line.split(" ", 2))
        .filter(words -> Long.parseLong(words[0]) < peers)
        .findFirst()
        .map(words ->
            "the node has %s of %d %s to the pods of other nodes"
                .formatted(words[0], peers, words[1]));
  }

  /** How many IPv4 addresses are reserved for no pod. An IPv6 range is too large to run out. */
  long leaked() {
    return seen.all("leaked").stream().filter(address -> !address.contains(":")).count();
  }

  /** The network, the gateway and the broadcast address are not available to pods. */
  private boolean isExhausted() {
    return seen.kube().podNetworks().stream()
        .flatMap(range -> Cidr.parse(range).stream())
        .anyMatch(range ->
            !range.isIpv6() && seen.number("reserved") >= (1L << (32 - range.prefix())) - 3);
  }

  boolean hasLeak() {
    return leaked() >= (isExhausted() ? 1 : NOTABLE_LEAK);
  }

  private Optional<Problem> addresses() {
    if (!hasLeak()) {
      return Optional.empty();
    }
    return Optional.of(
        isExhausted()
            ? Problem.error(
                OutcomeError.POD_ADDRESSES_EXHAUSTED,
                seen.name(),
                "no pod can start, because %d pod addresses are still reserved for deleted pods and none is free"
                    .formatted(leaked()),
                ClusterHealth.REPAIR)
            : Problem.warning(
                OutcomeError.POD_ADDRESSES_LEAKED,
                seen.name(),
                "%d pod addresses are still reserved for deleted pods".formatted(leaked()),
                ClusterHealth.REPAIR));
  }
}
