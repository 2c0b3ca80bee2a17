package dev.mainstay.cluster.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.Address;
import dev.mainstay.model.Controller;
import dev.mainstay.model.DnsName;
import dev.mainstay.model.PodSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

public final class StaticPodTest {
  private static final Address NEW = new Address("10.77.0.51");

  /** As kubeadm 1.36 writes it with our patches, shortened. */
  public static final String APISERVER =
      """
      apiVersion: v1
      kind: Pod
      metadata:
        annotations:
          kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint: 10.77.0.11:6443
        name: kube-apiserver
      spec:
        containers:
        - command:
          - kube-apiserver
          - --advertise-address=10.77.0.11
          - --authorization-mode=Node,RBAC
          - --etcd-servers=https://127.0.0.1:2379
          image: registry.k8s.io/kube-apiserver:v1.36.3
          livenessProbe:
            httpGet:
              host: 127.0.0.1
              path: /livez
              port: probe-port
          name: kube-apiserver
          readinessProbe:
            httpGet:
              host: 127.0.0.1
              path: /readyz
        hostNetwork: true
      status: {}
      """;

  public static final String ETCD =
      """
      apiVersion: v1
      kind: Pod
      metadata:
        annotations:
          kubeadm.kubernetes.io/etcd.advertise-client-urls: https://m1.demo.internal:2379
        name: etcd
      spec:
        containers:
        - command:
          - etcd
          - --initial-cluster=m1.demo.internal=https://10.77.0.11:2380
          - --initial-cluster-state=existing
          name: etcd
          volumeMounts:
          - mountPath: /var/lib/etcd
            name: etcd-data
          - mountPath: /etc/hosts
            name: host-hosts
            readOnly: true
        volumes:
        - hostPath:
            path: /var/lib/etcd
            type: DirectoryOrCreate
          name: etcd-data
        - hostPath:
            path: /etc/hosts
            type: File
          name: host-hosts
      """;

  public static final String SCHEDULER =
      """
      apiVersion: v1
      kind: Pod
      metadata:
        name: kube-scheduler
      spec:
        containers:
        - command:
          - kube-scheduler
          - --bind-address=127.0.0.1
          - --leader-elect=true
          livenessProbe:
            httpGet:
              host: 127.0.0.1
          name: kube-scheduler
      """;

  private static ComponentFlags ofScheduler(Map<String, String> flags) {
    return ComponentFlags.of(Controller.SCHEDULER, Fixture.withScheduler(flags), Set.of());
  }

  @Test
  void aControllerGetsFlagsAndKubeadmsOwnAgainWhenTheyGo() {
    ComponentFlags open = ofScheduler(Map.of("bind-address", "0.0.0.0", "v", "2"));
    String amended = StaticPod.controller(SCHEDULER, open).orElseThrow();
    assertThat(amended).contains("--bind-address=0.0.0.0", "--v=2", "--leader-elect=true");
    assertThat(StaticPod.controller(amended, open)).isEmpty();
    // kubeadm probes such a one at the node's address, where nobody would listen any more
    String back =
        StaticPod.controller(
                amended.replace("host: 127.0.0.1", "path: /livez"), ofScheduler(Map.of()))
            .orElseThrow();
    assertThat(back).contains("--bind-address=127.0.0.1", "host: 127.0.0.1").doesNotContain("--v=");
  }

  @Test
  void aControllerKeepsTheAddressThatItsOwnerGaveIt() {
    String own = SCHEDULER.replace("127.0.0.1", "10.77.0.11");
    assertThat(StaticPod.controller(own, ofScheduler(Map.of()))).isEmpty();
    assertThat(StaticPod.controller(own, ofScheduler(Map.of("v", "2"))).orElseThrow())
        .contains("--v=2")
        .doesNotContain("127.0.0.1");
  }

  private static Optional<String> apiserver(String text, Address address) {
    return StaticPod.apiserver(text, address, ApiServerSettings.NONE);
  }

