package dev.mainstay.features.adoption;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.stored.StoredError;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds and inspects all nodes of a kubeadm cluster, and drafts its cluster file. Changes nothing.
 */
public record DiscoverCluster(Hosts hosts, Clock clock) {

  /**
   * A cluster file that is not written yet.
   *
   * @param files the files that it refers to, by relative path. They may contain secrets
   * @param logins for each node, the name under which its SSH host key was recorded
   */
  public record Draft(
      ClusterName name,
      String text,
      Map<String, String> files,
      Map<NodeName, NodeName> logins,
      AdoptionReport report) {
    @Override
    public String toString() {
      return name.value();
    }
  }

  /**
   * Drafts the cluster file.
   *
   * @param given a master, and any other nodes that cannot be found through the API
   * @param name replaces the name that kubeadm was given
   * @throws Failure.Refused with everything that prevents the adoption
   */
  public Draft discover(List<NodeSpec> given, Optional<ClusterName> name)
      throws InterruptedException {
    InspectHosts inspect = new InspectHosts(hosts);
    SshSpec ssh = given.getFirst().ssh().ofAnotherHost();
    Map<String, KubeadmHost> byName = new LinkedHashMap<>();
    inspect.all(given, "").forEach(host -> byName.putIfAbsent(host.name(), host));
    KubeadmHost master = new KubeadmCluster(List.copyOf(byName.values()), clock.instant()).master();
    requirePlainMaster(master);
    Findings findings = new Findings();
    List<NodeSpec> others = new ArrayList<>();
    for (ClusterApi.KubeNode node : master.nodes().values()) {
      if (!byName.containsKey(node.name())) {
        Optional<Address> address = Address.parse(node.internalIp());
        if (address.isPresent()) {
          others.add(new NodeSpec(nodeName(node.name()), Role.WORKER, address.get(), ssh));
        } else {
          findings.refuse(
              node.name(),
              "the Node has no internal IP address",
              "Repair the node, or delete it with `kubectl delete node`.");
        }
      }
    }
    inspect
        .all(
            others,
            "Mainstay must inspect every node. If a node has another address for SSH, add that"
                + " address to the command. If a node no longer exists, delete it with `kubectl"
                + " delete node`.")
        .forEach(host -> byName.putIfAbsent(host.name(), host));
    KubeadmCluster cluster = new KubeadmCluster(List.copyOf(byName.values()), clock.instant());
    DescribeCluster description = new DescribeCluster(cluster, findings);
    ClusterName chosen = name.orElseGet(description::kubeadmName);
    String text = description.text(chosen, description.domain(chosen), ClusterFileText.sshOf(ssh));
    ClusterSpec spec = decode(text, findings);
    Map<String, String> files = new TreeMap<>();
    description
        .files()
        .forEach((flag, content) -> files.put(ClusterFileText.apiServerFile(flag), content));
    Map<NodeName, NodeName> logins = new TreeMap<>();
    cluster.hosts().forEach(host -> logins.put(nodeName(host.name()), host.login().name()));
    return new Draft(chosen, text, files, logins, AdoptionReport.of(spec, cluster, findings));
  }

  private static NodeName nodeName(String kubernetesName) {
    return new NodeName(KubeadmCluster.shortName(kubernetesName));
  }

  private static void requirePlainMaster(KubeadmHost host) {
    if (!host.text("managed-cluster").isEmpty()) {
      throw new Failure.Failed(
          AdoptError.ALREADY_MANAGED,
          host.login().label(),
          "Mainstay already manages this host in the cluster " + host.text("managed-cluster"),
          Message.of(
              "To recreate its cluster file, run %s. To finish an interrupted adoption, add `adopt:"
                  + " sha256:%s` to that file and apply it.",
              mainstay("init --from-cluster ADDRESS"), host.text("ca")));
    }
    if (!host.isMaster()) {
      throw new Failure.Failed(
          StoredError.NOT_A_MASTER,
          host.login().label(),
          "this host is the worker " + host.name(),
          "Pass the address of a master. This worker connects to " + host.text("endpoint") + ".");
    }
  }

  /**
   * The cluster that a drafted file describes. Throws {@link Failure.Refused} if anything prevents
   * its adoption.
   */
  static ClusterSpec decode(String text, Findings findings) {
    Path file = Path.of("cluster.yaml");
    return valid(ClusterFile.decode(text, file, file), findings);
  }

  /** Throws {@link Failure.Refused} if a drafted file, or a file that it refers to, has errors. */
  public static ClusterSpec valid(ClusterFile.Decoded draft) {
    return valid(draft, new Findings());
  }

  private static ClusterSpec valid(ClusterFile.Decoded draft, Findings findings) {
    for (Problem problem : draft.problems().stream().filter(Problem::isError).toList()) {
      findings.refuse(
          "cluster",
          "a cluster file cannot express this setting: " + problem.what(),
          problem.code() == ClusterFileError.MANAGED_SETTING
              ? "Mainstay requires kubeadm's default. Existing data or tokens may depend on"
                  + " your value, so check the component's documentation before you change"
                  + " it. Alternatively, move the workloads to a new cluster."
              : Message.join(
                  " ",
                  List.of("Change the setting in the running cluster first.", problem.remedy())));
    }
    findings.require();
    return draft.spec().orElseThrow();
  }
}
