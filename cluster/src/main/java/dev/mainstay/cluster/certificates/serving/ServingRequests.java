package dev.mainstay.cluster.certificates.serving;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.nodes.cloud.state.CloudNodes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Decides which kubelet serving certificate requests may be approved. A pure function. With {@code
 * serverTLSBootstrap} enabled, Kubernetes approves none of them itself, because it cannot tell
 * whether a node owns the names that it asks for. The checks are those recommended in
 * https://kubernetes.io/docs/reference/access-authn-authz/kubelet-tls-bootstrapping/#certificate-rotation
 *
 * <p>The cluster's CA signs these certificates, so one for a foreign name or address would let a
 * node impersonate another node or the API server.
 */
public final class ServingRequests {
  private static final Set<String> USAGES =
      Set.of("digital signature", "key encipherment", "server auth");

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Map<String, NodeSpec> nodesByUser = new HashMap<>();
  private final Set<Address> nodeAddresses = new HashSet<>();

  private final ReportedNames reported;

  public ServingRequests(ClusterSpec spec, ClusterFacts facts) {
    this(spec, facts, ReportedNames.NONE);
  }

  private ServingRequests(ClusterSpec spec, ClusterFacts facts, ReportedNames reported) {
    this.reported = reported;
    this.spec = spec;
    this.facts = facts;
    for (NodeSpec node : spec.nodes()) {
      nodesByUser.put("system:node:" + spec.kubernetesName(node), node);
      nodeAddresses.add(node.address());
    }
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
      NodeSpec node = nodesByUser.get(item.at("/spec/username").asString(""));
      if (node != null
          && item.at("/status/conditions").isEmpty()
          && item.at("/spec/signerName").asString("").equals("kubernetes.io/kubelet-serving")) {
        pending.add(
            new Pending(
                item.at("/metadata/name").asString(""), node, objection(node, item.path("spec"))));
      }
    }
    return pending;
  }

  private String objection(NodeSpec node, JsonNode spec) {
    String pem =
        new String(
            Base64.getDecoder().decode(spec.path("request").asString("")),
            StandardCharsets.US_ASCII);
    Optional<SigningRequest> request = SigningRequest.parse(pem);
    if (request.isEmpty()) {
      return "it is malformed";
    }
    if (!request
        .get()
        .subject()
        .equals("CN=" + spec.path("username").asString("") + ",O=system:nodes")) {
      return "it has the unexpected subject " + request.get().subject();
    }
    if (!spec.path("usages").valueStream().map(JsonNode::asString).allMatch(USAGES::contains)) {
      return "it requests the unexpected key usages " + spec.path("usages");
    }
    return request.get().names().stream()
        .filter(name -> !belongsTo(node, name))
        .findFirst()
        .map(name ->
            "it requests %s, which is not a name or address of %s".formatted(name, node.name()))
        .orElse("");
  }

  private boolean belongsTo(NodeSpec node, String name) {
    boolean isReported = reported.belongsTo(spec.kubernetesName(node), node.isMaster(), name);
    return address(name)
        .map(address -> owns(node, address, isReported))
        .orElse(
            (isReported && CloudNodes.areUsed(spec)) || name.equals("DNS:" + spec.dnsName(node)));
  }

  /** Besides its address in the file a node may have one of another IP family, or behind NAT. */
  private boolean owns(NodeSpec node, Address address, boolean isReported) {
    return address.equals(node.address())
        || (isReported
            && (CloudNodes.areUsed(spec) || isLocal(node, address))
            // the API server's certificate may not contain these addresses yet
            && (node.isMaster()
                || spec.certSANs().stream()
                    .map(Address::parse)
                    .noneMatch(Optional.of(address)::equals))
            && !nodeAddresses.contains(address)
            && !address.value().matches("127[.].*|::1")
            // kube-proxy in IPVS mode puts the addresses of Services on every host
            && !spec.network().services().contains(address)
            && !spec.network().pods().contains(address));
  }

  private boolean isLocal(NodeSpec node, Address address) {
    return facts.hostMatches(node, host -> host.bindings().local().contains(address.value()));
  }

  /** Whether {@code node}'s kubelet has a valid certificate from the cluster for its addresses. */
  boolean isServed(NodeSpec node, HostCertificates certificates, Instant now) {
    return certificates
        .signedKubeletServer()
        .filter(certificate -> !certificate.hasEnded(now) && hasReportedNames(node, certificate))
        .filter(certificate ->
            // behind NAT the kubelet does not know the address in the file
            !isLocal(node, node.address())
                || certificate.names().stream()
                    .anyMatch(name -> address(name).equals(Optional.of(node.address()))))
        .isPresent();
  }

  /**
   * Also true if one of them is not acceptable, because no such certificate will be issued then.
   */
  private boolean hasReportedNames(NodeSpec node, Certificate certificate) {
    List<String> listed = reported.of(spec.kubernetesName(node));
    return !CloudNodes.areUsed(spec)
        || !listed.stream().allMatch(name -> belongsTo(node, name))
        || certificate.names().stream().map(ReportedNames::normalized).toList().containsAll(listed);
  }

  private static Optional<Address> address(String name) {
    return name.startsWith("IP:")
        ? Address.parse(name.substring("IP:".length()))
        : Optional.empty();
  }
}
