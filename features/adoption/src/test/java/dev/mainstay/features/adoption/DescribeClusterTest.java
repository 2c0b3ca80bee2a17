package dev.mainstay.features.adoption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.HostVolume;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.PodSettings;
import dev.mainstay.model.components.ApiServerFlags;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DescribeClusterTest {
  private static final String API = "kube-apiserver";

  private final PlainHost master = new PlainHost("m1", "10.77.0.11");
  private final PlainHost worker = new PlainHost("w1", "10.77.0.21");

  private ClusterSpec described() {
    return PlainHost.spec(PlainHost.file(master, worker));
  }

  @Test
  void aDefaultClusterKeepsItsNamesAndHasNoSettings() {
    ClusterSpec spec = described();

    assertThat(spec.nodes())
        .extracting(node -> spec.kubernetesName(node).value())
        .containsExactly("m1", "w1");
    assertThat(spec.settings()).isEqualTo(ComponentSettings.NONE);
    assertThat(spec.network().plugin()).isEqualTo(NetworkSpec.Plugin.NONE);
    assertThat(spec.certSANs()).containsExactly("k8s.example.com");
    assertThat(spec.masters().getFirst().marks())
        .isEqualTo(new NodeMarks(Map.of("team", "blue"), Map.of(), Optional.of(List.of())));
  }

  @Test
  void qualifiedNamesGiveTheDomainIfAllNodesShareIt() {
    PlainHost qualified = new PlainHost("m1.k8s.corp", "10.77.0.11");
    ClusterSpec spec = PlainHost.spec(PlainHost.file(qualified));

    assertThat(spec.kubernetesName(spec.masters().getFirst())).hasToString("m1.k8s.corp");
    assertThatThrownBy(() -> PlainHost.file(qualified, worker))
        .hasMessageContaining("not in the same domain");
  }

  @Test
  void filesAndVolumesAreTranslatedToTheirPathsOnTheHost() {
    master.mount(API, "/srv/api", "/config");
    master.mount(API, "/var/log/api", "/log");
    master.mount(API, "/run/kms", "/kms");
    master.flag(API, "--audit-policy-file=/config/audit.yaml");
    master.flag(API, "--audit-log-path=/log/audit.log");
    master.files.put("/srv/api/audit.yaml", "rules: []");

    assertThat(described().settings().apiServer())
        .isEqualTo(
            Map.of(
                "audit-policy-file",
                ApiServerFlags.path("audit-policy-file"),
                "audit-log-path",
                "/var/log/api/audit.log"));
    assertThat(described().settings().apiServerVolumes())
        .containsExactly(new HostVolume("/run/kms", "/kms", false));

    master.files.put("/srv/api/audit.yaml", "path: /config/more.yaml");
    assertThat(described().settings().apiServerVolumes())
        .extracting(HostVolume::hostPath)
        .contains("/srv/api");
  }

  @Test
  void anyValueOfAFlagSurvivesTheClusterFile() {
    Random random = new Random(42);
    List<String> parts =
        List.of(
            "no", "null", "010", "1e3", "~", ": ", " #", "'", "\"", "$(id)", "=", ",", "{", "*",
            "\\", "ü", " ");
    Map<String, String> flags = new TreeMap<>();
    for (int i = 0; i < 200; i++) {
      flags.put(
          "flag-" + i,
          random
              .ints(random.nextInt(4), 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining()));
    }
    flags.forEach((flag, value) -> master.flag(API, "--" + flag + "=" + value));

    assertThat(described().settings().apiServer()).isEqualTo(flags);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "http://[::1]:2381,http://127.0.0.1:2381 http://127.0.0.1:2381",
        "http://127.0.0.1:2381,http://[::1]:2381 http://127.0.0.1:2381",
        "http://localhost:2381 http://127.0.0.1:2381",
        "http://[::]:2381 http://0.0.0.0:2381"
      })
  void equivalentListenAddressesAreTranslated(String urls, String expected) {
    master.flag(API, "--bind-address=::");
    master.edit("etcd", "http://127.0.0.1:2381", urls);

    assertThat(described().settings().apiServer()).isEmpty();
    assertThat(described().settings().etcd()).containsEntry("listen-metrics-urls", expected);
  }

  @Test
  void kubeletSettingsOfOneNodeStayWithThatNode() {
    master.files.merge(PlainHost.KUBELET, "failSwapOn: false\n", String::concat);
    worker.files.put(PlainHost.KUBELET, "cgroupDriver: systemd\nfailSwapOn: false\nmaxPods: 50\n");

    assertThat(described().settings().kubelet()).isEqualTo(Map.of("failSwapOn", false));
    assertThat(described().workers().getFirst().settings().kubelet())
        .isEqualTo(Map.of("maxPods", 50, "rotateCertificates", false));
  }

  @Test
  void mirrorsGoIntoTheFileAndOtherRuntimeSettingsIntoDropIns() {
    worker.containerd(
        PlainHost.CRI + ".registry.mirrors.\"docker.io\"]\nendpoint = [\"https://a.test\"]");
    worker.containerd(PlainHost.CRI + ".registry.configs.\"a.test\".auth]\npassword = \"hunter2\"");
    worker.files.put(
        "/etc/containerd/certs.d/quay.io/hosts.toml",
        "[host.\"https://b.test\"]\n  capabilities = [\"pull\", \"resolve\"]\n");
    worker.files.put(
        "/etc/containerd/certs.d/c.test/hosts.toml",
        "[host.\"https://c.test\"]\n  skip_verify = true\n");
    worker.unit(
        "containerd",
        "/lib/systemd/system/containerd.service",
        "[Service]\nExecStart=/usr/bin/containerd\nLimitNOFILE=infinity\n");

    AdoptionGuard.Inspection inspection =
        AdoptionGuard.check(described(), PlainHost.cluster(master, worker));

    assertThat(described().workers().getFirst().settings().containerd().registryMirrors())
        .isEqualTo(
            Map.of("docker.io", List.of("https://a.test"), "quay.io", List.of("https://b.test")));
    assertThat(inspection.dropIns().get(new NodeName("w1")))
        .satisfiesExactly(
            file ->
                assertThat(file.mode() + file.content())
                    .startsWith("600")
                    .endsWith(".auth]\npassword = \"hunter2\"\n")
                    .doesNotContain("max_concurrent"),
            file -> assertThat(file.content()).isEqualTo("[Service]\nLimitNOFILE=infinity\n"));
    assertThat(PlainHost.file(master, worker) + inspection.warnings())
        .contains("c.test/hosts.toml stays")
        .doesNotContain("hunter2");
  }

  private static Arguments refusal(String message, Consumer<PlainHost> change) {
    return Arguments.of(message, change);
  }

  static Stream<Arguments> refusals() {
    return Stream.of(
        refusal("external etcd", host -> host.files.remove(StaticPod.path("etcd"))),
        refusal(
            "uses CRI-O",
            host ->
                host.unit(
                    "kubelet",
                    "/etc/default/kubelet",
                    "A=--container-runtime-endpoint=unix:///run/crio/crio.sock")),
        refusal("runs Kubernetes v1.29.4", host -> host.edit(API, "1.36.3", "1.29.4")),
        refusal(
            "the kubelet has the version", host -> host.texts.put("kubelet-version", "v1.35.1")),
        refusal("ca.key is missing", host -> host.keys.clear()),
        refusal("has expired", host -> host.certificate("/etc/kubernetes/pki/ca.crt", -1)),
        refusal("bind-mount", host -> host.edit("etcd", "path: /var/lib/etcd", "path: /data")),
        refusal(
            "cannot express: envFrom",
            host -> host.edit(API, "command:", "envFrom: [{prefix: A}]\n    command:")),
        refusal(
            "HTTPS_PROXY conflicts",
            host -> host.edit("etcd", "command:", "env: [{name: HTTPS_PROXY}]\n    command:")),
        refusal(
            "HTTPS_PROXY of kube-apiserver looks like a secret",
            host ->
                host.edit(
                    API,
                    "command:",
                    "env: [{name: HTTPS_PROXY, value: 'http://u:p@proxy'}]\n    command:")),
        refusal("cannot be compared", host -> host.texts.remove("default-kube-scheduler")),
        refusal(
            "set the flag to http://0.0.0.0:2381",
            host -> host.edit("etcd", "127.0.0.1:2381", "10.77.0.11:2381")),
        refusal(
            "health check on ::1",
            host ->
                host.files.merge(PlainHost.KUBELET, "healthzBindAddress: '::1'\n", String::concat)),
        refusal("repeats a flag", host -> host.flag(API, "--allow-privileged=false")),
        refusal(
            "without the flag --allow-privileged",
            host -> host.edit(API, "allow-privileged", "profiling")),
        refusal("Existing data or tokens", host -> host.flag(API, "--etcd-prefix=/other")),
        refusal("is not on the host", host -> host.flag(API, "--token-auth-file=/tokens")),
        refusal(
            "also defines etcd",
            host -> host.files.put(StaticPod.path("etcd") + ".bak", "metadata: {name: etcd}")),
        refusal(
            "--max-pods=9 in",
            host ->
                host.unit("kubelet", "/etc/sysconfig/kubelet", "KUBELET_EXTRA_ARGS=--max-pods 9")),
        refusal(
            "sets ExecStart",
            host ->
                host.unit(
                    "kubelet", "/etc/systemd/system/kubelet.service.d/20.conf", "ExecStart=")),
        refusal(
            "requires overlayfs",
            host -> host.containerd(PlainHost.CRI + ".containerd]\nsnapshotter = \"zfs\"")),
        refusal(
            "sets sandbox",
            host -> host.files.put("/etc/containerd/conf.d/a.toml", "sandbox = 'pause'")),
        refusal(
            "the current endpoint",
            host -> host.texts.put("endpoint", "https://api.demo.internal:6443")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("refusals")
  void whatCannotBeCarriedOverStopsTheAdoption(String message, Consumer<PlainHost> change) {
    change.accept(master);

    assertThatThrownBy(this::described)
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining(message);
  }

  @Test
  void workersMustHaveTheIpFamilyOfTheMasters() {
    assertThatThrownBy(() -> PlainHost.file(master, new PlainHost("w1", "fd00::21")))
        .hasMessageContaining("--node-ip=IPV4_ADDRESS");
  }

  @Test
  void mastersMustHaveTheSameSettings() {
    PlainHost second = new PlainHost("m2", "10.77.0.12");
    second.flag(API, "--event-ttl=2h");

    assertThatThrownBy(() -> PlainHost.file(master, second))
        .hasMessageContaining("has other settings than m1: kube-apiserver --event-ttl");
  }

  @ParameterizedTest
  @CsvSource({
    "event-ttl: 2h, v: 2, apiServer.event-ttl",
    "1.36.3, 1.37.2, in kubernetes",
    "nodeNames: short, nodeNames: full, specifies the master m1.demo.internal",
    "kind: Cluster, profile: cis, profile",
    "k8s.example.com, other.example.com, certSANs (missing: k8s.example.com)"
  })
  void aFileThatNoLongerDescribesTheClusterIsRefused(
      String text, String replacement, String message) {
    master.flag(API, "--event-ttl=2h");
    ClusterSpec edited = PlainHost.spec(PlainHost.file(master).replace(text, replacement));

    assertThatThrownBy(() -> AdoptionGuard.check(edited, PlainHost.cluster(master)))
        .hasMessageContainingAll(message, "[adoption-file-differs]");
  }

  @Test
  void theDefaultModeOfKubeProxyNeedNotBeInTheFile() {
    master.texts.put("kube-proxy", "oomScoreAdj: -500");
    ClusterSpec earlier = described();

    master.texts.put("kube-proxy", "oomScoreAdj: -500\nmode: iptables");
    AdoptionGuard.check(earlier, PlainHost.cluster(master, worker));

    master.texts.put("kube-proxy", "oomScoreAdj: -500\nmode: nftables");
    assertThatThrownBy(() -> AdoptionGuard.check(earlier, PlainHost.cluster(master, worker)))
        .hasMessageContaining("kubeProxy.mode");
  }

  @Test
  void theDefaultMetricsUrlOfEtcdNeedNotBeInTheFile() {
    ClusterSpec earlier = described();

    master.edit("etcd", "http://127.0.0.1:2381", "http://[::1]:2381,http://127.0.0.1:2381");
    AdoptionGuard.check(earlier, PlainHost.cluster(master, worker));

    master.edit("etcd", "http://[::1]:2381,http://127.0.0.1:2381", "http://0.0.0.0:2381");
    assertThatThrownBy(() -> AdoptionGuard.check(earlier, PlainHost.cluster(master, worker)))
        .hasMessageContaining("etcd.flags.listen-metrics-urls");
  }

  @Test
  void aMissingNodeAndADowngradeOfContainerdAreRefused() {
    KubeadmCluster cluster = PlainHost.cluster(master, worker);
    KubeadmCluster listed = new KubeadmCluster(cluster.masters(), PlainHost.NOW);

    assertThatThrownBy(() -> AdoptionGuard.check(described(), listed))
        .hasMessageContaining("does not list its host");
    assertThatThrownBy(
            () -> AdoptionGuard.refuseDowngrade(AdoptionGuard.check(described(), cluster), "1.6.0"))
        .hasMessageContaining("newer containerd");
  }

  @Test
  void allObstaclesAreInOneReport() {
    master.files.remove(StaticPod.path("etcd"));
    master.keys.removeIf(key -> key.contains("/etcd/"));
    master.edit(API, "1.36.3", "1.29.4");
    master.flag(API, "--etcd-servers=https://10.77.0.11:2379");
    master.flag(API, "--client-ca-file=/etc/kubernetes/ssl/ca.crt");
    master.flag("kube-scheduler", "--config=/etc/kubernetes/scheduler.yaml");
    master.texts.put("endpoint", "https://api.demo.internal:6443");
    worker.unit(
        "kubelet", "/etc/kubernetes/kubelet.env", "A=--config=/etc/kubernetes/kubelet.yaml");
    assertThatThrownBy(this::described)
        .hasMessageContainingAll(
            "runs Kubernetes v1.29.4",
            "external etcd",
            "client-ca-file",
            "scheduler.config",
            "the current endpoint",
            "kubelet.yaml")
        .hasMessageNotContainingAny("etcd/ca.key", "etcd-servers", "etcd runs without");
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", API, "kube-controller-manager", "kube-scheduler"})
  void environmentResourcesAndVolumesAreCarriedOver(String component) {
    ClusterSpec earlier = described();
    master.edit(
        component,
        "command:",
        "env: [{name: A, value: '010'}, {name: B, valueFrom: {fieldRef: {fieldPath:"
            + " spec.nodeName}}}]\n"
            + "    resources: {limits: {cpu: 2}}\n"
            + "    command:");
    master.mount(component, "/srv/certs", "/etc/ssl/certs");
    PodSettings pod = described().settings().staticPods().getOrDefault(component, PodSettings.NONE);
    assertThat(pod.env()).hasSize(2).contains(Map.of("name", "A", "value", "010"));
    assertThat(pod.resources()).isEqualTo(Map.of("limits", Map.of("cpu", "2")));
    assertThat(pod.volumes()).singleElement().asString().contains("path=/srv/certs");
    assertThat(pod.volumeMounts()).singleElement().asString().contains("mountPath=/etc/ssl/certs");
    AdoptionGuard.check(described(), PlainHost.cluster(master, worker));
    assertThatThrownBy(() -> AdoptionGuard.check(earlier, PlainHost.cluster(master, worker)))
        .hasMessageContaining("staticPods." + component);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kube-dns | coredns
          Deployment | DaemonSet
          [ | [{"kind": "ConfigMap", "metadata": {"name": "kubeadm-config"}, "data": {"ClusterConfiguration": "dns: {disabled: true}"}},
          """)
  void aDnsServerThatKubeadmDoesNotManageIsLeftAlone(String text, String replacement) {
    ClusterSpec earlier = described();
    master.texts.computeIfPresent("objects", (_, objects) -> objects.replace(text, replacement));
    ClusterSpec spec = described();
    assertThat(KubeadmConfig.ofCluster(spec, spec.masters().getFirst()))
        .contains("dns:\n  disabled: true");
    assertThat(ClusterHealth.kubeadmAddons(spec)).doesNotContain("coredns");
    assertThatThrownBy(() -> AdoptionGuard.check(earlier, PlainHost.cluster(master, worker)))
        .hasMessageContaining("dns.managed");
  }

  @Test
  void kubeVipNeedsNoCopyOfTheAdministratorsCredentials() {
    master.files.put(
        StaticPod.path("kube-vip"),
        """
        spec:
          containers: [{image: ghcr.io/kube-vip/kube-vip, volumeMounts: [{name: a, mountPath: /etc/kubernetes/admin.conf}]}]
          volumes: [{name: a, hostPath: {path: /etc/kubernetes/super-admin.conf}}]
        """);
    assertThat(
            AdoptionGuard.check(described(), PlainHost.cluster(master, worker))
                .warnings()
                .toString())
        .contains("kube-vip needs no change")
        .doesNotContain("a copy");
  }
}
