package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Web servers on two nodes with NetworkPolicies. {@code server} accepts connections only from
 * {@code client} and {@code neighbor}, and {@code client} may connect only to {@code server}.
 */
final class IsolatedPods implements AutoCloseable {
  private static final String POD =
      """
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: %1$s, labels: {app: %1$s}}
      spec:
        nodeName: %2$s
        terminationGracePeriodSeconds: 0
        tolerations: [{operator: Exists}]
        containers:
        - name: web
          image: %3$s
          command: @WEB_SERVER@
      """
          .replace("@WEB_SERVER@", DefaultBundle.WEB_SERVER);
  private static final String POLICIES =
      """
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: server}
      spec: {selector: {app: server}, ipFamilyPolicy: PreferDualStack, ports: [{port: 8080}]}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: empty}
      spec: {selector: {app: none}, ipFamilyPolicy: PreferDualStack, ports: [{port: 8080}]}
      ---
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: server}
      spec:
        podSelector: {matchLabels: {app: server}}
        policyTypes: [Ingress, Egress]
        ingress:
        - from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [client, neighbor]}]}}]
          ports: [{port: 8080}]
      ---
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: client}
      spec:
        podSelector: {matchLabels: {app: client}}
        policyTypes: [Egress]
        egress:
        - to: [{podSelector: {matchLabels: {app: server}}}]
      """;
  private static final String RULES =
      """
      { iptables-save; ip6tables-save; } | grep -E 'KUBE-(ROUTER|NWPLCY|POD-FW)'
      ls -d /var/lib/mainstay/network-policies 2> /dev/null
      true
      """;

  private static final String REQUEST =
      "echo %1$s $(/bin/busybox timeout 3 /bin/busybox wget -qO - http://%1$s/ 2> /dev/null || echo"
          + " blocked) &";

  private final Cluster cluster;
  private final int families;

  /**
   * Starts the pods on the Nodes {@code first} and {@code second}, with {@code families} addresses
   * each.
   */
  IsolatedPods(Cluster cluster, String first, String second, int families) {
    this.cluster = cluster;
    this.families = families;
    String image = DefaultBundle.FLANNEL_IMAGE;
    cluster.kubectl(
        "apply -f - <<'EOF'\n"
            + POLICIES
            + POD.formatted("server", first, image)
            + POD.formatted("neighbor", first, image)
            + POD.formatted("client", second, image)
            + POD.formatted("stranger", second, image)
            + "EOF");
    cluster.kubectl(
        "wait --for=condition=Ready --timeout 2m pod/server pod/neighbor pod/client pod/stranger");
  }

  /** Checks every connection in every IP family, with the policies enforced or ignored. */
  void check(boolean enforced) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> {
          List<String> server = addresses("pod/server", ".status.podIPs[*].ip");
          List<String> neighbor = addresses("pod/neighbor", ".status.podIPs[*].ip");
          List<String> service = addresses("service/server", ".spec.clusterIPs[*]");
          addresses("service/empty", ".spec.clusterIPs[*]").forEach(this::isRefused);
          connects("client", true, server, service);
          connects("neighbor", true, server, service);
          connects("stranger", true, neighbor, List.of());
          // by the server's ingress rule, and by the client's egress rule
          connects("stranger", !enforced, server, service);
          connects("client", !enforced, neighbor, List.of());
        });
  }

  /** A connection to a Service without endpoints must not hang. */
  private void isRefused(String service) {
    assertThat(
            cluster.kubectl(
                "exec stranger -- /bin/busybox sh -fc '/bin/busybox timeout 3 /bin/busybox wget -qO - http://%s/ 2>&1; true'"
                    .formatted(new Address(service).withPort(8080))))
        .as(service)
        .contains("Connection refused");
  }

  private List<String> addresses(String object, String path) {
    List<String> addresses =
        List.of(
            cluster.kubectl("get %s -o jsonpath='{%s}'".formatted(object, path)).split(" ", -1));
    assertThat(addresses).hasSize(families);
    return addresses;
  }

  private void connects(String pod, boolean expected, List<String> pods, List<String> services) {
    List<String> targets =
        Stream.concat(pods.stream(), services.stream())
            .map(address -> new Address(address).withPort(8080))
            .toList();
    String script =
        targets.stream().map(REQUEST::formatted).collect(Collectors.joining(" ", "", " wait"));
    assertThat(
            cluster.kubectl("exec %s -- /bin/busybox sh -fc '%s'".formatted(pod, script)).lines())
        .as("from %s", pod)
        .containsExactlyInAnyOrderElementsOf(
            targets.stream().map(target -> target + (expected ? " hello" : " blocked")).toList());
  }

  /** The controller's chains and marker on {@code host}. */
  static String rulesOn(Cluster cluster, String host) {
    return cluster.on(host, RULES);
  }

  /** The names of all ipsets on {@code host}, which has no ipset program of its own. */
  static String ipsetsOn(Cluster cluster, String host) {
    // IPSET_CMD_LIST over netlink, with the flags REQUEST and DUMP
    return cluster.on(
        host,
        """
        perl -e 'socket(S, 16, 3, 12) or die $!;
          send(S, pack("LSSLL CCn SSCx3", 28, 6 << 8 | 7, 0x301, 1, 0, 2, 0, 0, 5, 1, 6), 0, pack("SSLL", 16, 0, 0, 0)) or die $!;
          while (defined recv(S, $reply, 65536, 0)) {
            print "$_\\n" for $reply =~ /(?:inet6:)?(?:KUBE|TMP)-[A-Z0-9-]+/g;
            for ($at = 0; $at < length $reply; $at += $size + 3 & ~3) {
              ($size, $type) = unpack "x$at LS", $reply;
              exit $type - 3 if $type <= 3;
            }
          }'
        """);
  }

  @Override
  public void close() {
    cluster.kubectl(
        "delete --wait=false networkpolicy/server networkpolicy/client service/server service/empty"
            + " pod/server pod/neighbor pod/client pod/stranger");
  }
}
