package dev.mainstay.cluster.causes;

import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.checks.pods.OutcomeError;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.network.NetworkError;
import dev.mainstay.cluster.network.wireguard.WireGuardError;
import dev.mainstay.cluster.nodes.repair.NodeRepairError;
import dev.mainstay.cluster.nodes.settings.KubeadmObjects;
import dev.mainstay.cluster.objects.ObjectError;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;

/**
 * Which problems explain that pods do not start or cannot connect. The first rule that matches
 * wins.
 */
final class OutcomeCauses {
  /**
   * {@code isLocal} says whether the cause must be reported at the same place as its consequence.
   */
  record Rule(Set<ErrorCode> consequences, boolean isLocal, List<ErrorCode> causes) {}

  static final List<Rule> RULES =
      List.of(
          new Rule(
              Set.of(OutcomeError.PODS_NOT_STARTING, StatusError.COMPONENT_UNHEALTHY),
              true,
              List.of(
                  OutcomeError.FILE_SYSTEM_READ_ONLY,
                  OutcomeError.POD_NETWORK_DAMAGED,
                  OutcomeError.SYSTEM_POD_FAILING)),
          new Rule(
              Set.of(OutcomeError.PODS_NOT_STARTING),
              true,
              List.of(HostError.DISK_FULL, OutcomeError.POD_ADDRESSES_EXHAUSTED)),
          new Rule(
              Set.of(
                  OutcomeError.PODS_UNREACHABLE,
                  StatusError.SERVICES_UNREACHABLE,
                  OutcomeError.DNS_FAILING),
              true,
              List.of(
                  WireGuardError.WIREGUARD_DOWN,
                  StatusError.KERNEL_PARAMETER_CHANGED,
                  OutcomeError.POD_NETWORK_DAMAGED,
                  StatusError.POD_OUTSIDE_NETWORK,
                  OutcomeError.PODS_UNREACHABLE)),
          new Rule(
              Set.of(StatusError.SERVICES_UNREACHABLE, OutcomeError.DNS_FAILING),
              true,
              List.of(OutcomeError.SERVICE_RULES_OUTDATED, StatusError.SERVICES_UNREACHABLE)),
          new Rule(
              Set.of(OutcomeError.DNS_FAILING, OutcomeError.SYSTEM_POD_FAILING),
              true,
              List.of(StatusError.COREDNS_CRASHING)),
          new Rule(
              Set.of(OutcomeError.DNS_FAILING), true, List.of(StatusError.COMPONENT_UNHEALTHY)),
          new Rule(
              Set.of(OutcomeError.DNS_FAILING, StatusError.SERVICES_UNREACHABLE),
              false,
              List.of(ObservationError.SERVICE_PROXY_MISSING)),
          new Rule(
              Set.of(OutcomeError.DNS_FAILING),
              false,
              List.of(
                  OutcomeError.PODS_UNREACHABLE,
                  OutcomeError.POD_NETWORK_DAMAGED,
                  StatusError.SERVICES_UNREACHABLE)),
          new Rule(Set.of(OutcomeError.PODS_NOT_SCHEDULED), true, List.of(OutcomeError.NO_LEADER)));

  /** The problems that are about something that a person has deleted or replaced. */
  static final Set<ErrorCode> DAMAGE =
      Set.of(
          HostError.ETCD_DATA_LOST,
          ObjectError.OBJECT_DAMAGED,
          NetworkError.DNS_SCALED_TO_ZERO,
          NodeRepairError.NODE_FILE_LOST,
          NodeRepairError.NODE_REGISTERED_AGAIN,
          NodeRepairError.NODE_WAS_RESET,
          CertificateError.CERTIFICATE_FILE_DAMAGED);

  /** What such damage causes at its own place. */
  static final Set<ErrorCode> OF_DAMAGE =
      Set.of(
          StatusError.COMPONENT_DOWN,
          StatusError.COMPONENT_UNHEALTHY,
          StatusError.COREDNS_CRASHING,
          StatusError.KUBELET_UNREACHABLE,
          StatusError.UNIT_NOT_RUNNING,
          HostError.ETCD_CRASHING,
          OutcomeError.PODS_NOT_STARTING,
          OutcomeError.SYSTEM_POD_FAILING);

  private static final Set<ErrorCode> WITHOUT_POD_NETWORK =
      Set.of(
          OutcomeError.DNS_FAILING,
          OutcomeError.POD_NETWORK_DAMAGED,
          OutcomeError.PODS_NOT_STARTING,
          OutcomeError.PODS_UNREACHABLE,
          StatusError.SERVICES_UNREACHABLE);

  private OutcomeCauses() {}

  /** What {@code damage} causes anywhere in the cluster. */
  static Set<ErrorCode> consequencesOf(Problem damage, List<NodeSpec> masters) {
    if (damage.code() == NodeRepairError.NODE_REGISTERED_AGAIN) {
      return WITHOUT_POD_NETWORK;
    }
    if (damage.code() == CertificateError.CERTIFICATE_FILE_DAMAGED) {
      // Its API server cannot connect to any kubelet.
      return masters.stream().anyMatch(master -> master.name().value().equals(damage.where()))
          ? Set.of(StatusError.KUBELET_UNREACHABLE)
          : Set.of();
    }
    return switch (damage.where()) {
      case "flannel" -> WITHOUT_POD_NETWORK;
      case "kubeadm" ->
          damage.what().contains(KubeadmObjects.KUBELET_CLIENT)
              ? Set.of(StatusError.KUBELET_UNREACHABLE)
              : Set.of();
      case "coredns" -> Set.of(OutcomeError.DNS_FAILING);
      case "kube-proxy" ->
          Set.of(
              OutcomeError.DNS_FAILING,
              OutcomeError.SERVICE_RULES_OUTDATED,
              StatusError.SERVICES_UNREACHABLE);
      default -> Set.of();
    };
  }
}
