package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.RoundTrips;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.hosts.files.ConfigureHost;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans for running clusters that differ from their cluster file. */
final class PlannerRepairTest extends PlannerCase {
  PlannerRepairTest(@TempDir Path folder) {
    super(folder);
  }

  // differences of finished nodes

  private List<String> after(java.util.function.Consumer<FakeHost> change) {
    FakeHost m2 = host("m2", Stage.PROVISIONED);
    change.accept(m2);
    Plan<Action> plan = change(host("m1", Stage.PROVISIONED), m2, host("m3", Stage.PROVISIONED));
    assertThat(ids(plan)).containsExactly("hosts/configure/m2", "cluster/verify");
    Step<Action> step = plan.steps().getFirst();
    assertThat(step.reason()).isEqualTo(StepReason.HOST_DIFFERS);
    return List.of(step.what(), step.disrupts().word());
  }

  @Test
  void aChangedProxyConfigurationIsRepaired() {
    assertThat(after(host -> host.files.put("/etc/mainstay/haproxy.cfg", "changed")))
        .containsExactly("repair /etc/mainstay/haproxy.cfg", "none");
  }

  @Test
  void aPatchThatFollowsTheSettingsIsUpdatedAndNotRepaired() {
    String path = "/etc/mainstay/patches/kube-apiserver0+strategic.yaml";
    assertThat(after(host -> host.files.put(path, "of the earlier flags")))
        .containsExactly("update kubeadm's patch " + path, "none");
  }

  @Test
  void whatTheProxyNeedsAndMayNotReadIsRepaired() {
    assertThat(after(host -> host.modes.put("/etc/mainstay/haproxy.cfg", "600")))
        .containsExactly("repair /etc/mainstay/haproxy.cfg", "none");
    assertThat(after(host -> host.fingerprints.put("/etc/kubernetes/pki/ca.crt", "ca")))
        .containsExactly("repair /etc/mainstay/ca.crt", "none");
  }

  private Plan<Action> withWorker(FakeHost w1) {
    return change(
        host("m1", Stage.PROVISIONED),
        host("m2", Stage.PROVISIONED),
        host("m3", Stage.PROVISIONED),
        w1,
        host("w2", Stage.PROVISIONED));
  }

  private static RoundTrips far(int millis) {
    return new RoundTrips(Optional.of(Duration.ofMillis(millis)), true, Optional.empty());
  }

  @Test
  void aWorkerThatIsFarFromAMasterGetsPatienceAndASecondRunChangesNothing() {
    FakeHost w1 = host("w1", Stage.PROVISIONED);
    w1.roundTrips = far(80);
    Plan<Action> plan = withWorker(w1);
    assertThat(ids(plan)).containsExactly("hosts/configure/w1", "cluster/verify");
    Step<Action> step = plan.steps().getFirst();
    assertThat(step.what())
        .isEqualTo(
            "repair /etc/mainstay/haproxy.cfg, tuned for round trips of up to 150 ms to the"
                + " masters");
    assertThat(step.disrupts()).isEqualTo(Disruption.NONE);
    HostFile config = ((ConfigureHost) step.action()).drift().files().getFirst();
    w1.files.put(config.path(), config.sha256());
    for (int millis : List.of(80, 13, 150)) {
      w1.roundTrips =
          new RoundTrips(
              Optional.of(Duration.ofMillis(millis)), true, Optional.of(Duration.ofMillis(150)));
      assertThat(withWorker(w1).isEmpty()).isTrue();
    }
  }

  @Test
  void aFinishedMasterLeadsToItselfHoweverFarTheOthersAre() {
    FakeHost m2 = host("m2", Stage.PROVISIONED);
    m2.roundTrips = far(200);
    assertThat(
            change(
                    host("m1", Stage.PROVISIONED),
                    m2,
                    host("m3", Stage.PROVISIONED),
                    host("w1", Stage.PROVISIONED),
                    host("w2", Stage.PROVISIONED))
                .isEmpty())
        .isTrue();
  }

