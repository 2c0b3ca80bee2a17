package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Plans the replacement of damaged files under {@code /etc/kubernetes}. A pure function. CA and
 * service account files are copied from a node that has them, because new ones would invalidate
 * every certificate or token. All other files are reissued. These steps run in parallel. Components
 * that must restart afterwards do so on one master at a time.
 *
 * @param contested the files that are not copied, because the masters have different versions
 * @param problems receives an error for each file that cannot be replaced
 */
record PlanRepairs(
    ClusterSpec spec,
    Map<NodeName, HostCertificates> seen,
    Set<String> contested,
    List<Problem> problems) {
  static final String PHASE = "certificates/repair";
  static final String KUBELET_CONF = "/etc/kubernetes/kubelet.conf";

  /** One step for each node that has a file to replace. */
  List<Step<Action>> steps() {
    return spec.nodes().stream().flatMap(node -> step(node).stream()).toList();
  }

  /**
   * One step for each of {@code members} that must restart to see its keys, in sequence. Call it
   * after {@link #steps}: a master with a file that cannot be replaced would not start again.
   */
  List<Step<Action>> restarts(List<NodeSpec> members, Set<String> repaired) {
    List<Step<Action>> steps = new ArrayList<>();
    Set<String> after = new HashSet<>(repaired);
    for (NodeSpec master : members) {
      Set<String> components = of(master).damage().staleAfterRepair();
      components.addAll(of(master).keys().staleComponents());
      if (components.isEmpty()
          || problems.stream().anyMatch(problem -> problem.where().equals(master.name().value()))) {
        continue;
      }
      components.add("kube-apiserver");
      List<NodeSpec> others =
          members.stream()
              .filter(other -> !other.equals(master) && seen.containsKey(other.name()))
              .toList();
      steps.add(
          Steps.onNode(
              "certificates/restart",
              master,
              StepReason.CERTIFICATE_DAMAGED,
              "restart %s to load the restored keys".formatted(String.join(", ", components)),
              others.size() >= Quorum.of(members.size())
                  ? Disruption.NODE
                  : Disruption.CONTROL_PLANE,
              after,
              new CertificateAction.Restart(
                  master, List.copyOf(components), others, members.size())));
      after.add(steps.getLast().id());
    }
    return steps;
  }

  /** Whether {@code master} can sign with {@code authority} once its files are repaired. */
  boolean canSign(NodeSpec master, KubeadmCertificate.Authority authority) {
    return Stream.of(authority.certificate(), authority.key())
        .allMatch(file ->
            hasIntact(master, file)
                || (of(master).damage().has(file) && source(master, file).isPresent()));
  }

  private HostCertificates of(NodeSpec node) {
    return seen.getOrDefault(node.name(), HostCertificates.NONE);
  }

  private Optional<Step<Action>> step(NodeSpec node) {
    Damage damage = of(node).damage();
    if (damage.files().isEmpty()) {
      return Optional.empty();
    }
    Map<String, NodeSpec> shared = new TreeMap<>();
    for (String file : damage.files().keySet()) {
      if (Damage.isShared(file)) {
        source(node, file)
            .ifPresentOrElse(
                source -> shared.put(file, source),
                () ->
                    problems.add(
                        Problem.error(
                            CertificateError.CA_FILE_LOST,
                            node.name().value(),
                            damage.describe(file::equals)
                                + ", and no reachable node has an intact copy",
                            "Restore the file from a backup of /etc/kubernetes/pki. Generating a"
                                + " new file would invalidate the cluster's certificates or"
                                + " tokens.")));
      }
    }
    List<String> reissued = new ArrayList<>();
    for (KubeadmCertificate name : KubeadmCertificate.values()) {
      if (damage.has(name) && canSign(node, name.authority())) {
        reissued.add(name.word());
      } else if (damage.has(name)) {
        problems.add(
            Problem.error(
                CertificateError.CA_KEY_MISSING,
                node.name().value(),
                "the %s certificate is damaged, and this master cannot reissue it without an intact CA certificate and CA key (%s)"
                    .formatted(name.word(), name.authority().key()),
                "Issue a new certificate on the machine that has the CA key, and copy the new"
                    + " certificate to this master."));
      }
    }
    String ca = KubeadmCertificate.Authority.CLUSTER.certificate();
    if (damage.has(KUBELET_CONF) && (!damage.has(ca) || shared.containsKey(ca))) {
      reissued.add("kubelet.conf");
    }
    if (shared.isEmpty() && reissued.isEmpty()) {
      return Optional.empty();
    }
    List<String> parts = new ArrayList<>();
    shared.forEach((file, source) ->
        parts.add(
            "restore %s from %s"
                .formatted(file, source.equals(node) ? "a copy on the host" : source.name())));
    if (!reissued.isEmpty()) {
      parts.add("reissue " + String.join(", ", reissued));
    }
    return Optional.of(
        Steps.onNode(
            PHASE,
            node,
            StepReason.CERTIFICATE_DAMAGED,
            "%s, and restart the kubelet (%s)"
                    .formatted(
                        String.join(", ", parts), damage.describe(file -> file.startsWith("/etc/")))
                + PlanRenewal.adminClients(reissued),
            Disruption.NODE,
            Set.of(),
            new CertificateAction.Repair(node, shared, reissued, damage.staleAfterRepair())));
  }

  /**
   * The node to copy {@code file} from. A master never takes it from a worker: whoever controls a
   * worker must not choose the CA that the control plane trusts.
   */
  private Optional<NodeSpec> source(NodeSpec node, String file) {
    if (contested.contains(file)) {
      return Optional.empty();
    }
    return spec.masters().stream()
        .filter(master -> hasIntact(master, file))
        .findFirst()
        .or(() ->
            Stream.concat(Stream.of(node), spec.masters().stream())
                .filter(one -> of(one).damage().spares().contains(file))
                .findFirst());
  }

  private boolean hasIntact(NodeSpec master, String file) {
    HostCertificates host = of(master);
    // A master that has joined has the service account files, unless it reports them as damaged.
    boolean exists =
        file.contains("/sa.")
            ? host.of(KubeadmCertificate.APISERVER).isPresent()
            : host.onDisk().containsKey(file) || host.authorityKeys().contains(file);
    return exists && !host.damage().has(file);
  }
}
