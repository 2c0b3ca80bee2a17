package dev.mainstay.cluster.facts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

public final class HostFactsTest {
  public static final String MASTER =
      """
      clock 1795450000500
      lacks tar
      architecture x86_64
      kernel 6.1.0-28-amd64
      init systemd
      hostname m1
      machine-id 0123456789abcdef0123456789abcdef
      cgroup 2
      online-cpus 0-3,8
      allowed-cpus 0-7
      memory-kib 4018176
      disk /var/lib 1 1048576 40000 31337 0 0
      capabilities 000001ffffffffff
      conntrack-writable 1
      pod-families ipv4
      hosts-unreadable 1
      parameter net.ipv4.ip_forward 0
      mount /usr/local/bin / 812 exec
      mount /var/lib/etcd /var 9000 noexec
      listens 22 sshd
      listens 6443 kube-apiserver
      listens 7443 haproxy
      %s
      file aaaa /etc/mainstay/haproxy.cfg
      file bbbb /etc/crictl.yaml
      stat 644 root:root 1 2 3 /etc/crictl.yaml
      exists /var/lib/mainstay/unsettled

      trace /etc/kubernetes/kubelet.conf
      ca cccc
      server admin https://api.demo.internal:7443
      server kubelet https://127.0.0.1:6443
      server scheduler https://10.77.0.11:6443
      ready 1
      cut-off a1 b2
      kubelet v1.36.3
      round-trip-class 150
      master-asked 10.77.0.12
      master-asked 10.77.0.13
      round-trip 10.77.0.12 61000
      round-trip 10.77.0.12 60000
      end ok
      """
          .formatted(
              Reports.text("/etc/hosts", "127.0.0.1 localhost\n")
                  + Reports.text(
                      NodeIdentity.PATH,
                      "{\"clusterId\":\"%s\",\"cluster\":\"demo\",\"node\":\"m1\",\"role\":\"master\"}\n"
                          .formatted(Fixture.ID))
                  + Reports.text("/etc/mainstay/stage", "provisioned\n")
                  + Reports.text(
                      "/proc/swaps", "Filename\tType\n/dev/sda5 partition\n/swapfile file\n")
                  + Reports.text(
                      "/run/systemd/resolve/resolv.conf",
                      "nameserver 192.0.2.1\nnameserver 192.0.2.2\n")
                  + Reports.text(
                      "/etc/kubernetes/manifests/kube-apiserver.yaml",
                      "command:\n- --advertise-address=10.77.0.11\n")
                  + Reports.units(
                      Map.of(
                          "containerd",
                          "active enabled",
                          "kubelet",
                          "activating enabled",
                          "mainstay-proxy",
                          "inactive disabled",
                          "systemd-resolved",
                          "active enabled"))
                  + Reports.artifacts(List.of("1111", "2222", "1111")));

  private static HostFacts parse(String text) {
    return HostFacts.parse(
        new NodeName("m1"), "SHA256:x", text, 1_795_450_000_000L, 1_795_450_001_000L);
  }

  @Test
  void aHostsFileKeepsItsBytesWhateverTheyMean() {
    byte[] bytes = "127.0.0.1 localhost\n# B\u00fcro\n".getBytes(StandardCharsets.ISO_8859_1);
    String base64 = Base64.getEncoder().encodeToString(bytes);
    HostFacts facts = parse(MASTER.replace("localhost\\012", "localhost\\n# B\\374ro\\n"));
    HostFile file = HostFile.hosts(facts.network().hostsFile().text());
    assertThat(file.bytes()).isEqualTo(bytes);
    assertThat(file.line()).isEqualTo("644 /etc/hosts " + base64 + "\n");
    assertThat(file.sha256()).isEqualTo(HostFile.sha256(bytes));
  }

