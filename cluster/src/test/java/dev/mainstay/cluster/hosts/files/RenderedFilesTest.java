package dev.mainstay.cluster.hosts.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.etcd.EtcdBackupFiles;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Golden;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.network.pods.NetworkManifests;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.ObjectMapper;

/** Golden files for everything that is written to hosts. */
final class RenderedFilesTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 1);
  private static final ClusterSpec SET =
      Fixture.spec(
          1,
          1,
          new ComponentSettings(
              Map.of("maxPods", 200),
              Map.of("audit-log-maxage", "30", "shutdown-delay-duration", "9s"),
              Samples.containerdSettings(
                  Map.of("docker.io", List.of("https://one.example", "https://two.example")))));
  private static final KubeadmConfig.HostTraits MODERN = new KubeadmConfig.HostTraits(false, true);
  private static final KubeadmConfig.HostTraits OLD = new KubeadmConfig.HostTraits(true, false);
  private static final String TOKEN = "abcdef.0123456789abcdef";

  private static NodeSpec node(String name) {
    return Fixture.node(SPEC, name);
  }

  private static void yaml(String name, String text) {
    List<Object> documents = new ArrayList<>();
    new Load(LoadSettings.builder().build()).loadAllFromString(text).forEach(documents::add);
    assertThat(documents).isNotEmpty().allMatch(document -> document instanceof Map);
    Golden.check(name, text);
  }

  @Test
  void proxyOfEachNodeInEachMode() {
    for (ProxyConfig.Mode mode : ProxyConfig.Mode.values()) {
      HostFile file = ProxyConfig.render(SPEC, node("m2"), mode, ProxyTimeouts.NEAR);
      assertThat(file.path()).isEqualTo("/etc/mainstay/haproxy.cfg");
      Golden.check("haproxy/master-" + mode + ".cfg", file.content());
    }
    Golden.check(
        "haproxy/worker-OTHERS.cfg",
        proxy(node("w1"), ProxyConfig.Mode.OTHERS, ProxyTimeouts.NEAR));
  }

  private static String proxy(NodeSpec node, ProxyConfig.Mode mode, ProxyTimeouts timeouts) {
    return ProxyConfig.render(SPEC, node, mode, timeouts).content();
  }

  @Test
  void aProxyThatIsFarFromAMasterHasMorePatience() {
    for (ProxyTimeouts timeouts : List.of(ProxyTimeouts.FAR, ProxyTimeouts.REMOTE)) {
      Golden.check(
          "haproxy/worker-OTHERS-" + timeouts + ".cfg",
          proxy(node("w1"), ProxyConfig.Mode.OTHERS, timeouts));
    }
  }

  @Test
  void aMasterThatLeadsToItselfIsNearWhereverTheOthersAre() {
    for (ProxyConfig.Mode mode : List.of(ProxyConfig.Mode.SELF, ProxyConfig.Mode.BOOTSTRAP)) {
      assertThat(proxy(node("m2"), mode, ProxyTimeouts.REMOTE))
          .isEqualTo(proxy(node("m2"), mode, ProxyTimeouts.NEAR));
    }
  }

  @Test
  void aConfigurationTellsItsTimeouts() {
    for (ProxyTimeouts timeouts : ProxyTimeouts.values()) {
      String config = proxy(node("w1"), ProxyConfig.Mode.OTHERS, timeouts);
      assertThat(ProxyConfig.timeouts(config)).isEqualTo(timeouts);
    }
    assertThat(ProxyConfig.timeouts("")).isEqualTo(ProxyTimeouts.NEAR);
  }

  @Test
  void aProxyThatLeadsToOthersNeverLeadsToItself() {
    assertThat(proxy(node("m2"), ProxyConfig.Mode.OTHERS, ProxyTimeouts.NEAR))
        .contains("m1.demo.internal:6443", "m3.demo.internal:6443")
        .doesNotContain("m2.demo.internal");
  }

  @Test
  void theHealthPortIsOpenToManyNodesInLinesThatHaproxyReads() {
    String config =
        ProxyConfig.render(
                Fixture.spec(3, 55), node("m2"), ProxyConfig.Mode.SELF, ProxyTimeouts.NEAR)
            .content();
    List<String> lines = config.lines().filter(line -> line.contains("acl node src ")).toList();
    assertThat(lines).allMatch(line -> line.length() < 2000 && line.split(" ", -1).length < 60);
    assertThat(String.join(" ", lines)).contains(" w1.demo.internal ", " w55.demo.internal");
  }

  @Test
  void ofManyNodesEachAsksLessOften() {
    assertThat(worker(163)).contains(" check inter 200ms ");
    assertThat(worker(1000)).contains(" check inter 1300ms ", " agent-inter 6500ms ");
  }

  /** The proxy's configuration of a worker among {@code workers} and three masters. */
  private static String worker(int workers) {
    List<NodeSpec> nodes = new ArrayList<>(SPEC.masters());
    for (int i = 0; i < workers; i++) {
      nodes.add(Fixture.node("w" + i, Role.WORKER, "10.78.%d.%d".formatted(i / 250, 1 + i % 250)));
    }
    return ProxyConfig.render(
            Fixture.spec(nodes, ComponentSettings.NONE),
            nodes.getLast(),
            ProxyConfig.Mode.OTHERS,
            ProxyTimeouts.NEAR)
        .content();
  }

  @Test
  void kubeadmInit() {
    yaml("kubeadm/init.yaml", KubeadmConfig.init(SPEC, node("m1"), MODERN));
    yaml("kubeadm/init-old-host.yaml", KubeadmConfig.init(SPEC, node("m1"), OLD));
    yaml("kubeadm/init-settings.yaml", KubeadmConfig.init(SET, Fixture.node(SET, "m1"), MODERN));
  }

  @Test
  void kubeadmGivesAControllerItsFlagsAndProbesItOnLoopback() {
    ClusterSpec spec = Fixture.withScheduler(Map.of("bind-address", "::", "v", "2"));
    yaml("kubeadm/scheduler.yaml", KubeadmConfig.ofCluster(spec, node("m2")));
    yaml(
        "kubeadm/scheduler-patch.yaml",
        KubeadmConfig.patches(spec, node("m2")).getLast().content());
  }

  @Test
  void kubeadmRenewal() {
    yaml("kubeadm/renewal.yaml", KubeadmConfig.ofCluster(SPEC, node("m2")));
    yaml(
        "kubeadm/renewal-short.yaml",
        KubeadmConfig.ofCluster(Fixture.withValidity(SPEC, Duration.ofMinutes(6)), node("m2")));
  }

  @Test
  void kubeadmJoin() {
    yaml("kubeadm/join-master.yaml", KubeadmConfig.join(SPEC, node("m2"), MODERN, TOKEN));
    yaml("kubeadm/join-worker.yaml", KubeadmConfig.join(SPEC, node("w1"), MODERN, TOKEN));
    yaml("kubeadm/join-worker-old-host.yaml", KubeadmConfig.join(SPEC, node("w1"), OLD, TOKEN));
    yaml("kubeadm/discovery.conf", KubeadmConfig.discovery(SPEC, "Q0E=", TOKEN));
  }

  @Test
  void kubeadmReadsTextAsText() {
    ClusterSpec spec =
        Fixture.named(
            "no",
            Fixture.spec(
                1,
                0,
                new ComponentSettings(
                    Map.of("systemReserved", Map.of("cpu", "1", "memory", "1e9")),
                    Map.of("profiling", "off", "audit-log-maxage", "1_0"),
                    ContainerdSettings.NONE)));
    assertThat(KubeadmConfig.init(spec, Fixture.node(spec, "m1"), MODERN))
        .contains("clusterName: 'no'\n", "cpu: '1'\n", "memory: '1e9'\n")
        .contains("value: 'off'\n", "value: '1_0'\n");
  }

  /** Steps of several hosts run side by side, and each renders its own. */
  @Test
  void kubeadmFilesRenderedAtTheSameTimeAreThoseRenderedAlone() {
    String renewal = KubeadmConfig.ofCluster(SPEC, node("m2"));
    String join = KubeadmConfig.join(SPEC, node("w1"), MODERN, TOKEN);
    assertThat(
            IntStream.range(0, 20_000)
                .parallel()
                .mapToObj(turn ->
                    turn % 2 == 0
                        ? KubeadmConfig.ofCluster(SPEC, node("m2"))
                        : KubeadmConfig.join(SPEC, node("w1"), MODERN, TOKEN))
                .distinct())
        .containsExactlyInAnyOrder(renewal, join);
  }

  @Test
  void filesOfAMaster() {
    files("master", SPEC, "m1", ProxyConfig.Mode.SELF);
  }

  @Test
  void filesOfAWorkerWithSettings() {
    files("worker", SET, "w1", ProxyConfig.Mode.OTHERS);
  }

  /** Three masters and a worker that are reached by IPv6, whose pods have these networks. */
  private static ClusterSpec ipv6(String pods, String services) {
    List<NodeSpec> nodes = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      nodes.add(Fixture.node("m" + i, Role.MASTER, "fd00:10:77::1" + i));
    }
    nodes.add(Fixture.node("w1", Role.WORKER, "fd00:10:77::21"));
    ClusterSpec spec = Fixture.spec(nodes, ComponentSettings.NONE);
    return Samples.clusterSpec(
        spec.name(),
        spec.domain(),
        spec.kubernetes(),
        nodes,
        Samples.networkSpec(
            Networks.parse(pods).orElseThrow(),
            Networks.parse(services).orElseThrow(),
            NetworkSpec.Plugin.FLANNEL,
            List.of()),
        spec.settings(),
        spec.certificates());
  }

  @Test
  void filesOfIpv6Clusters(@TempDir Path folder) {
    ClusterSpec alone = ipv6("fd00:10:244::/56", "fd00:10:96::/112");
    ClusterSpec dual = ipv6("fd00:10:244::/56,10.244.0.0/16", "fd00:10:96::/112,10.96.0.0/12");
    List<HostFile> ofIpv4 = files(SPEC, "m1", ProxyConfig.Mode.SELF);
    List<HostFile> own =
        files(alone, "m1", ProxyConfig.Mode.SELF).stream()
            .filter(file -> !ofIpv4.contains(file) && !file.path().equals(ProxyConfig.PATH))
            .toList();
    assertThat(own)
        .extracting(HostFile::path)
        .containsExactly(
            "/etc/mainstay/ipv6.sh",
            "/etc/mainstay/renewal.sh",
            "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf",
            "/etc/systemd/system/mainstay-hosts.service");
    own.stream()
        .filter(file -> !isAssembled(file))
        .forEach(file -> Golden.check("files/ipv6" + file.path(), file.content()));
    assertThat(own.get(1).content()).contains("\nnetworks=(fd00:10:96::/112 fd00:10:244::/56)\n");
    for (String name : List.of("m2", "w1")) {
      Golden.check(
          "haproxy/ipv6-" + name + ".cfg",
          ProxyConfig.render(
                  alone,
                  Fixture.node(alone, name),
                  name.equals("m2") ? ProxyConfig.Mode.SELF : ProxyConfig.Mode.OTHERS,
                  ProxyTimeouts.NEAR)
              .content());
    }
    yaml(
        "kubeadm/init-dual-stack.yaml", KubeadmConfig.init(dual, Fixture.node(dual, "m1"), MODERN));
    assertThat(NetworkManifests.of(alone, Fixture.bundle(folder)).getFirst())
        .contains(
            "{\"EnableIPv4\": false, \"EnableIPv6\": true, \"IPv6Network\": \"fd00:10:244::/56\","
                + " ");
    assertThat(NetworkManifests.of(dual, Fixture.bundle(folder)).getFirst())
        .contains(
            "{\"Network\": \"10.244.0.0/16\", \"EnableIPv6\": true, \"IPv6Network\":"
                + " \"fd00:10:244::/56\", ");
    assertThat(
            HostFiles.of(
                dual,
                Fixture.node(dual, "w1"),
                FakeHost.of(dual, "w1").facts(),
                Fixture.ID,
                Optional.empty(),
                ProxyConfig.Mode.OTHERS,
                Features.files(dual)))
        .anyMatch(file -> file.content().contains("/etc/mainstay/ipv6.sh dual-stack"));
  }

  private static List<HostFile> files(ClusterSpec spec, String name, ProxyConfig.Mode mode) {
    return HostFiles.of(
        spec,
        Fixture.node(spec, name),
        FakeHost.of(spec, name).facts(),
        Fixture.ID,
        Optional.of(Fixture.PAUSE),
        mode,
        Features.files(spec));
  }

  private static void files(String folder, ClusterSpec spec, String name, ProxyConfig.Mode mode) {
    List<HostFile> files = files(spec, name, mode);
    assertThat(files).extracting(HostFile::path).isSorted().doesNotHaveDuplicates();
    StringBuilder index = new StringBuilder();
    for (HostFile file : files) {
      index.append(file.mode()).append(' ').append(file.path()).append('\n');
      if (file.isAbsent()) {
        continue;
      }
      assertThat(file.content()).endsWith("\n");
      if (file.path().equals(ProxyConfig.PATH) || isAssembled(file)) {
        continue;
      }
      if (file.path().endsWith(".yaml")) {
        yaml("files/" + folder + file.path(), file.content());
      } else {
        Golden.check("files/" + folder + file.path(), file.content());
      }
    }
    Golden.check("files/" + folder + "/index", index.toString());
  }

  /** A golden file of such a script would only repeat its sources. */
  private static boolean isAssembled(HostFile file) {
    return file.content().contains(Scripts.assemble(""));
  }

  private static List<HostFile> proxyFiles(ClusterSpec spec, FakeHost host) {
    return HostFiles.of(
            spec,
            host.node,
            host.facts(),
            Fixture.ID,
            Optional.of(Fixture.PAUSE),
            ProxyConfig.Mode.OTHERS,
            Features.files(spec))
        .stream()
        .filter(file -> file.path().matches(".*/(mainstay-proxy[.]conf|containerd-proxy[.]env)"))
        .toList();
  }

  @Test
  void onlyRootReadsThePasswordOfContainerdsProxy() {
    ClusterSpec spec =
        Fixture.spec(
            1,
            1,
            new ComponentSettings(
                Map.of(),
                Map.of(),
                new ContainerdSettings(
                    Map.of(),
                    Optional.of(
                        new ComponentSettings.Proxy(
                            "http://ada:secret@proxy:3128", List.of("192.0.2.0/24"))),
                    Map.of(),
                    Map.of())));
    FakeHost host = FakeHost.of(spec, "w1");
    List<HostFile> files = proxyFiles(spec, host);
    assertThat(files)
        .filteredOn(file -> file.content().contains("secret"))
        .singleElement()
        .satisfies(file -> {
          assertThat(file.mode()).isEqualTo("600");
          assertThat(file.path()).isEqualTo("/etc/mainstay/containerd-proxy.env");
          Golden.check("containerd-proxy.env", file.content());
        });
    // what earlier releases wrote stays as long as it says the same: no containerd restarts for it
    String earlier =
        """
        # Written by Mainstay: how containerd reaches registries.
        [Service]
        Environment="HTTP_PROXY=%1$s" "HTTPS_PROXY=%1$s" "NO_PROXY=localhost,127.0.0.0/8,.demo.internal,.cluster.local,.svc,10.244.0.0/16,10.96.0.0/12,192.0.2.0/24"
        """;
    String path = "/etc/systemd/system/containerd.service.d/mainstay-proxy.conf";
    host.files.put(path, HostFile.sha256(earlier.formatted("http://ada:secret@proxy:3128")));
    assertThat(proxyFiles(spec, host))
        .allMatch(file -> file.isWhatIsThere(host.files.get(file.path()), null));
    host.files.put(path, HostFile.sha256(earlier.formatted("http://proxy:3128")));
    assertThat(proxyFiles(spec, host)).isEqualTo(files);
  }

  @Test
  void everyFileIsAmongThoseThatAnObservationAsksFor() {
    for (String name : List.of("m1", "w1")) {
      assertThat(
              HostFiles.of(
                  SPEC,
                  node(name),
                  FakeHost.of(SPEC, name).facts(),
                  Fixture.ID,
                  Optional.of(Fixture.PAUSE),
                  ProxyConfig.Mode.OTHERS,
                  Features.files(SPEC)))
          .extracting(HostFile::path)
          .isSubsetOf(Stream.concat(HostPaths.ALL.stream(), Features.paths().stream()).toList());
    }
  }

  @Test
  void nothingOnAHostIsBoundToAnAddress() {
    for (HostFile file :
        HostFiles.of(
            SPEC,
            node("m1"),
            FakeHost.of(SPEC, "m1").facts(),
            Fixture.ID,
            Optional.of(Fixture.PAUSE),
            ProxyConfig.Mode.SELF,
            Features.files(SPEC))) {
      assertThat(file.content()).doesNotContain("10.77.");
    }
  }

  @Test
  void hostsBlock() {
    Golden.check(
        "hosts",
        new HostsFile("127.0.0.1 localhost\n127.0.1.1 m1\n")
            .withBlock(HostsBlock.of(SPEC), 1)
            .text());
  }

  @Test
  void networkManifests(@TempDir Path folder) {
    List<String> manifests = NetworkManifests.of(SPEC, Fixture.bundle(folder));
    assertThat(manifests).hasSize(1);
    assertThat(manifests.getFirst()).doesNotContainPattern("@[A-Z]");
    yaml("flannel.yaml", manifests.getFirst());
  }

  @Test
  void theDescriptionKnowsItself(@TempDir Path folder) {
    ClusterDescription description = Fixture.description(SPEC, Fixture.bundle(folder));
    String stored = Fixture.api(SPEC, Fixture.bundle(folder)).description();
    assertThat(description.isStoredIn(stored, Fixture.ID)).isTrue();
    assertThat(description.isStoredIn(stored, Fixture.FRESH_ID)).isFalse();
    assertThat(description.isStoredIn("", Fixture.ID)).isFalse();
    assertThat(description.isStoredIn("{torn", Fixture.ID)).isFalse();
    assertThat(description.hasNetworkOf(stored)).isTrue();
    assertThat(new ClusterDescription(SPEC, List.of("other")).hasNetworkOf(stored)).isFalse();
    String founding =
        new ObjectMapper()
            .readTree(description.foundingManifest(Fixture.ID, SPEC.masters().getFirst()))
            .path("data")
            .path("cluster.json")
            .asString("");
    assertThat(description.isStoredIn(founding, Fixture.ID)).isFalse();
    assertThat(description.hasNetworkOf(founding)).isFalse();
    assertThat(description.madeOtherwise(founding)).isEmpty();
    assertThat(ClusterDescription.nodesIn(founding, SshSpec.DEFAULT))
        .extracting(node -> node.name().value())
        .containsExactly("m1");
    yaml("description.json", description.manifest(Fixture.ID) + "\n");
  }

  @Test
  void linesOfFilesAreWhatTheScriptsRead() {
    assertThat(new HostFile("/etc/x", "600", "h\u00e9\n").line())
        .isEqualTo("600 /etc/x aMOpCg==\n");
    assertThat(new HostFile("/etc/x", "600", "").sha256())
        .isEqualTo("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  }

  @Test
  void aMasterBacksUpItsEtcdAsOftenAsTheFileSays() {
    List<HostFile> files =
        EtcdBackupFiles.of(Samples.etcdBackupSpec(Optional.of(Duration.ofHours(6)), 7));
    // the script with the default settings has a golden file among the files of a master
    assertThat(files.getFirst().content())
        .contains("\nevery=21600\nkeep=7\n")
        .isEqualTo(
            EtcdBackupFiles.of(EtcdBackupSpec.DEFAULT)
                .getFirst()
                .content()
                .replace("\nevery=86400\nkeep=3\n", "\nevery=21600\nkeep=7\n"));
    for (HostFile file : files.subList(1, files.size())) {
      Golden.check(
          "etcd/" + file.path().substring(file.path().lastIndexOf('/') + 1), file.content());
    }
    assertThat(EtcdBackupFiles.of(Samples.etcdBackupSpec(Optional.empty(), 7)))
        .hasSize(3)
        .allMatch(HostFile::isAbsent);
  }
}
