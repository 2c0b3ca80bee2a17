package dev.mainstay.features.adoption;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Inspects the nodes of a kubeadm cluster over SSH, in parallel. Changes nothing. */
record InspectHosts(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofMinutes(3);

  /**
   * The hosts, in the order of {@code logins}.
   *
   * @throws Failure.Unreachable with {@code advice} if a login fails
   */
  List<KubeadmHost> all(List<NodeSpec> logins, String advice) throws InterruptedException {
    Map<NodeName, Failure> refused = Logins.refused(hosts, logins);
    if (!refused.isEmpty()) {
      throw Logins.unreachable(
          ObservationError.HOSTS_UNREACHABLE, List.copyOf(refused.values()), advice, true);
    }
    return FanOut.map(logins, this::one);
  }

  private KubeadmHost one(NodeSpec login) throws InterruptedException {
    String output = run(login, "adoption/inspect", List.of());
    KubeadmHost host = KubeadmHost.parse(login, output);
    if (host.name().isEmpty() || host.text("ca").isEmpty()) {
      throw new Failure.Failed(
          AdoptError.NOT_A_KUBEADM_NODE,
          login.label(),
          "this host is not a node of a kubeadm cluster",
          "Pass the address of one of the cluster's masters.");
    }
    List<String> files =
        List.copyOf(host.manifest(PodManifest.API_SERVER).configurationFiles().values());
    return files.isEmpty()
        ? host
        : KubeadmHost.parse(login, output + run(login, "adoption/read-files", files));
  }

  private String run(NodeSpec login, String script, List<String> arguments)
      throws InterruptedException {
    Output output = new RemoteScripts(hosts).look(login, script, arguments, DEADLINE);
    if (!output.isSuccess()) {
      // standard output contains secrets
      throw RemoteScripts.failure(
          login, "inspecting the host", new Output(output.exit(), "", output.stderr()));
    }
    return output.stdout();
  }
}
