package dev.mainstay.cluster.hosts.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostSettings;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.RoundTrips;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class PreflightTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 1);

  private static List<Problem> check(FakeHost... hosts) {
    return Preflight.check(
        SPEC,
        Fixture.facts(
            java.util.Arrays.stream(hosts).map(FakeHost::facts).toList(), Optional.empty()));
  }

  private static List<String> master(Consumer<FakeHost> change) {
    return on("m1", change);
  }

  private static List<String> on(String name, Consumer<FakeHost> change) {
    FakeHost host = FakeHost.of(SPEC, name);
    change.accept(host);
    List<Problem> problems = check(host);
    assertThat(problems)
        .allSatisfy(problem -> {
          assertThat(problem.isError()).isTrue();
          assertThat(problem.where()).startsWith(name + " (10.77.0.");
          assertThat(problem.advice()).isNotEmpty();
        });
    return problems.stream().map(Problem::what).toList();
  }

  @Test
  void emptyHostsAreFit() {
    assertThat(check(FakeHost.of(SPEC, "m1"), FakeHost.of(SPEC, "w1"))).isEmpty();
  }

  @Test
  void bothIpFamiliesNeedASecondAddressOnTheNodesInterface() {
    ClusterSpec dual =
        Samples.clusterSpec(
            SPEC.name(),
            SPEC.domain(),
            SPEC.kubernetes(),
            SPEC.nodes(),
            Samples.networkSpec(
                Networks.parse("10.244.0.0/16,fd00:10:244::/56").orElseThrow(),
                Networks.parse("10.96.0.0/12,fd00:10:96::/112").orElseThrow(),
                NetworkSpec.Plugin.FLANNEL,
                List.of()),
            SPEC.settings(),
            SPEC.certificates());
    FakeHost host = FakeHost.of(dual, "m1");
    Supplier<List<String>> problems =
        () ->
            Preflight.check(dual, Fixture.facts(List.of(host.facts()), Optional.empty())).stream()
                .map(Problem::what)
                .toList();
    assertThat(problems.get()).singleElement().asString().startsWith("has no IPv6 address, but");
    host.local.add("2001:db8::11");
    host.second.put("10.77.0.11", "-");
    assertThat(problems.get()).singleElement().asString().contains("on the node's interface");
    host.second.put("10.77.0.11", "2001:db8::11");
    assertThat(problems.get()).isEmpty();
    // a node that has lost it
    host.identity = Optional.of(new NodeIdentity(Fixture.ID, "demo", "m1", "master", ""));
    host.stage = Stage.PROVISIONED;
    host.second.put("10.77.0.11", "-");
    assertThat(problems.get()).singleElement().asString().contains("on the node's interface");
  }

  @Test
  void findsSwap() {
    assertThat(master(host -> host.swaps = List.of("/dev/sda5", "/swapfile")))
        .containsExactly("swap is enabled: /dev/sda5, /swapfile");
  }

  @Test
  void aNodeThatIsThereKeepsNobodyFromBeingRepaired() {
    FakeHost node = FakeHost.of(SPEC, "w1");
    node.identity = Optional.of(new NodeIdentity(Fixture.ID, "demo", "w1", "worker", ""));
    node.stage = Stage.PROVISIONED;
    node.swaps = List.of("/swapfile");
    node.clockAhead = Duration.ofSeconds(6);
    assertThat(check(node))
        .hasSize(2)
        .noneMatch(Problem::isError)
        .anySatisfy(problem -> assertThat(problem.what()).isEqualTo("swap is enabled: /swapfile"));
  }

  @Test
  void findsClocksMoreThanFiveSecondsOff() {
    assertThat(master(host -> host.clockAhead = Duration.ofSeconds(5))).isEmpty();
    assertThat(master(host -> host.clockAhead = Duration.ofSeconds(-5))).isEmpty();
    assertThat(master(host -> host.clockAhead = Duration.ofMillis(6100)))
        .containsExactly("the host's clock is 6 s ahead of the control machine's clock");
    assertThat(master(host -> host.clockAhead = Duration.ofSeconds(-90)))
        .containsExactly("the host's clock is 90 s behind the control machine's clock");
  }

  @Test
  void warnsOfAMasterThatIsFartherThanProxiesAreMadeFor() {
    FakeHost w1 = FakeHost.of(SPEC, "w1");
    w1.roundTrips = new RoundTrips(Optional.of(Duration.ofMillis(400)), true, Optional.empty());
    assertThat(check(w1)).isEmpty();
    w1.roundTrips = new RoundTrips(Optional.of(Duration.ofMillis(620)), true, Optional.empty());
    assertThat(check(w1))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isFalse();
          assertThat(problem.what()).isEqualTo("a round trip to the farthest master takes 620 ms");
        });
  }

  @Test
  void warnsOfMastersThatAreFartherApartThanEtcdIsMadeFor() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.roundTrips = new RoundTrips(Optional.of(Duration.ofMillis(100)), true, Optional.empty());
    assertThat(check(m1)).isEmpty();
    RoundTrips far = new RoundTrips(Optional.of(Duration.ofMillis(101)), true, Optional.empty());
    m1.roundTrips = far;
    assertThat(check(m1))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isFalse();
          assertThat(problem.advice()).contains("If the latency is above 100 ms, etcd");
        });
    FakeHost w1 = FakeHost.of(SPEC, "w1");
    w1.roundTrips = far;
    assertThat(check(w1)).isEmpty();
  }

  @Test
  void findsTakenPorts() {
    assertThat(
            master(host -> {
              host.listeners.put(22, "sshd");
              host.listeners.put(6443, "nginx");
              host.listeners.put(7443, "haproxy");
              host.listeners.put(10250, "?");
            }))
        .containsExactly(
            "port 6443 is already in use by nginx",
            "port 7443 is already in use by haproxy",
            "port 10250 is already in use by ?");
  }

  private static HostSettings settings(
      Optional<String> nameserver, List<String> swapAtBoot, HostSettings.Mount... mounts) {
    return Samples.hostSettings(
        "/etc/resolv.conf", nameserver, true, Map.of(), swapAtBoot, List.of(mounts));
  }

  @Test
  void eachFileSystemThatANodeWritesToNeedsRoomAndProgramsThatMayRun() {
    assertThat(
            master(host ->
                host.settings =
                    settings(
                        Optional.empty(),
                        List.of(),
                        new HostSettings.Mount("/usr/local/bin", "/usr", 599, false, false),
                        new HostSettings.Mount("/var/lib/kubelet", "/var", 9000, true, false),
                        new HostSettings.Mount("/var/lib/containerd", "/var", 9000, true, false))))
        .containsExactly(
            "/usr has 599 MiB free, but a node needs 600 MiB there for /usr/local/bin",
            "/var is mounted noexec, but the binaries in /var/lib/containerd must be executable");
  }

  @Test
  void warnsOfAnAddressThatOnlyTheProviderKnows() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.local.clear();
    m1.local.add("10.0.0.5");
    assertThat(check(m1))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isFalse();
          assertThat(problem.what())
              .isEqualTo(
                  "this address is not configured on the host; the host's addresses are 10.0.0.5");
        });
  }

  @Test
  void foldersOfOneFileSystemShareItsRoom() {
    assertThat(
            master(host ->
                host.settings =
                    settings(
                        Optional.empty(),
                        List.of(),
                        new HostSettings.Mount("/var/lib/kubelet", "/data", 1200, false, false),
                        new HostSettings.Mount("/var/lib/etcd", "/data", 1200, false, false),
                        new HostSettings.Mount("/usr/local/bin", "/usr", 600, false, false))))
        .containsExactly(
            "/data has 1200 MiB free, but a node needs 1280 MiB there for /var/lib/kubelet,"
                + " /var/lib/etcd");
  }

  @Test
  void warnsOfFirewallsAndOtherHazards() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.settings =
        Fixture.hazardous(
            Map.of(
                "drops-forwarded", "inet firewalld filter_FORWARD",
                "drops-incoming", "ip filter INPUT",
                "no-default-route", "-",
                "cloud-routes", "nm-cloud-setup",
                "programs-denied", "fapolicyd",
                "reboots-itself", "unattended-upgrades",
                "zfs", "/var/lib/containerd"));
    assertThat(check(m1))
        .noneMatch(Problem::isError)
        .extracting(Problem::what)
        .containsExactlyInAnyOrder(
            "the firewall drops forwarded packets (chain inet firewalld filter_FORWARD)",
            "the firewall drops incoming packets by default (chain ip filter INPUT)",
            "the host has no default route, so it cannot reach Service addresses",
            "nm-cloud-setup adds routes that break pod traffic",
            "fapolicyd allows only trusted binaries to run",
            "unattended-upgrades reboots the host automatically",
            "/var/lib/containerd is on ZFS, and containers need ZFS 2.2 or later");
  }

  @Test
  void saysHowToLetPodsThroughBeforeARuleForAll() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.settings =
        Fixture.hazardous(
            Map.of(
                "rejects-forwarded", "ip filter FORWARD",
                "rejects-forwarded-ipv6", "ip6 filter FORWARD"));
    assertThat(check(m1))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.what())
              .isEqualTo(
                  "a firewall rule rejects all forwarded packets that no earlier rule accepts"
                      + " (chain ip filter FORWARD)");
          assertThat(problem.advice())
              .contains(
                  "iptables -I FORWARD -s 10.244.0.0/16 -j ACCEPT; iptables -I FORWARD -d"
                      + " 10.244.0.0/16 -j ACCEPT");
        });
  }

  @Test
  void refusesHostsThatCannotCarryPods() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.settings =
        Fixture.hazardous(Map.of("no-vxlan", "-", "vxlan-taken", "cilium_vxlan", "no-kmsg", "-"));
    assertThat(check(m1)).hasSize(3).allMatch(Problem::isError);
    assertThat(check(m1).toString()).contains("Reboot the host").doesNotContain("ip link delete");
  }

  @Test
  void saysThatAnImmutableUsrIsNotSupported() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.settings =
        settings(
            Optional.empty(),
            List.of(),
            new HostSettings.Mount("/usr/local/bin", "/usr", 9000, false, true));
    assertThat(check(m1)).singleElement().asString().contains("Flatcar, are not supported");
  }

  @Test
  void warnsOfADiskOnWhichKubeletTakesNoPods() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.settings = Fixture.hazardous(Map.of("disk-nearly-full", "14"));
    assertThat(check(m1))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isFalse();
          assertThat(problem.what()).isEqualTo("only 14% of the disk that holds /var/lib is free");
        });
  }

  @Test
  void warnsOfWhatHurtsLater() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.nameservers = 0;
    m1.settings = settings(Optional.of("127.0.0.1"), List.of("/etc/fstab", "dev-vg\\x2d0.swap"));
    assertThat(check(m1))
        .noneMatch(Problem::isError)
        .extracting(Problem::what)
        .containsExactly(
            "swap is off, but /etc/fstab and dev-vg\\x2d0.swap enable it at the next boot",
            "the only nameserver is the host itself (127.0.0.1), which pods cannot reach");
    assertThat(check(m1).getFirst().advice())
        .isEqualTo(
            "The kubelet does not start while swap is enabled. To keep swap off, remove the swap"
                + " entry from /etc/fstab and run `systemctl mask 'dev-vg\\x2d0.swap'`.");
  }

  @Test
  void saysHowSwapStaysOff() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.swaps = List.of("/dev/zram0");
    m1.settings = settings(Optional.empty(), List.of("dev-zram0.swap"));
    assertThat(check(m1))
        .extracting(Problem::advice)
        .containsExactly("Run `swapoff -a` and run `systemctl mask dev-zram0.swap`.");
  }

  @Test
  void warnsOfAnOwnNameserverBesideOthers() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.settings = settings(Optional.of("127.0.0.1"), List.of());
    assertThat(check(m1))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isFalse();
          assertThat(problem.advice()).contains("Loop detected").contains("/etc/resolv.conf");
        });
  }

  @Test
  void anotherFileWithNameserversIsGoodAdviceTaken() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.nameservers = 0;
    m1.settings = settings(Optional.of("127.0.0.1"), List.of());
    m1.files.put("/etc/resolv.upstream", "x");
    for (String file : List.of("/etc/resolv.upstream", "/etc/resolv.conf", "")) {
      ClusterSpec spec =
          Fixture.spec(
              1,
              1,
              new ComponentSettings(
                  Map.of("resolvConf", file), Map.of(), ComponentSettings.ContainerdSettings.NONE));
      assertThat(Preflight.check(spec, Fixture.facts(List.of(m1.facts()), Optional.empty())))
          .hasSize(file.equals("/etc/resolv.upstream") ? 0 : 1);
    }
  }

  @Test
  void aWorkerNeedsFewerPorts() {
    assertThat(
            on(
                "w1",
                host -> {
                  host.listeners.put(6443, "nginx");
                  host.listeners.put(2379, "etcd");
                  host.listeners.put(10250, "kubelet");
                }))
        .containsExactly("port 10250 is already in use by kubelet");
  }

  @Test
  void aHostThatServesTheIngressNeedsItsPorts() {
    ClusterSpec spec =
        ClusterFile.decode(
                """
                name: a
                kubernetes: 1.36.8
                masters: {m1: 10.77.0.11}
                workers: {w1: 10.77.0.21}
                addons: {ingress: {expose: nodes}}
                """,
                Path.of("/cluster.yaml"),
                Path.of("/"))
            .spec()
            .orElseThrow();
    List<FakeHost> hosts = List.of(FakeHost.of(spec, "m1"), FakeHost.of(spec, "w1"));
    hosts.forEach(host -> host.listeners.put(443, "nginx"));
    assertThat(
            Preflight.check(
                spec,
                Fixture.facts(hosts.stream().map(FakeHost::facts).toList(), Optional.empty())))
        .singleElement()
        .asString()
        .contains("w1", "port 443 is already in use by nginx");
  }

  @Test
  void ourOwnProxyMayHaveItsPort() {
    assertThat(
            master(host -> {
              host.units.put("mainstay-proxy", "active enabled");
              host.listeners.put(7443, "haproxy");
              host.listeners.put(7444, "nginx");
            }))
        .containsExactly("port 7444 is already in use by nginx");
  }

  @Test
  void aCheckThatGoesOnElsewhereHasNoPorts() {
    assertThat(master(host -> host.listeners.put(6443, "mainstay-listen"))).isEmpty();
  }

  @Test
  void aNodeMayHaveItsPorts() {
    assertThat(
            master(host -> {
              host.stage = Stage.PROVISIONED;
              host.identity = Optional.of(new NodeIdentity(Fixture.ID, "demo", "m1", "master", ""));
              host.traces.add("/etc/kubernetes/admin.conf");
              host.listeners.put(6443, "kube-apiserver");
              host.diskFreeMib = 100;
            }))
        .isEmpty();
  }

  @Test
  void findsTooLittleMemory() {
    assertThat(master(host -> host.memoryMib = 1699))
        .containsExactly("has 1699 MiB of memory, but a master needs 1700 MiB");
    assertThat(on("w1", host -> host.memoryMib = 700)).isEmpty();
    assertThat(on("w1", host -> host.memoryMib = 699))
        .containsExactly("has 699 MiB of memory, but a worker needs 700 MiB");
  }

  @Test
  void findsTooFewProcessors() {
    assertThat(master(host -> host.cpus = 1)).containsExactly("has 1 CPU, but a master needs 2");
    assertThat(on("w1", host -> host.cpus = 1)).isEmpty();
  }

  @Test
  void findsTooLittleDisk() {
    assertThat(master(host -> host.diskFreeMib = 4095))
        .containsExactly("/var/lib has 4095 MiB free, but a node needs 4096 MiB");
    // what was delivered has taken its room already
    assertThat(
            master(host -> {
              host.diskFreeMib = 3000;
              host.artifacts.add("a");
            }))
        .isEmpty();
  }

  @Test
  void findsOneMachineUnderTwoNames() {
    FakeHost worker = FakeHost.of(SPEC, "w1");
    worker.machineId = "id-of-m1";
    List<Problem> problems = check(FakeHost.of(SPEC, "m1"), worker);
    assertThat(problems).hasSize(1);
    assertThat(problems.getFirst().where()).isEqualTo("w1 (10.77.0.21)");
    assertThat(problems.getFirst().what()).isEqualTo("has the same machine ID as m1: id-of-m1");
  }

  private static List<String> problems(Map<String, Object> kubelet, FakeHost... hosts) {
    ClusterSpec spec =
        Fixture.spec(
            SPEC.nodes(),
            new ComponentSettings(
                kubelet,
                Map.of("oidc-ca-file", "/etc/ssl/certs/oidc.pem", "v", "2"),
                ComponentSettings.ContainerdSettings.NONE));
    return Preflight.check(
            spec,
            Fixture.facts(
                java.util.Arrays.stream(hosts).map(FakeHost::facts).toList(), Optional.empty()))
        .stream()
        .filter(Problem::isError)
        .map(problem -> problem.where().substring(0, 2) + " " + problem.what())
        .toList();
  }

  @Test
  void filesThatHostsAreToHaveThemselvesAreLookedFor() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.files.put("/etc/resolv.own", "x");
    FakeHost w1 = FakeHost.of(SPEC, "w1");
    assertThat(problems(Map.of("resolvConf", "/etc/resolv.own"), m1, w1))
        .containsExactly(
            "m1 /etc/ssl/certs/oidc.pem does not exist, but the kube-apiserver flag oidc-ca-file"
                + " refers to it",
            "w1 /etc/resolv.own does not exist, but the cluster file tells the kubelet to read"
                + " nameservers from it");
  }

  @Test
  void swapIsTheOwnersWhereKubeletTakesIt() {
    FakeHost w1 = FakeHost.of(SPEC, "w1");
    w1.swaps = List.of("/swapfile");
    assertThat(problems(Map.of("failSwapOn", false), w1)).isEmpty();
    assertThat(problems(Map.of("failSwapOn", true), w1))
        .containsExactly("w1 swap is enabled: /swapfile");
  }

  @Test
  void aHostThatAloneLacksANameserverIsNotFit() {
    FakeHost w1 = FakeHost.of(SPEC, "w1");
    w1.nameservers = 0;
    assertThat(check(w1)).isEmpty();
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    assertThat(check(m1, w1))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isTrue();
          assertThat(problem.what())
              .isEqualTo(
                  "the host has no nameserver that pods can reach, although other hosts have a"
                      + " usable one");
        });
  }

  @Test
  void anEtcdOfSomebodysDoesAWorkerNoHarm() {
    assertThat(on("w1", host -> host.traces.add("/var/lib/etcd/member"))).isEmpty();
    assertThat(master(host -> host.traces.add("/var/lib/etcd/member")))
        .containsExactly("has leftover files from another cluster: /var/lib/etcd/member");
  }

  @Test
  void findsOneHostnameOnTwoMachines() {
    FakeHost worker = FakeHost.of(SPEC, "w1");
    worker.hostname = "m1";
    assertThat(check(FakeHost.of(SPEC, "m1"), worker))
        .singleElement()
        .extracting(Problem::what, Problem::advice)
        .containsExactly(
            "has the same hostname as m1: m1", "Run `hostnamectl set-hostname w1` on the host.");
  }

  @Test
  void findsMachinesOfOtherKinds() {
    assertThat(
            master(host -> {
              host.lacks = Set.of("tar", "ss");
              host.architecture = "riscv64";
              host.init = "runit";
            }))
        .containsExactly(
            "required programs are missing: ss, tar",
            "the architecture riscv64 is not supported",
            "the init system is runit, not systemd");
  }

  @Test
  void namesLeftoversOfAnotherCluster() {
    assertThat(
            master(host -> {
              host.traces.add("/etc/kubernetes/kubelet.conf");
              host.traces.add("/etc/kubernetes/admin.conf");
              host.clusterEndpoint = "https://10.0.0.1:6443";
            }))
        .containsExactly(
            "has leftover files from another cluster (https://10.0.0.1:6443):"
                + " /etc/kubernetes/admin.conf, /etc/kubernetes/kubelet.conf");
    assertThat(on("w1", host -> host.traces.add("/var/lib/k0s")))
        .containsExactly("has leftover files from another cluster: /var/lib/k0s");
  }

  @Test
  void aHostThatWantsARebootIsFit() {
    FakeHost w1 = FakeHost.of(SPEC, "w1");
    w1.wantsReboot = true;
    assertThat(check(w1))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isFalse();
          assertThat(problem.what()).isEqualTo("package updates require a reboot of the host");
        });
  }

  @Test
  void leavesNodesOfRunningClustersAlone() {
    assertThat(
            master(host -> {
              host.traces.add("/etc/kubernetes/kubelet.conf");
              host.clusterEndpoint = "https://10.0.0.1:6443";
              host.foreignNode = Optional.of("5 nodes, v1.34.2");
              host.listeners.put(6443, "kube-apiserver");
            }))
        .containsExactly(
            "is a node of another running cluster (https://10.0.0.1:6443; 5 nodes, v1.34.2)");
    assertThat(on("w1", host -> host.foreignNode = Optional.of("")))
        .containsExactly("is a node of another running cluster");
  }

  @Test
  void findsNodesOfOtherClustersAndOtherNodesOfOurs() {
    assertThat(
            master(host ->
                host.identity = Optional.of(new NodeIdentity("x", "prod", "m7", "worker", ""))))
        .containsExactly("already belongs to cluster prod, as worker m7");
    assertThat(
            master(host ->
                host.identity =
                    Optional.of(new NodeIdentity(Fixture.ID, "demo", "m2", "master", ""))))
        .containsExactly("already belongs to cluster demo, as master m2");
    assertThat(
            master(host ->
                host.identity =
                    Optional.of(new NodeIdentity(Fixture.ID, "demo", "m1", "worker", ""))))
        .containsExactly("already belongs to cluster demo, as worker m1");
  }

  @Test
  void problemsOfAllHostsComeTogetherInTheFilesOrder() {
    FakeHost master = FakeHost.of(SPEC, "m1");
    master.swaps = List.of("/swapfile");
    FakeHost worker = FakeHost.of(SPEC, "w1");
    worker.memoryMib = 10;
    worker.swaps = List.of("/swapfile");
    assertThat(check(worker, master))
        .extracting(Problem::where)
        .containsExactly("m1 (10.77.0.11)", "w1 (10.77.0.21)", "w1 (10.77.0.21)");
  }
}