  @Test
  void readsAMaster() {
    HostFacts facts = parse(MASTER);
    assertThat(facts.os().lacks()).containsExactly("tar");
    assertThat(facts.os().init()).isEqualTo("systemd");
    assertThat(facts.os().cgroup()).isEqualTo(2);
    assertThat(facts.machine().cpus()).isEqualTo(4);
    assertThat(facts.machine().memoryMib()).isEqualTo(3924);
    assertThat(facts.machine().diskFreeMib()).isEqualTo(31337);
    assertThat(facts.os().swaps()).containsExactly("/dev/sda5", "/swapfile");
    assertThat(facts.os().capSysResource()).isTrue();
    assertThat(facts.os().conntrackWritable()).isTrue();
    assertThat(facts.network().nameservers()).isEqualTo(2);
    assertThat(facts.settings())
        .isEqualTo(
            Samples.hostSettings(
                "/run/systemd/resolve/resolv.conf",
                Optional.empty(),
                false,
                Map.of("net.ipv4.ip_forward", "0"),
                List.of(),
                List.of(
                    new HostSettings.Mount("/usr/local/bin", "/", 812, false, false),
                    new HostSettings.Mount("/var/lib/etcd", "/var", 9000, true, false))));
    assertThat(facts.changedByHand(Fixture.spec(1, 0))).isEmpty();
    assertThat(facts.kubernetes().peers()).contains(new UnreachedPeers("a1", Set.of("b2")));
    assertThat(facts.network().listeners())
        .containsEntry(7443, "haproxy")
        .containsEntry(22, "sshd");
    assertThat(facts.network().hostsFile().text()).isEqualTo("127.0.0.1 localhost\n");
    assertThat(facts.identity()).contains(new NodeIdentity(Fixture.ID, "demo", "m1", "master", ""));
    assertThat(facts.stage()).isEqualTo(Stage.PROVISIONED);
    assertThat(facts.isProvisioned()).isTrue();
    assertThat(facts.installed().files()).containsEntry("/etc/crictl.yaml", "bbbb");
    assertThat(facts.installed().modes()).containsExactly(Map.entry("/etc/crictl.yaml", "644"));
    assertThat(facts.installed().unsettled()).isTrue();
    assertThat(facts.installed().artifacts()).containsExactlyInAnyOrder("1111", "2222");
    assertThat(facts.traces().paths()).containsExactly("/etc/kubernetes/kubelet.conf");
    assertThat(facts.kubernetes().clusterEndpoint()).isEqualTo("https://api.demo.internal:7443");
    assertThat(facts.bindings().kubeconfigs())
        .containsEntry("scheduler", "https://10.77.0.11:6443");
    assertThat(facts.bindings().advertises()).isEqualTo("10.77.0.11");
    assertThat(facts.kubernetes().ready()).isTrue();
    assertThat(facts.kubernetes().kubelet()).isEqualTo("v1.36.3");
    assertThat(facts.network().roundTrips())
        .isEqualTo(
            new RoundTrips(
                Optional.of(Duration.ofMillis(60)), false, Optional.of(Duration.ofMillis(150))));
  }

  @Test
  void unitsAreActiveAndEnabledOnlyInTheseWords() {
    HostFacts facts = parse(MASTER);
    assertThat(facts.installed().isActive("containerd")).isTrue();
    assertThat(facts.installed().isEnabled("containerd")).isTrue();
    assertThat(facts.installed().isActive("kubelet")).isFalse();
    assertThat(facts.installed().isActive("mainstay-proxy")).isFalse();
    assertThat(facts.installed().isEnabled("mainstay-proxy")).isFalse();
    assertThat(facts.installed().isActive("no-such-unit")).isFalse();
  }

  @Test
  void anEmptyHostHasNothing() {
    List<String> there =
        MASTER
            .lines()
            .filter(line ->
                !line.matches(
                    "(text|file|exists|trace|ca"
                        + "|server|ready|kubelet"
                        + "|conntrack-writable|round-trip-class|master-asked|round-trip) .*"))
            .toList();
    HostFacts facts = parse(String.join("\n", there));
    assertThat(facts.stage()).isEqualTo(Stage.EMPTY);
    assertThat(facts.identity()).isEmpty();
    assertThat(facts.network().hostsFile().text()).isEmpty();
    assertThat(facts.os().swaps()).isEmpty();
    assertThat(facts.kubernetes().ready()).isFalse();
    assertThat(facts.installed().unsettled()).isFalse();
    assertThat(facts.os().conntrackWritable()).isFalse();
    assertThat(facts.kubernetes().kubelet()).isEmpty();
    assertThat(facts.network().roundTrips()).isEqualTo(RoundTrips.NONE);
  }

  @Test
  void refusesAnObservationThatBrokeOff() {
    String whole = MASTER.strip();
    for (int cut : List.of(0, 10, 200, 900, whole.length() - "end ok".length())) {
      assertThatThrownBy(() -> parse(whole.substring(0, cut)))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void refusesAnObservationWithoutNumbers() {
    assertThatThrownBy(() -> parse(MASTER.replace("allowed-cpus 0-7\n", "allowed-cpus\n")))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aClockWithinTheWindowIsRight() {
    for (long theirs : List.of(1_795_450_000_000L, 1_795_450_000_500L, 1_795_450_001_000L)) {
      assertThat(clock(theirs)).isZero();
    }
  }

  @Test
  void aClockOutsideTheWindowIsWrongByWhatIsSure() {
    assertThat(clock(1_795_450_008_000L)).isEqualTo(Duration.ofSeconds(7));
    assertThat(clock(1_795_449_994_000L)).isEqualTo(Duration.ofSeconds(-6));
  }

  private static Duration clock(long theirs) {
    return parse(MASTER.replace("clock 1795450000500", "clock " + theirs)).machine().clockAhead();
  }

  @Test
  void identitiesOtherThanOursAreNone() {
    for (String torn : List.of("", "{", "[]", "{\"cluster\":\"demo\"}", "null")) {
      assertThat(NodeIdentity.parse(torn)).isEmpty();
    }
    NodeIdentity identity = new NodeIdentity(Fixture.ID, "demo", "w1", "worker", "id");
    assertThat(NodeIdentity.parse(identity.file().content())).contains(identity);
  }

  @Test
  void filesThatOthersChangedAreNamed() {
    HostFacts facts =
        HostFacts.parse(
            new NodeName("m1"),
            "",
            MASTER + "\nchanged /etc/kubernetes/manifests/kube-scheduler.yaml\n",
            0,
            0);
    assertThat(facts.changedByHand(Fixture.spec(1, 0)))
        .extracting(Problem::what)
        .containsExactly("/etc/kubernetes/manifests/kube-scheduler.yaml was edited manually");
  }
}
