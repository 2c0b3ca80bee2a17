package dev.mainstay.cluster.facts;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A resolv.conf file of a host. {@code text} is empty if it does not exist. */
public record ResolvConf(String path, String text) {
  private static final String RESOLVED = "/run/systemd/resolve/resolv.conf";

  /** The kubelet passes on only this many nameservers. */
  private static final int PASSED_ON = 3;

  /**
   * The file that pods should use. systemd-resolved keeps the real nameservers in a file of its
   * own, which stays until the next boot after the service is stopped.
   */
  static ResolvConf ofPods(HostReport report, HostFacts.Installed installed) {
    String path = HostSettings.USUAL.resolvConf();
    ResolvConf usual = new ResolvConf(path, report.text(path).orElse(""));
    boolean isResolved =
        installed.isActive("systemd-resolved") || installed.isEnabled("systemd-resolved");
    return isResolved && usual.usable(report).isEmpty()
        ? report.text(RESOLVED).map(text -> new ResolvConf(RESOLVED, text)).orElse(usual)
        : usual;
  }

  public List<String> nameservers() {
    return text.lines().flatMap(line -> nameserver(line).stream()).toList();
  }

  private static Optional<String> nameserver(String line) {
    List<String> words = HostReport.words(line);
    return words.size() > 1 && words.getFirst().equals("nameserver")
        ? Optional.of(words.get(1))
        : Optional.empty();
  }

  static boolean isLoopback(String address) {
    return address.startsWith("127.") || address.equals("::1");
  }

  /**
   * Pods cannot reach a nameserver on the host's loopback or link, or one of an IP family that they
   * lack.
   */
  List<String> usable(HostReport report) {
    return nameservers().stream()
        .filter(address -> !isLoopback(address) && !address.startsWith("fe80:"))
        .filter(
            address -> report.one("pod-families").contains(address.contains(":") ? "ipv6" : "ipv4"))
        .toList();
  }

  /**
   * The content of {@link HostPaths#POD_RESOLV_CONF}. A new node gets that file if unusable
   * nameservers would crowd out others. A node that has a kubelet keeps the kind of file that it
   * has, because a change would restart the kubelet.
   */
  Optional<String> filtered(HostReport report) {
    Optional<String> config = report.text(NodeSetup.KUBELET_CONFIG);
    boolean isInUse =
        config.flatMap(NodeSetup::resolvConf).equals(Optional.of(HostPaths.POD_RESOLV_CONF));
    List<String> kept = usable(report).stream().limit(PASSED_ON).toList();
    if (kept.isEmpty()) {
      return isInUse ? report.text(HostPaths.POD_RESOLV_CONF) : Optional.empty();
    }
    if (!isInUse
        && (config.isPresent()
            || nameservers().stream().limit(PASSED_ON).toList().containsAll(kept))) {
      return Optional.empty();
    }
    List<String> left = new ArrayList<>(kept);
    StringBuilder content = new StringBuilder();
    for (String line : text.split("\n", -1)) {
      if (left.remove(nameserver(line).orElse(""))
          || line.matches("(?s)\\s*(search|domain|options)(\\s.*)?")) {
        content.append(line).append('\n');
      }
    }
    return Optional.of(content.toString());
  }
}
