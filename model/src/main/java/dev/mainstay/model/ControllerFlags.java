package dev.mainstay.model;

import dev.mainstay.model.YamlFile.Value;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Reads the flags of kube-controller-manager or kube-scheduler. */
final class ControllerFlags {
  // what kubeconfigs, certificates, probes and the cluster's networks are made to match; and that
  // only one of them works at a time
  private static final Set<String> OWN =
      Set.of(
          "allocate-node-cidrs",
          "authentication-kubeconfig",
          "authorization-kubeconfig",
          "client-ca-file",
          "cluster-cidr",
          "cluster-name",
          "cluster-signing-cert-file",
          "cluster-signing-key-file",
          "kubeconfig",
          "leader-elect",
          "leader-elect-resource-name",
          "leader-elect-resource-namespace",
          "master",
          "requestheader-client-ca-file",
          "root-ca-file",
          "secure-port",
          "service-account-private-key-file",
          "service-cluster-ip-range");

  private ControllerFlags() {}

  /** The flags under {@code value}, without dashes. */
  static Map<String, String> read(YamlFile yaml, Value value) {
    Map<String, String> flags = new HashMap<>();
    yaml.entries(value)
        .forEach((flag, entry) -> {
          if (flag.startsWith("-")) {
            yaml.error(entry, "a flag is written without dashes", "");
          } else if (!flag.matches("[a-z0-9][a-z0-9-]*")) {
            yaml.error(entry, "is not the name of a flag", "write it as in --help: bind-address");
          } else if (OWN.contains(flag)) {
            yaml.refuseOwn(entry, flag);
          } else if (flag.startsWith("node-cidr-mask-size")) {
            yaml.error(entry, "each node has a /24 of network.pods, or a /64", "leave it out");
          } else if (flag.equals("config")) {
            yaml.error(entry, "only kube-apiserver gets files from this machine", "leave it out");
          } else {
            yaml.text(entry).ifPresent(text -> flags.put(flag, text));
          }
          if (flag.equals("bind-address")
              && !Controller.BIND_ADDRESSES.contains(flags.getOrDefault(flag, "127.0.0.1"))) {
            yaml.error(
                entry,
                "must be an address that all masters have",
                "write 0.0.0.0 or \"::\" to let other hosts read its metrics");
          }
        });
    return flags;
  }
}