  @Test
  void whatFitsIsLeftAlone() {
    assertThat(apiserver(APISERVER, new Address("10.77.0.11"))).isEmpty();
    assertThat(StaticPod.etcd(ETCD, new DnsName("m1.demo.internal"), ComponentFlags.NONE))
        .isEmpty();
    assertThat(StaticPod.etcdThatFoundsNothing(ETCD)).isEmpty();
  }

  @Test
  void etcdIsNoLongerProbedOnTheIpv6LoopbackAddress() {
    String plain =
        "spec: {containers: [{livenessProbe: {httpGet: {host: '::1'}}, startupProbe: {httpGet:"
            + " {host: '::1'}}}]}";

    assertThat(
            StaticPod.etcd(plain, new DnsName("m1.demo.internal"), ComponentFlags.NONE)
                .orElseThrow())
        .contains("host: 127.0.0.1")
        .doesNotContain("::1");
  }

  @Test
  void anApiserverGetsItsNewAddressAndKeepsEverythingElse() {
    String amended = apiserver(APISERVER, NEW).orElseThrow();
    assertThat(amended)
        .contains("--advertise-address=10.77.0.51")
        .contains("advertise-address.endpoint: 10.77.0.51:6443")
        .contains("--etcd-servers=https://127.0.0.1:2379", "port: probe-port", "hostNetwork: true")
        .doesNotContain("10.77.0.11");
    assertThat(apiserver(amended, NEW)).isEmpty();
    assertThat(apiserver(amended, new Address("10.77.0.11")))
        .hasValueSatisfying(back -> assertThat(back).doesNotContain("10.77.0.51"));
  }

  @Test
  void aFlagThatBrokeTheApiserverGoesWithTheFileThatHadIt() {
    Address address = new Address("10.77.0.11");
    String broken =
        StaticPod.apiserver(
                APISERVER,
                address,
                new ApiServerSettings(Map.of("no-such-flag", "x"), Set.of(), List.of(), ""))
            .orElseThrow();
    assertThat(broken).contains("--no-such-flag=x");
    String mended = apiserver(broken, address).orElseThrow();
    assertThat(mended).doesNotContain("no-such-flag");
    assertThat(apiserver(mended, address)).isEmpty();
  }

  @Test
  void aFileForAuthorizationTakesThePlaceOfTheModeAndGivesItBack() {
    Address address = new Address("10.77.0.11");
    String mode = "--authorization-mode=Node,RBAC";
    String byFile =
        StaticPod.apiserver(
                APISERVER,
                address,
                new ApiServerSettings(
                    Map.of("authorization-config", "/etc/mainstay/apiserver/authorization-config"),
                    Set.of(),
                    List.of(),
                    ""))
            .orElseThrow();
    assertThat(byFile).contains("--authorization-config=").doesNotContain(mode);
    // without either it would let everybody do everything
    assertThat(apiserver(byFile, address).orElseThrow())
        .contains(mode)
        .doesNotContain("authorization-config");
  }

  @Test
  void probesAskOnLoopback() {
    String amended =
        apiserver(
                APISERVER
                    .replace(
                        "          host: 127.0.0.1\n        path: /livez", "        path: /livez")
                    .replace("host: 127.0.0.1", "host: 10.77.0.11"),
                new Address("10.77.0.11"))
            .orElseThrow();
    assertThat(amended).doesNotContain("host: 10.77.0.11");
    assertThat(amended.split("host: 127.0.0.1", -1)).hasSize(3);
  }

  @Test
  void etcdGetsTheHostsFileAndItsNameBack() {
    String bare =
        ETCD.replace(
                """
                    - mountPath: /etc/hosts
                      name: host-hosts
                      readOnly: true
                """,
                "")
            .replace(
                """
                  - hostPath:
                      path: /etc/hosts
                      type: File
                    name: host-hosts
                """,
                "")
            .replace("m1.demo.internal:2379", "10.77.0.11:2379");
    assertThat(bare).doesNotContain("host-hosts");
    String amended =
        StaticPod.etcd(bare, new DnsName("m1.demo.internal"), ComponentFlags.NONE).orElseThrow();
    assertThat(amended)
        .contains("mountPath: /etc/hosts", "type: File", "https://m1.demo.internal:2379")
        .contains("--initial-cluster=m1.demo.internal=https://10.77.0.11:2380");
    assertThat(StaticPod.etcd(amended, new DnsName("m1.demo.internal"), ComponentFlags.NONE))
        .isEmpty();
  }