  @Test
  void aMasterJoinsWithThePatienceThatItsWayToTheOthersNeeds() {
    FakeHost m2 = host("m2");
    m2.roundTrips = far(200);
    Plan<Action> plan = found(host("m1"), m2, host("m3"), host("w1"), host("w2"));
    ConfigureHost fresh = (ConfigureHost) step(plan, "hosts/configure/m2").action();
    assertThat(fresh.drift().files())
        .filteredOn(file -> file.path().equals(ProxyConfig.PATH))
        .singleElement()
        .satisfies(file -> assertThat(file.content()).contains("round trip class: 400 ms"));
  }

  @Test
  void theDnsOfTheClusterIsNotLeftOnOneNode() {
    String m1 = "m1.demo.internal";
    ClusterApi onOne = Fixture.withDnsOn(Fixture.api(SPEC, bundle), List.of(m1, m1));
    Plan<Action> plan = plan(SPEC, Optional.of(onOne), allFinished());
    assertThat(ids(plan)).containsExactly("cluster/addons/dns-spread", "cluster/verify");
    assertThat(step(plan, "cluster/addons/dns-spread").after()).isEmpty();
    // with nowhere to go it waits for who joins
    ClusterSpec one = Fixture.spec(1, 0);
    ClusterApi alone = Fixture.withDnsOn(Fixture.api(one, bundle), List.of(m1, m1));
    FakeHost only = FakeHost.of(one, "m1").at(Stage.PROVISIONED, one, bundle);
    assertThat(plan(one, Optional.of(alone), only).isEmpty()).isTrue();
    Plan<Action> growth =
        plan(
            SPEC,
            Optional.of(alone),
            FakeHost.of(one, "m1").at(Stage.PROVISIONED, one, bundle),
            host("m2"),
            host("m3"));
    assertThat(step(growth, "cluster/addons/dns-spread").after())
        .containsExactly("masters/join/m2/finish");
  }

  /** As where the run that makes the cluster was killed before that. */
  @Test
  void theDnsOfAClusterWithoutItsNetworkIsLookedAfterOnceThatIsThere() {
    ClusterApi api = Fixture.api(SPEC, bundle);
    ClusterApi waiting =
        Samples.clusterApi(
            api.nodes(),
            api.workloads(),
            api.members(),
            api.endpoints(),
            "",
            Samples.dns(api.dns().corefile(), List.of(), Set.of()));
    Plan<Action> plan = plan(SPEC, Optional.of(waiting), allFinished());
    assertThat(step(plan, "cluster/addons/dns-spread").after())
        .containsExactly("cluster/addons/network");
  }

  @Test
  void aRegistryThatTheFileNoLongerNamesLosesItsMirrors() {
    String path = HostPaths.registryMirrors("docker.io");
    assertThat(after(host -> host.files.put(path, "0".repeat(64))))
        .containsExactly("repair " + path, "none");
    Plan<Action> plan =
        change(
            host("m1", Stage.PROVISIONED),
            withMirror(host("m2", Stage.PROVISIONED), path),
            host("m3", Stage.PROVISIONED));
    ConfigureHost configure = (ConfigureHost) step(plan, "hosts/configure/m2").action();
    assertThat(configure.drift().files()).containsExactly(HostFile.absent(path));
  }

  private static FakeHost withMirror(FakeHost host, String path) {
    host.files.put(path, "0".repeat(64));
    return host;
  }

  @Test
  void aMissingHostsBlockIsRepaired() {
    assertThat(after(host -> host.hostsFile = "127.0.0.1 localhost\n"))
        .containsExactly("repair Mainstay's block in /etc/hosts", "none");
  }

