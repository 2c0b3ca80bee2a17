package dev.mainstay.cluster.rotation;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Refuses a CA rotation that is impossible or unsafe. A pure function. */
final class RotationGuard {
  private RotationGuard() {}

  /** Throws {@link Failure.Refused} unless {@code request} can be planned. */
  static void check(
      ClusterSpec spec, Map<NodeName, NodeRotation> seen, RotationRequest request, Instant now) {
    seen.forEach((name, node) -> checkNode(name, node, now));
    Set<String> inFile =
        spec.nodes().stream().map(node -> spec.dnsName(node).value()).collect(Collectors.toSet());
    List<String> omitted =
        seen.values().stream()
            .flatMap(node -> node.all("node").stream())
            .filter(name -> !inFile.contains(name))
            .distinct()
            .toList();
    if (!omitted.isEmpty()) {
      throw refusal(
          "the cluster file omits "
              + String.join(", ", omitted)
              + ", and the rotation would lock every omitted node out of the cluster",
          Message.of(
              "Add the missing nodes to the cluster file, or remove them from the cluster with %s.",
              mainstay("apply --remove NAME")));
    }
    List<NodeRotation> prepared = seen.values().stream().filter(NodeRotation::isPrepared).toList();
    if (prepared.stream().map(node -> node.first(NodeRotation.NEW)).distinct().count() > 1
        || (!prepared.isEmpty()
            && spec.masters().stream()
                .noneMatch(master -> prepared.contains(seen.get(master.name()))))) {
      throw refusal(
          "the nodes are not all part of the same CA rotation",
          Message.from(
              "Compare /var/lib/mainstay/ca-rotation/new/ca.crt on the nodes. If a node's copy"
                  + " differs from the masters' copy, remove that node from the cluster."));
    }
    if (request.goal() == RotationRequest.Goal.ROLL_BACK
        && prepared.stream()
            .anyMatch(node -> node.state(NodeRotation.Aspect.TRUST).endsWith(NodeRotation.NEW))) {
      throw new Failure.Refused(
          RotationError.CA_ROTATION_PAST_ROLLBACK,
          "the CA rotation cannot be rolled back, because at least one node no longer trusts the"
              + " old CAs",
          Message.of("Run %s to finish the rotation.", mainstay("certs rotate-ca")));
    }
    if (request.serviceAccountKey()
        && !prepared.isEmpty()
        && prepared.stream().allMatch(node -> node.first("service-account-key").isEmpty())) {
      throw refusal(
          "the unfinished rotation does not include the service account key",
          Message.of(
              "Finish that rotation with %s, or roll it back with %s. Then start a new rotation.",
              mainstay("certs rotate-ca"), mainstay("certs rotate-ca --roll-back")));
    }
  }

  private static void checkNode(NodeName name, NodeRotation node, Instant now) {
    Optional<Certificate> ca = node.certificate("ca");
    if (ca.isEmpty() || !node.all("stage").contains("provisioned")) {
      throw refusal(
          name + " has not joined the cluster, or its CA certificate is damaged",
          Message.of("Run %s first.", mainstay("apply")));
    }
    if (!node.all("lacks").isEmpty()) {
      throw refusal(
          name + " is missing " + String.join(", ", node.all("lacks")),
          Message.from(
              "Every master needs openssl and the keys of all three CAs. Mainstay does not rotate"
                  + " an external CA."));
    }
    if (!ca.get().issuer().equals(ca.get().subject())) {
      throw refusal(
          "the cluster CA is an intermediate CA that was issued by " + ca.get().issuer(),
          Message.from(
              "Mainstay rotates only self-signed CAs. Get a new CA certificate from that issuer."));
    }
    if (ca.get().hasEnded(now)) {
      throw refusal(
          "the cluster CA has already expired",
          Message.from(
              "A rotation needs a running cluster. Follow"
                  + " https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/"
                  + " instead."));
    }
  }

  static Failure refusal(String why, Message advice) {
    return new Failure.Refused(
        RotationError.CA_ROTATION_NOT_POSSIBLE, "the CAs cannot be rotated: " + why, advice);
  }
}