  @Test
  void etcdGetsTheFilesFlagsAndKubeadmsBack() {
    DnsName name = new DnsName("m1.demo.internal");
    ComponentFlags set =
        new ComponentFlags(
            Map.of("quota-backend-bytes", "8589934592", "snapshot-count", "5000"),
            Set.of(),
            Map.of("snapshot-count", "10000"));
    String amended = StaticPod.etcd(ETCD, name, set).orElseThrow();
    assertThat(amended).contains("--quota-backend-bytes=8589934592", "--snapshot-count=5000");
    assertThat(StaticPod.etcd(amended, name, set)).isEmpty();
    ComponentFlags none = new ComponentFlags(Map.of(), Set.of(), set.defaults());
    String back = StaticPod.etcd(amended, name, none).orElseThrow();
    assertThat(back).contains("--snapshot-count=10000").doesNotContain("quota-backend-bytes");
    assertThat(StaticPod.etcd(back, name, none)).isEmpty();
  }

  @Test
  void theFirstMastersEtcdNeverFoundsASecondCluster() {
    String existing = "    - --initial-cluster-state=existing\n";
    String asKubeadmWroteIt = ETCD.replace(existing, "");
    assertThat(asKubeadmWroteIt).doesNotContain("cluster-state");
    for (String before : List.of(asKubeadmWroteIt, ETCD.replace("state=existing", "state=new"))) {
      String amended = StaticPod.etcdThatFoundsNothing(before).orElseThrow();
      assertThat(amended).containsOnlyOnce("--initial-cluster-state=").contains(existing);
      assertThat(StaticPod.etcdThatFoundsNothing(amended)).isEmpty();
    }
  }

  @Test
  void whatIsNoManifestIsLeftAlone() {
    for (String torn : new String[] {"", "{", "- a\n", "kind: Pod\n", "null"}) {
      assertThat(apiserver(torn, NEW)).as(torn).isEmpty();
      assertThat(StaticPod.etcd(torn, new DnsName("m1.demo.internal"), ComponentFlags.NONE))
          .as(torn)
          .isEmpty();
      assertThat(StaticPod.etcdThatFoundsNothing(torn)).as(torn).isEmpty();
    }
  }

  @Test
  void textThatKubernetesWouldReadAsSomethingElseStaysText() {
    String text = APISERVER.replace("status: {}", "  hostname: \"0755\"\n  subdomain: \"on\"");
    assertThat(apiserver(text, NEW))
        .hasValueSatisfying(
            amended -> assertThat(amended).contains("hostname: '0755'", "subdomain: 'on'"));
  }

  @Test
  void additionsAreAppliedOnceAndCanBeRemoved() {
    PodPatch patch =
        new PodPatch(
            "etcd",
            new PodSettings(
                List.of(Map.of("name", "GOGC", "value", "50")),
                Map.of("requests", Map.of("cpu", "0.5")),
                List.of(Map.of("name", "scratch", "emptyDir", Map.of())),
                List.of(Map.of("name", "scratch", "mountPath", "/tmp"))));
    String patched =
        patch.applyTo("spec: {containers: [{name: etcd, env: [{name: NODE_NAME}]}]}").orElseThrow();
    assertThat(List.of(patched, patch.file().content()))
        .allSatisfy(text ->
            assertThat(text)
                .contains(
                    "value: '50'",
                    "cpu: '0.5'",
                    "memory: 100Mi",
                    "mountPath: /tmp",
                    "emptyDir: {}"));
    assertThat(patch.applyTo(patched.replace("cpu: '0.5'", "cpu: 500m"))).isEmpty();
    assertThat(new PodPatch("etcd", PodSettings.NONE).applyTo(patched).orElseThrow())
        .contains("NODE_NAME", "cpu: 100m")
        .doesNotContain("GOGC", "scratch", "additions");
  }
}