  @Test
  void aKernelThatOthersSetOtherwiseIsRepaired() {
    FakeHost m1 = host("m1", Stage.PROVISIONED);
    m1.settings =
        Samples.hostSettings(
            "/etc/resolv.conf",
            Optional.empty(),
            true,
            Map.of("net.ipv4.ip_forward", "0", "net.bridge.bridge-nf-call-iptables", "1"),
            List.of(),
            List.of());
    assertThat(change(m1).steps().getFirst().what())
        .isEqualTo("repair the kernel parameter net.ipv4.ip_forward = 0");
  }

  @Test
  void aHostsFileThatTheProxyMayNotReadIsRepaired() {
    FakeHost m1 = host("m1", Stage.PROVISIONED);
    m1.settings =
        Samples.hostSettings(
            "/etc/resolv.conf", Optional.empty(), false, Map.of(), List.of(), List.of());
    assertThat(change(m1).steps().getFirst().what())
        .isEqualTo("repair Mainstay's block in /etc/hosts");
  }

  @Test
  void aStoppedUnitIsStarted() {
    assertThat(after(host -> host.units.put("mainstay-proxy", "inactive enabled")))
        .containsExactly("repair mainstay-proxy.service", "none");
    assertThat(after(host -> host.units.put("containerd", "failed enabled")))
        .containsExactly("repair containerd.service", "node");
    assertThat(after(host -> host.units.put("mainstay-proxy", "active disabled")))
        .containsExactly("repair mainstay-proxy.service", "none");
    for (String amiss : List.of("inactive enabled", "active disabled")) {
      assertThat(after(host -> host.units.put("kubelet", amiss)))
          .containsExactly("repair kubelet.service", "none");
    }
    FakeHost[] held = allFinished();
    held[0].units.put("kubelet", "inactive enabled");
    held[0].traces.add("/var/lib/mainstay/etcd-restore/hold");
    assertThat(change(held).steps()).noneMatch(step -> step.id().contains("configure"));
  }

  @Test
  void whatWasWrittenAndNotActedUponIsRepaired() {
    assertThat(after(host -> host.unsettled = true).getFirst()).contains("an interrupted run");
  }

  @Test
  void aChangedUnitOfAFinishedNodeSaysThatItDisturbsTheNode() {
    assertThat(after(host -> host.files.remove("/etc/systemd/system/containerd.service")))
        .containsExactly(
            "repair /etc/systemd/system/containerd.service; restart containerd", "node");
  }

  @Test
  void nodesThatAreDisturbedAreSoOneAfterTheOtherAndWorkersLast() {
    FakeHost[] hosts = allFinished();
    for (FakeHost host : hosts) {
      host.files.remove("/etc/systemd/system/containerd.service");
    }
    Plan<Action> plan = change(hosts);
    assertThat(step(plan, "hosts/configure/m1").after()).isEmpty();
    assertThat(step(plan, "hosts/configure/m2").after()).containsExactly("hosts/configure/m1");
    assertThat(step(plan, "hosts/configure/m3").after()).containsExactly("hosts/configure/m2");
    assertThat(step(plan, "hosts/configure/w1").after()).containsExactly("hosts/configure/m3");
    assertThat(waits(plan, "hosts/configure/w2", "hosts/configure/w1")).isTrue();
    // who is down already waits for nobody, and nobody for him
    hosts[0].units.put("containerd", "failed enabled");
    hosts[1].files.put("/etc/systemd/system/containerd.service", "");
    hosts[1].units.put("containerd", "inactive enabled");
    Plan<Action> down = change(hosts);
    for (String master : List.of("m1", "m2", "m3")) {
      assertThat(step(down, "hosts/configure/" + master).after()).isEmpty();
    }
  }

  @Test
  void anotherSettingOfTheFileReachesFinishedNodes() {
    ClusterSpec mirrored =
        Fixture.spec(
            1,
            0,
            new ComponentSettings(
                Map.of(),
                Map.of(),
                Samples.containerdSettings(Map.of("docker.io", List.of("https://mirror")))));
    ClusterSpec plain = Fixture.spec(1, 0);
    Plan<Action> plan =
        plan(
            mirrored,
            Optional.of(Fixture.api(plain, bundle)),
            FakeHost.of(plain, "m1").at(Stage.PROVISIONED, plain, bundle));
    assertThat(ids(plan))
        .containsExactly("hosts/configure/m1", "cluster/addons/description", "cluster/verify");
  }

