package dev.mainstay.server.setup;

import static dev.mainstay.model.yaml.YamlEdits.quoted;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.HostNames;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.SshSpec;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import java.util.List;

/**
 * What the user has entered in the first step. It is a stored format.
 *
 * @param masters for an adoption: a master, and any nodes that have another address for SSH
 * @param pods the pod network; empty for the default, as is {@code services}
 */
public record HostsForm(
    boolean adopts,
    String name,
    String version,
    List<String> masters,
    List<String> workers,
    String user,
    long port,
    String pods,
    String services) {
  public static HostsForm blank(boolean adopts) {
    return new HostsForm(
        adopts,
        "",
        KubernetesVersion.DEFAULT.toString(),
        List.of(),
        List.of(),
        SshSpec.DEFAULT_USER,
        SshSpec.DEFAULT_PORT,
        "",
        "");
  }

  /** Most values are checked later, by validating {@link #files}. */
  static HostsForm of(Input input) {
    List<String> masters = addresses(input, "masters");
    if (masters.isEmpty()) {
      throw Rejected.invalid("the address of a master is missing", "Enter at least one.");
    }
    return new HostsForm(
        input.flag("adopts"),
        input.text("name"),
        input.optional("version").orElse(KubernetesVersion.DEFAULT.toString()),
        masters,
        addresses(input, "workers"),
        input.text("user"),
        input.number("port").orElse((long) SshSpec.DEFAULT_PORT),
        input.optional("pods").orElse(""),
        input.optional("services").orElse(""));
  }

  private static List<String> addresses(Input input, String field) {
    List<String> addresses = input.words(field);
    for (String address : addresses) {
      if (Address.parse(address).isEmpty() && !HostNames.isNameOrAlias(address)) {
        throw Rejected.invalid(
            "\"" + address + "\" is not an IP address or a DNS name",
            "Enter one address on each line, without a user or a port.");
      }
    }
    return addresses;
  }

  /** The files of a new cluster. An adoption uses them only to log in. */
  FileSet files() {
    StringBuilder text =
        new StringBuilder(
            "apiVersion: %s\nkind: Cluster\nname: %s\nkubernetes: %s\nssh: {user: %s, port: %s}\n"
                .formatted(
                    ClusterFile.API_VERSION, quoted(name), quoted(version), quoted(user), port));
    if (!pods.isEmpty() || !services.isEmpty()) {
      text.append("network:\n").append(range("pods", pods)).append(range("services", services));
    }
    // An adoption may list any number of nodes, and finds out their roles itself.
    List<String> first = adopts ? masters.subList(0, 1) : masters;
    List<String> others = adopts ? masters.subList(1, masters.size()) : workers;
    text.append(nodes("masters", first, others.isEmpty())).append(nodes("workers", others, false));
    return FileSet.EMPTY.withClusterFile(text.toString());
  }

  private static String range(String key, String cidr) {
    return cidr.isEmpty() ? "" : "  " + key + ": " + quoted(cidr) + "\n";
  }

  private static String nodes(String group, List<String> addresses, boolean removesTaints) {
    StringBuilder text = new StringBuilder(addresses.isEmpty() ? "" : group + ":\n");
    for (int i = 0; i < addresses.size(); i++) {
      String address = quoted(addresses.get(i));
      text.append(
          "  %s%s: %s\n"
              .formatted(
                  group.charAt(0),
                  i + 1,
                  removesTaints ? "{address: " + address + ", taints: []}" : address));
    }
    return text.toString();
  }
}
