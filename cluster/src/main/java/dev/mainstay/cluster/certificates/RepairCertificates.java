package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Restores a node's CA and service account files from a copy, and reissues its other files. */
record RepairCertificates(ClusterSpec spec, RemoteScripts remote) {
  private static final Duration DEADLINE = Duration.ofMinutes(12);

  void repair(CertificateAction.Repair repair) throws InterruptedException {
    NodeSpec node = repair.node();
    StringBuilder files = new StringBuilder();
    if (!repair.stale().isEmpty()) {
      // This comes first, so that the next plan still restarts them after an interruption.
      files.append(
          new HostFile(
                  "/var/lib/mainstay/stale-keys", "600", String.join("\n", repair.stale()) + "\n")
              .line());
    }
    for (Map.Entry<String, NodeSpec> file : repair.shared().entrySet()) {
      files.append(
          remote.run(
              file.getValue(),
              "reading " + file.getKey(),
              "certificates/shared-files",
              // A master without this key has probably lost the whole directory.
              file.getKey().endsWith("/sa.key")
                  ? List.of(file.getKey(), "control-plane")
                  : List.of(file.getKey()),
              DEADLINE));
    }
    if (node.isMaster()) {
      files.append(
          new HostFile("/run/mainstay/repair.yaml", "600", KubeadmConfig.ofCluster(spec, node))
              .line());
    }
    String endpoint = "https://" + spec.endpoint();
    List<String> arguments =
        new ArrayList<>(List.of(node.isMaster() ? "https://127.0.0.1:6443" : endpoint, endpoint));
    arguments.addAll(repair.reissued());
    remote.feed(
        node,
        "replacing damaged certificates",
        "certificates/repair",
        Secret.of(files.toString()),
        arguments,
        DEADLINE);
  }
}
