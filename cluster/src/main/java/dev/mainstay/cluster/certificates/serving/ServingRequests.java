package dev.mainstay.cluster.certificates.serving;

import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.controller.api.CertificateSigningRequest;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.requests.ReportedNames;
import dev.mainstay.controller.requests.ServingRules;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Pure: applies the {@link ServingRules} with what an apply knows about the nodes. */
public final class ServingRequests {
  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Map<String, NodeSpec> nodes = new HashMap<>();
  private final ServingRules rules;

  public ServingRequests(ClusterSpec spec, ClusterFacts facts) {
    this(spec, facts, ReportedNames.NONE);
  }

  private ServingRequests(ClusterSpec spec, ClusterFacts facts, ReportedNames reported) {
    this.spec = spec;
    this.facts = facts;
    spec.nodes().forEach(node -> nodes.put(name(node), node));
    this.rules =
        new ServingRules(
            spec.nodes().stream()
                .collect(
                    Collectors.toMap(
                        this::name, node -> ReportedNames.nameOf(node.address().value()))),
            spec.masters().stream().map(this::name).collect(Collectors.toSet()),
            Stream.of(spec.network().services(), spec.network().pods())
                .flatMap(networks -> networks.all().stream())
                .map(Cidr::toString)
                .toList(),
            CloudNodes.areUsed(spec),
            reported,
            (node, address) -> mayHave(Objects.requireNonNull(nodes.get(node)), address));
  }

  /** The same rules, which can also accept the additional names that Nodes report. */
  ServingRequests with(ReportedNames names) {
    return new ServingRequests(spec, facts, names);
  }

  /** Whether a cloud controller manager adds names to Nodes. */
  boolean expectReportedNames() {
    return CloudNodes.areUsed(spec);
  }

  /** After a switch of the cloud provider, kubelets report other addresses and request again. */
  boolean expectNewRequests() {
    return CloudNodes.isSwitched(spec, facts);
  }

  /** Whether the cluster file lets kubelets request their serving certificates. */
  public static boolean areEnabled(ClusterSpec spec) {
    return Boolean.TRUE.equals(spec.settings().kubelet().get("serverTLSBootstrap"));
  }

  /**
   * A request from one of the cluster's nodes that is neither approved nor denied.
   *
   * @param name the name of the CertificateSigningRequest
   * @param objection why it must not be approved; empty if it is genuine
   */
  record Pending(String name, NodeSpec node, String objection) {
    boolean isGenuine() {
      return objection.isEmpty();
    }
  }

  /** The pending requests among {@code items} that nodes of the file have made. */
  List<Pending> pending(List<JsonNode> items) {
    List<Pending> pending = new ArrayList<>();
    for (JsonNode item : items) {
      CertificateSigningRequest request = GoJson.read(item, CertificateSigningRequest.class);
      ServingRules.applicant(request)
          .map(nodes::get)
          .ifPresent(node ->
              pending.add(
                  new Pending(
                      request.metadata().name(), node, rules.objection(name(node), request))));
    }
    return pending;
  }

  private String name(NodeSpec node) {
    return spec.kubernetesName(node).value();
  }

  /** The API server's certificate may not contain the names of the cluster file yet. */
  private boolean mayHave(NodeSpec node, String address) {
    return (CloudNodes.areUsed(spec) || isLocal(node, address))
        && (node.isMaster()
            || spec.certSANs().stream().map(ReportedNames::nameOf).noneMatch(address::equals));
  }

  private boolean isLocal(NodeSpec node, String address) {
    return facts.hostMatches(
        node,
        host ->
            host.bindings().local().stream().map(ReportedNames::nameOf).anyMatch(address::equals));
  }

  /** Whether {@code node}'s kubelet has a valid certificate from the cluster for its addresses. */
  boolean isServed(NodeSpec node, HostCertificates certificates, Instant now) {
    String address = ReportedNames.nameOf(node.address().value());
    return certificates
        .signedKubeletServer()
        .filter(certificate -> !certificate.hasEnded(now))
        .map(certificate ->
            certificate.names().stream()
                .map(name -> ReportedNames.nameOf(name.split(":", 2)[1]))
                .toList())
        // Behind NAT, the kubelet does not know the address in the file.
        .filter(names ->
            hasReportedNames(node, names) && (names.contains(address) || !isLocal(node, address)))
        .isPresent();
  }

  /**
   * Also true if one of them is not acceptable, because no such certificate will be issued then.
   */
  private boolean hasReportedNames(NodeSpec node, List<String> names) {
    List<String> listed = rules.reported().of(name(node));
    return !CloudNodes.areUsed(spec)
        || names.containsAll(listed)
        || !listed.stream().allMatch(name -> rules.belongsTo(name(node), name));
  }
}