  private ClusterApi unwell() {
    ClusterApi well = Fixture.api(SPEC, bundle);
    List<ClusterApi.KubeNode> nodes = new ArrayList<>(well.nodes());
    nodes.set(
        0, Samples.kubeNode("m1.demo.internal", false, "v1.36.3", "10.77.0.11", "", "", false));
    return Fixture.withNodes(well, nodes);
  }

  @Test
  void anUnwellClusterIsOnlyLookedAt() {
    Plan<Action> plan = plan(SPEC, Optional.of(unwell()), allFinished());
    assertThat(ids(plan)).containsExactly("cluster/verify");
    assertThat(plan.steps().getFirst().reason()).isEqualTo(StepReason.CLUSTER_NOT_WELL);
    assertThat(plan.steps().getFirst().what())
        .startsWith("wait until the cluster is healthy; current problems: ");
  }

  @Test
  void oneThatIsUnwellForAMomentIsLookedAtAgain() throws Exception {
    Duration minute = Duration.ofMinutes(1);
    Changes waits = changes(plan(SPEC, Optional.of(unwell()), allFinished()));
    Changes nothing = changes(plan(SPEC, Optional.of(Fixture.api(SPEC, bundle)), allFinished()));
    Changes work = changes(found(host("m1"), host("m2"), host("m3"), host("w1"), host("w2")));
    Iterator<Changes> looks = List.of(waits, nothing).iterator();
    assertThat(PlanChanges.patiently(waits, looks::next, minute, Duration.ZERO)).isSameAs(nothing);
    assertThat(looks.hasNext()).isFalse();
    assertThat(PlanChanges.patiently(waits, () -> work, minute, Duration.ZERO)).isSameAs(work);
    Iterator<Changes> none = List.<Changes>of().iterator();
    assertThat(PlanChanges.patiently(work, none::next, minute, Duration.ZERO)).isSameAs(work);
    assertThat(PlanChanges.patiently(nothing, none::next, minute, Duration.ZERO)).isSameAs(nothing);
    // for ever is not waited
    assertThat(
            PlanChanges.patiently(waits, () -> waits, Duration.ofMillis(20), Duration.ofMillis(1)))
        .isSameAs(waits);
  }

  @Test
  void aNodeThatTheClusterHasForgottenRegistersAgain() {
    ClusterApi well = Fixture.api(SPEC, bundle);
    ClusterApi api =
        Samples.clusterApi(
            well.nodes().stream().filter(node -> !node.name().startsWith("w2.")).toList(),
            well.workloads(),
            well.members(),
            well.endpoints(),
            well.description(),
            well.dns());
    Plan<Action> plan = plan(SPEC, Optional.of(api), allFinished());
    assertThat(ids(plan)).containsExactly("nodes/register/w2", "cluster/verify");
  }

  @Test
  void ofAClusterThatIsSilentForAMomentNothingIsPresumed() {
    Plan<Action> plan = plan(SPEC, Optional.empty(), allFinished());
    assertThat(ids(plan)).containsExactly("cluster/verify");
  }

  @Test
  void clusterDnsLearnsThatNoHostKnowsANameserver() {
    FakeHost m1 = host("m1");
    m1.nameservers = 0;
    Plan<Action> plan = plan(Fixture.spec(1, 0), Optional.empty(), m1);
    assertThat(waits(plan, "cluster/addons/dns", "masters/init/m1/finish")).isTrue();
  }

  /** {@code api} whose CoreDNS has this configuration. */
  private static ClusterApi withCorefile(ClusterApi api, String corefile) {
    return Samples.clusterApi(
        api.nodes(),
        api.workloads(),
        api.members(),
        api.endpoints(),
        api.description(),
        Samples.dns(corefile, api.dns().nodes(), api.dns().candidates()));
  }

