package dev.mainstay.features.adoption;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Controller;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeNaming;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;

/**
 * What an adoption will do to a cluster, one phrase for each item.
 *
 * @param warnings what Mainstay leaves to the owner
 */
public record AdoptionReport(List<String> changes, List<String> restarts, List<Problem> warnings) {
  static AdoptionReport of(ClusterSpec spec, KubeadmCluster cluster, Findings findings) {
    List<String> changes = new ArrayList<>();
    if (cluster.hasExpiredCertificates()) {
      changes.add("expired certificates are renewed");
    }
    changes.add("every node gets a local proxy, and a block with all node names in /etc/hosts");
    changes.add(
        "Mainstay's containerd, runc, kubelet and CNI plugins replace the running ones; packages"
            + " stay installed");
    changes.add(
        "the API server certificates get the name %s and keep their other names"
            .formatted(spec.domain().endpointName()));
    String endpoint = cluster.master().text("endpoint");
    if (!endpoint.equals("https://" + spec.endpoint())) {
      changes.add(
          "the cluster's endpoint changes from %s to https://%s"
              .formatted(endpoint, spec.endpoint()));
    }
    changes.add("etcd members address each other by name");
    changes.add("etcd listens on all addresses of the masters, on ports 2379 and 2380");
    String name = cluster.master().manifest(Controller.MANAGER.component()).flag("cluster-name");
    if (!name.equals(spec.name().value())) {
      changes.add(
          "kubeadm's clusterName changes from %s to %s; the controller managers get it as --cluster-name by the next upgrade"
              .formatted(name, spec.name()));
    }
    if (!cluster.master().manifest(PodManifest.API_SERVER).configurationFiles().isEmpty()) {
      changes.add(
          "the API servers use the files beside the cluster file, and no longer read the originals"
              + " on the masters");
    }
    changes.add("timers on the nodes back up etcd and renew certificates");
    List<String> restarts = new ArrayList<>();
    restarts.add("containerd and the kubelet, node by node; pods keep running");
    if (spec.network().hasKubeProxy()) {
      restarts.add("kube-proxy; Services keep working");
    }
    restarts.add("the control plane, on one master at a time");
    if (spec.network().dns().managed()) {
      restarts.add("one CoreDNS pod, if all of them run on the same node");
    }
    addNotes(spec, cluster, findings);
    return new AdoptionReport(changes, restarts, findings.require());
  }

  /** Adds what concerns the cluster as a whole. {@code spec} may have more masters than it. */
  static void addNotes(ClusterSpec spec, KubeadmCluster cluster, Findings findings) {
    KubeadmHost master = cluster.master();
    if (spec.masters().size() < 3) {
      findings.note(
          "masters",
          "with fewer than three masters, the API is unavailable while a master restarts",
          "To keep the API available, add empty hosts under `masters` in the cluster file before"
              + " you apply it. They join first.");
    }
    if (!master.servesApi()) {
      findings.note(
          "cluster",
          "the API does not respond because certificates have expired, so the nodes could not be"
              + " listed",
          Message.of(
              "Check that the cluster file has every node. If it does not, delete the file and run"
                  + " %s with the addresses of all nodes.",
              mainstay("adopt ADDRESS...")));
    }
    String endpoint = master.text("endpoint");
    if (cluster.hosts().stream().anyMatch(host -> host.texts().containsKey("released"))) {
      findings.note(
          "cluster",
          "Mainstay has managed this cluster before, and removes what only the earlier cluster file"
              + " specified",
          "Copy the keys `addons`, `containerd`, `dns`, `etcd.backup`, `host` and `virtualIP` from"
              + " the earlier file.");
    } else if (!endpoint.endsWith(spec.endpoint())
        && spec.masters().stream()
            .noneMatch(node -> endpoint.endsWith("//" + node.address().withPort(6443)))) {
      findings.note(
          "cluster",
          "nodes stop using %s, but existing kubeconfigs and some network plugins still do"
              .formatted(endpoint),
          "To keep that address for people, set `externalEndpoint`. Before you switch it off, point"
              + " its other clients elsewhere.");
    }
    String name = spec.domain().endpointName();
    if (spec.nodeNames() == NodeNaming.FULL) {
      findings.note(
          "cluster",
          name + " will resolve to 127.0.0.1 on the nodes",
          "Make sure that the hosts do not need another service with that name.");
    }
    String image = master.manifest(PodManifest.API_SERVER).image();
    if (!image.startsWith("registry.k8s.io/")) {
      findings.note(
          "cluster",
          "the control plane runs images such as %s, but new masters and upgrades use upstream's images"
              .formatted(image),
          "Mainstay copies them to the hosts. To fetch them from a mirror, set"
              + " `upstream.mirrors`.");
    }
  }
}
