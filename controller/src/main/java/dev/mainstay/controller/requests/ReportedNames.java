package dev.mainstay.controller.requests;

import dev.mainstay.controller.http.Tls;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;

/**
 * The names and addresses that Nodes report, such as a second IP address or those that a controller
 * has added. A kubelet requests its serving certificate for all of them. It can also write them
 * itself, so one counts only if nothing else in the cluster is known by it.
 *
 * @param nodesByName the Kubernetes names of the Nodes that list each name or address
 * @param reserved the names of the API server's certificate
 */
public record ReportedNames(Map<String, Set<String>> nodesByName, List<String> reserved) {
  public static final ReportedNames NONE = new ReportedNames(Map.of(), List.of());

  private static final Pattern DNS_NAME = Pattern.compile("DNS:[a-z0-9.-]*[a-z0-9-]");
  private static final Pattern OF_WORKLOAD = Pattern.compile("DNS:(.*[.])?(svc|pod)([.].*)?");

  /**
   * Reads the API server's certificate in base64, and then {@code NODE ADDRESS} for each address of
   * each Node. Without the certificate, no name counts.
   */
  public static ReportedNames parse(String output) {
    List<String> reserved = new ArrayList<>();
    try {
      byte[] pem = Base64.getDecoder().decode(output.lines().findFirst().orElse(""));
      X509Certificate apiServer = Tls.certificate(pem);
      for (List<?> name :
          Objects.requireNonNullElse(apiServer.getSubjectAlternativeNames(), List.<List<?>>of())) {
        reserved.add(nameOf(String.valueOf(name.get(1))));
      }
    } catch (CertificateException | IllegalArgumentException unreadable) {
      return NONE;
    }
    Map<String, Set<String>> nodes = new HashMap<>();
    output
        .lines()
        .skip(1)
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length == 2)
        .forEach(
            words -> nodes.computeIfAbsent(nameOf(words[1]), _ -> new HashSet<>()).add(words[0]));
    return new ReportedNames(nodes, reserved);
  }

  /** {@code DNS:name} or {@code IP:address}, with one spelling for each IPv6 address. */
  public static String nameOf(String value) {
    try {
      return IPAddress.isValid(value)
          ? "IP:" + InetAddress.ofLiteral(value).getHostAddress()
          : "DNS:" + value;
    } catch (IllegalArgumentException notAnAddress) {
      return "DNS:" + value;
    }
  }

  /** The names that the status of {@code node} lists. */
  public List<String> of(String node) {
    return nodesByName.entrySet().stream()
        .filter(entry -> entry.getValue().contains(node))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Whether only {@code node} lists {@code name}, and it is no name of a workload. Only a master
   * may have a name of the API server.
   */
  boolean belongsTo(String node, boolean isMaster, String name) {
    return nodesByName.getOrDefault(name, Set.of()).equals(Set.of(node))
        && (name.startsWith("IP:")
            || (DNS_NAME.matcher(name).matches() && !OF_WORKLOAD.matcher(name).matches()))
        && (isMaster
            || reserved.stream()
                .noneMatch(other ->
                    other.startsWith("DNS:*")
                        ? name.endsWith(other.substring("DNS:*".length()))
                        : name.equals(other)));
  }
}