  @Test
  void clusterDnsForwardsWhereTheFileNamesOtherNameservers() {
    ClusterSpec spec =
        Fixture.spec(
            1,
            0,
            new ComponentSettings(
                Map.of("resolvConf", "/etc/resolv.upstream"),
                Map.of(),
                ComponentSettings.ContainerdSettings.NONE));
    FakeHost m1 = new FakeHost(Fixture.node(spec, "m1"));
    m1.nameservers = 0;
    assertThat(ids(plan(spec, Optional.empty(), m1))).doesNotContain("cluster/addons/dns");
  }

  @Test
  void clusterDnsForwardsAgainWhereMainstayStoppedIt() {
    String stopped =
        """
        .:53 {
            kubernetes cluster.local in-addr.arpa ip6.arpa {
               ttl 30
            }
            prometheus :9153
            cache 30 {
               disable success cluster.local
               disable denial cluster.local
            }
            reload
            loadbalance
        }
        """;
    ClusterApi api = Fixture.api(SPEC, bundle);
    assertThat(ids(plan(SPEC, Optional.of(withCorefile(api, stopped)), allFinished())))
        .containsExactly("cluster/addons/dns", "cluster/verify");
    // who wants none has taken it out otherwise
    for (String theirs :
        List.of(
            stopped.replace("    reload\n", "    loop\n    reload\n"),
            ".:53 { forward . 192.0.2.1 }")) {
      assertThat(plan(SPEC, Optional.of(withCorefile(api, theirs)), allFinished()).isEmpty())
          .isTrue();
    }
    FakeHost[] hosts = allFinished();
    for (FakeHost host : hosts) {
      host.nameservers = 0;
    }
    assertThat(plan(SPEC, Optional.of(withCorefile(api, stopped)), hosts).isEmpty()).isTrue();
  }

  /** Masters whose apiservers have the flags {@code flags}. */
  private FakeHost[] allFinishedWith(String flags) {
    FakeHost[] all = allFinished();
    for (FakeHost host : all) {
      if (host.node.isMaster()) {
        host.manifests.put(
            "kube-apiserver",
            """
            metadata:
              annotations:
                kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint: %s:6443
            spec:
              containers:
              - command: [kube-apiserver, --allow-privileged=true, '--authorization-mode=Node,RBAC'%s]
            """
                .formatted(host.node.address(), flags));
      }
    }
    return all;
  }

  @Test
  void restartsOneApiserverAfterTheOtherWithChangedSettings() {
    ClusterSpec changed =
        Fixture.spec(
            3,
            2,
            new ComponentSettings(
                Map.of(),
                Map.of("v", "4", "audit-log-path", "/var/log/audit/a.log"),
                ComponentSettings.ContainerdSettings.NONE));
    Plan<Action> plan = plan(changed, Optional.of(Fixture.api(SPEC, bundle)), allFinishedWith(""));
    assertThat(step(plan, "masters/amend/m1").what())
        .isEqualTo(
            "restart kube-apiserver, kubelet (kube-apiserver has settings that differ from the"
                + " cluster file: audit-log-path, v)");
    assertThat(waits(plan, "masters/amend/m3", "masters/amend/m2")).isTrue();
    assertThat(waits(plan, "cluster/settings/kubeadm-config", "masters/amend/m3")).isTrue();
    assertThat(waits(plan, "cluster/addons/description", "cluster/settings/kubeadm-config"))
        .isTrue();
    Plan<Action> back =
        plan(SPEC, Optional.of(Fixture.api(changed, bundle)), allFinishedWith(", --v=4"));
    assertThat(step(back, "masters/amend/m2").what()).contains("differ from the cluster file: v)");
    assertThat(
            has(
                plan(SPEC, Optional.of(Fixture.api(SPEC, bundle)), allFinishedWith(", --v=4")),
                "masters/amend/m1"))
        .as("a flag that no file ever had is somebody else's")
        .isFalse();
  }
}
