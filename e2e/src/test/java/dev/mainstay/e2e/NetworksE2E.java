package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.cluster.network.pods.NetworkManifests;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.Address;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.playground.IpFamilies;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters with other network settings than the defaults. */
@Tag("long")
final class NetworksE2E {
  private static final Cluster CLUSTER = new Cluster("networks");
  private static final List<String> NODES = List.of("m1", "w1");
  private static final String HOST_GW =
      "{pods: [10.244.0.0/16, 'fd00:10:244::/56'], backend: host-gw, mtu: %d, policies: %b}";

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  private static void createHosts(IpFamilies families) {
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(1).withFamilies(families),
        PlaygroundProgress.SILENT);
  }

  private static void refuses(String key, String value, String message) throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String before = Files.readString(file);
    CLUSTER.set(key, value);
    Result refused = CLUSTER.look("plan");
    Files.writeString(file, before);
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(6);
    assertThat(refused.err()).contains(message);
  }

  private static String mtuOf(String pod) {
    return CLUSTER.kubectl("exec " + pod + " -- /bin/busybox cat /sys/class/net/eth0/mtu").strip();
  }

  private static String leftOn(String node) {
    return IsolatedPods.rulesOn(CLUSTER, node) + IsolatedPods.ipsetsOn(CLUSTER, node);
  }

  @Test
  void enforcesPoliciesWithHostGwInBothProxyModesThroughAMoveAndLeavesNoRules() throws IOException {
    createHosts(IpFamilies.DUAL_STACK);
    CLUSTER.set("network", HOST_GW.formatted(1400, true));
    CLUSTER.set("kubeProxy", "{mode: nftables}");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.on("w1", "ls /sys/class/net")).doesNotContain("flannel");
    IsolatedPods pods =
        new IsolatedPods(CLUSTER, "m1.networks.internal", "w1.networks.internal", 2);
    pods.check(true);
    assertThat(mtuOf("client")).isEqualTo("1400");
    refuses(
        "network",
        HOST_GW.formatted(1400, true).replace("host-gw", "vxlan"),
        "network.backend: vxlan instead of host-gw");

    CLUSTER.set("kubeProxy", "");
    CLUSTER.applyTwice();
    CLUSTER.playground.move(
        CLUSTER.playground.hosts().stream()
            .collect(
                Collectors.toMap(
                    PlaygroundHost::name,
                    host -> new Address(host.address().value().replaceFirst("[0-9]+$", "1$0")))),
        true);
    CLUSTER.applyTwice();
    pods.check(true);

    // w1 is unreachable while policies are switched off
    CLUSTER.on("w1", "systemctl stop ssh");
    CLUSTER.set("network", HOST_GW.formatted(1300, false));
    Result partial = CLUSTER.mainstay("apply", "--yes");
    assertThat(leftOn("m1")).as(partial.toString()).isEmpty();
    assertThat(leftOn("w1")).contains("KUBE-POD-FW-", "KUBE-DST-");
    CLUSTER.on("w1", "systemctl start ssh");
    assertThat(CLUSTER.status().path("problems").toString()).contains("policy-rules-left");
    CLUSTER.applyTwice();
    assertThat(leftOn("w1")).isEmpty();
    pods.check(false);
    assertThat(mtuOf("client")).isEqualTo("1300");

    CLUSTER.set("network", HOST_GW.formatted(1300, true));
    CLUSTER.applyTwice();
    pods.check(true);
    CLUSTER.succeeds("reset", "--yes");
    for (String node : NODES) {
      // the host tools are gone, so these are the host's own programs
      assertThat(leftOn(node)).as(node).isEmpty();
      assertThat(CLUSTER.on(node, "ip route; ip -6 route"))
          .doesNotContain("10.244.", "fd00:10:244");
    }
  }

  @Test
  void aClusterWithoutKubeProxyGetsNoneFromAJoinOrAnUpgrade() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    createHosts(IpFamilies.IPV4);
    CLUSTER.set("network", "{plugin: none}");
    CLUSTER.set("kubeProxy", "none");
    assertThat(CLUSTER.succeeds("apply", "--yes").err()).contains("[pod-network-missing]");
    CLUSTER.applyChangesNothing();
    refuses("kubeProxy", "", "kubeProxy: enabled instead of none");

    // a pod network that is installed by hand, and that does not implement Services
    for (String node : NODES) {
      CLUSTER.on(
          node,
          """
          mkdir -p /etc/cni/net.d
          echo '{"cniVersion": "1.0.0", "name": "own", "plugins": [{"type": "bridge", "isGateway": true,
            "ipam": {"type": "host-local", "subnet": "10.244.%d.0/24"}}]}' > /etc/cni/net.d/10-own.conflist
          """
              .formatted(NODES.indexOf(node)));
    }
    CLUSTER.kubectl("wait --for=condition=Ready --timeout 2m nodes --all");
    assertThat(CLUSTER.status().path("problems").toString()).contains("service-proxy-missing");

    CLUSTER.set("kubernetes", UpgradeE2E.NEXT);
    CLUSTER.applyTwice();
    assertThat(CLUSTER.kubectl("get nodes -o jsonpath='{..kubeletVersion}'"))
        .isEqualTo("v%1$s v%1$s", UpgradeE2E.NEXT);
    assertThat(CLUSTER.kubectl("-n kube-system get daemonsets,configmaps,pods -o name"))
        .doesNotContain("kube-proxy");
  }

  @Test
  void anAddonInstallsThePodNetwork() throws IOException {
    createHosts(IpFamilies.IPV4);
    Path file = CLUSTER.playground.clusterFile();
    // flannel stands in for another plugin, because the nodes have its image
    Bundle bundle =
        BundleCache.ofUser(System.getenv())
            .find(KubernetesVersion.DEFAULT, Architecture.here())
            .orElseThrow();
    Files.write(
        file.resolveSibling("network.yaml"),
        NetworkManifests.of(ClusterFile.read(file, file).spec().orElseThrow(), bundle));
    CLUSTER.set("network", "{plugin: none}");
    CLUSTER.set("addons", "{network: {manifests: network.yaml}}");
    CLUSTER.applyTwice();
    CLUSTER.isHealthy();
    CLUSTER.succeeds("verify");
    try (EchoPods pods = new EchoPods(CLUSTER::kubectl)) {
      pods.reachEachOther(2);
    }
  }

  @Test
  void dnsSettingsAndManualEditsSurviveAnUpgrade() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    createHosts(IpFamilies.IPV4);
    CLUSTER.set("network", "{policies: true}");
    CLUSTER.set(
        "dns", "{replicas: 3, forward: {local: [192.0.2.53]}, resources: {limits: {cpu: 1}}}");
    CLUSTER.applyTwice();
    assertThat(coreDns()).startsWith("3 ").contains("\"cpu\":\"1\"");

    ZoneServer zones = new ZoneServer(CLUSTER);
    CLUSTER.kubectl(
        "-n kube-system get configmap coredns -o yaml | sed 's/^\\( *\\)errors$/&\\n\\1log/' |"
            + " kubectl --kubeconfig /etc/kubernetes/admin.conf replace -f -");
    CLUSTER.set(
        "dns",
        "{replicas: 3, forward: {.: [%s]}, resources: {limits: {memory: 0.25Gi}}}"
            .formatted(zones.address()));
    CLUSTER.applyTwice();
    zones.resolves("www.other.example", true);
    String settings = coreDns();
    assertThat(settings).contains("\"limits\":{\"memory\":\"256Mi\"}");
    String corefile = corefile();
    assertThat(corefile).contains("log\n").doesNotContain("192.0.2.53");

    CLUSTER.set("kubernetes", UpgradeE2E.NEXT);
    Result upgrade = CLUSTER.succeeds("apply", "--yes");
    assertThat(upgrade.err()).doesNotContain("manual-edits");
    // kubeadm itself kept the settings, so there was no time without them
    assertThat(CLUSTER.journalOfLastRun()).doesNotContain("dns-settings");
    CLUSTER.applyChangesNothing();
    assertThat(coreDns()).isEqualTo(settings);
    assertThat(corefile()).isEqualTo(corefile);
    zones.resolves("www.other.example", true);
    new IsolatedPods(CLUSTER, "m1.networks.internal", "w1.networks.internal", 1).check(true);

    CLUSTER.set("dns", "");
    CLUSTER.applyTwice();
    assertThat(coreDns()).startsWith("2 ").contains("\"limits\":{\"memory\":\"170Mi\"}");
    assertThat(corefile()).contains("log\n").doesNotContain("forward");
    zones.resolves("www.other.example", false);
  }

  private static String coreDns() {
    return CLUSTER.kubectl(
        "-n kube-system get deployment coredns -o jsonpath='{.spec.replicas}"
            + " {.spec.template.spec.containers[0].resources}'");
  }

  private static String corefile() {
    return CLUSTER.kubectl("-n kube-system get configmap coredns -o jsonpath='{.data.Corefile}'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{backend: host-gw}", "{pods: ['fd00:10:244::/56', 10.244.0.0/16]}"})
  void podsReachEachOtherOnNodesWithIpv6Addresses(String network) throws IOException {
    createHosts(IpFamilies.IPV6);
    CLUSTER.set("network", network);
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.isHealthy();
    CLUSTER.succeeds("verify");
  }
}
