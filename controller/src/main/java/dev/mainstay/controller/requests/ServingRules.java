package dev.mainstay.controller.requests;

import dev.mainstay.controller.api.CertificateSigningRequest;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Pure: decides which requests for a kubelet's serving certificate are genuine. Kubernetes approves
 * none of them itself, because it cannot tell whether a node owns the names that it requests. The
 * checks are those recommended in
 * https://kubernetes.io/docs/reference/access-authn-authz/kubelet-tls-bootstrapping/#certificate-rotation
 *
 * <p>The cluster's CA signs these certificates, so one for a foreign name or address would let a
 * node impersonate another node or the API server. Nodes have their Kubernetes names, and other
 * names are spelled as {@link ReportedNames#nameOf} does.
 *
 * @param addresses the address of each node in the cluster file
 * @param networks those of pods and Services, in CIDR notation
 * @param hasCloud whether a cloud controller manager adds names to Nodes
 * @param mayHave a further condition for an address that a node reports
 */
public record ServingRules(
    Map<String, String> addresses,
    Set<String> masters,
    List<String> networks,
    boolean hasCloud,
    ReportedNames reported,
    BiPredicate<String, String> mayHave) {
  private static final String SIGNER = "kubernetes.io/kubelet-serving";

  private static final String USER = "system:node:";
  private static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1/128");
  private static final Set<String> USAGES =
      Set.of("digital signature", "key encipherment", "server auth");

  /** The node that waits for this serving certificate; empty for any other request. */
  public static Optional<String> applicant(CertificateSigningRequest request) {
    return Optional.of(request.spec().username())
        .filter(user -> request.isPendingFor(SIGNER) && user.startsWith(USER))
        .map(user -> user.substring(USER.length()));
  }

  /** Why the request of {@code node} must not be approved; empty if it is genuine. */
  public String objection(String node, CertificateSigningRequest request) {
    if (!addresses.containsKey(node)) {
      return "the node is not in the cluster file";
    }
    SigningRequest parsed = SigningRequest.of(request).orElse(null);
    if (parsed == null) {
      return "it is malformed";
    }
    if (!parsed.subject().equals("CN=" + USER + node + ",O=system:nodes")) {
      return "it has the unexpected subject " + parsed.subject();
    }
    if (!USAGES.containsAll(request.spec().usages())) {
      return "it requests the unexpected key usages " + request.spec().usages();
    }
    return parsed.names().stream()
        .filter(name -> !belongsTo(node, name))
        .findFirst()
        .map(name ->
            "it requests %s, which is not a name or address of %s"
                .formatted(name, node.split("[.]", 2)[0]))
        .orElse("");
  }

  /**
   * Besides its address in the file, a node may have one of another IP family, or one behind NAT.
   */
  public boolean belongsTo(String node, String name) {
    if (name.equals("DNS:" + node) || name.equals(addresses.get(node))) {
      return true;
    }
    if (!reported.belongsTo(node, masters.contains(node), name)) {
      return false;
    }
    // kube-proxy in IPVS mode puts the addresses of Services on every host.
    return name.startsWith("IP:")
        ? mayHave.test(node, name)
            && !addresses.containsValue(name)
            && Stream.concat(networks.stream(), LOOPBACK.stream())
                .noneMatch(network -> contains(network, name.substring("IP:".length())))
        : hasCloud;
  }

  private static boolean contains(String network, String address) {
    String[] parts = network.split("/", 2);
    byte[] first = InetAddress.ofLiteral(parts[0]).getAddress();
    byte[] bytes = InetAddress.ofLiteral(address).getAddress();
    return first.length == bytes.length
        && new BigInteger(1, first).xor(new BigInteger(1, bytes)).bitLength()
            <= 8 * bytes.length - Integer.parseInt(parts[1]);
  }
}
