package dev.mainstay.operations.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Sources;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScriptsTest {

  /** What changes nothing on the host that it runs on; all others take the host's step lock. */
  private static final Set<String> WITHOUT_STEP_LOCK =
      Set.of(
          "nodes/join/is-voter",
          "causes/diagnose",
          "network/policies/missing-modules",
          "logs/read",
          "support/api",
          "support/host",
          "logbook/read",
          "logbook/write",
          "diff/kubelet-config",
          "diff/read-files",
          "discovery/identify",
          "history/read",
          "history/record", // it has its own lock
          "nodes/details/host",
          "drill/follow",
          "failover/guard", // these three use only the API
          "failover/report",
          "failover/fence",
          "drill/nodedown/create",
          "drill/nodedown/delete",
          "drill/nodedown/pods",
          "drill/nodedown/probe",
          "drill/nodedown/serve",
          "drill/nodedown/watch",
          "api/bypass-rbac",
          "api/read",
          "nodes/settings/print-addon",
          "nodes/settings/store-config",
          "api/write", // only on request

          // it must come through, whatever holds the lock
          "drill/heal",
          "access/admin-conf",
          "steps/answers",
          "steps/apply-manifest", // what it changes is the cluster
          "certificates/certificates",
          "observe/cluster",
          "observe/deleted-nodes",
          "nodes/join/credentials",
          "etcd/authorities",
          "rotation/backup", // the backup script takes the lock itself
          "steps/connect-peers", // closes connections and changes no file
          "steps/delete-nodes", // what it changes is the cluster, as the next ones do
          "stored/description",
          "nodes/drain/drain",
          "network/dns/configure", // changes the cluster, not the host
          "network/firewall/source",
          "network/virtualip/look",
          "network/virtualip/probe",
          "hosts/preflight/routed",
          "nodes/upgrade/rebooted",
          "nodes/upgrade/packages-idle",
          "nodes/settings/upload-config", // likewise
          "nodes/settings/configure-kube-proxy", // likewise
          "network/dns/spread", // what it changes is the cluster
          "network/dns/with-forwarding", // likewise
          "network/dns/without-forwarding", // likewise
          "hosts/delivery/share", // has a folder of its own
          "hosts/delivery/stop-sharing", // likewise
          "etcd/members/compact", // what it changes is the cluster
          "etcd/members/disarm", // likewise
          "etcd/backups",
          "etcd/read-backup",
          "etcd/receive-backup", // has a directory of its own
          "etcd/members/look", // waits for the step lock, and takes it shared
          "etcd/restore/others",
          "etcd/snapshot", // writes into a scratch folder of its own
          "etcd/verify", // likewise
          "changes/fingerprints",
          "checks/hosts/backends",
          "lock/lock", // is a lock itself, held for the length of a run
          "lock/joined",
          "lock/members",
          "servers/logins/read-keys",
          "servers/logins/source",
          "nodes/master-healthy",
          "certificates/master-serves",
          "steps/members-healthy",
          "observe/observe", // waits for the step lock, and takes it shared
          "steps/ready",
          "steps/remove-member", // what it changes is the cluster, as the next ones do
          "nodes/remove/remove-members",
          "hosts/preflight/listen", // changes no file, as the next ones do
          "hosts/preflight/reach",
          "servers/await-address",
          "servers/rebooted",
          "servers/ssh-port", // cloud-init runs it before any login
          "hosts/preflight/stop-listening",
          "hosts/preflight/sync-time", // writes into a file of its own, and takes it away
          "adoption/await-api",
          "adoption/inspect",
          "adoption/read-files",
          "access/sign-user",
          "nodes/settings/edits",
          "certificates/serving/reported-names",
          "certificates/recovery-tokens",
          "certificates/shared-files",
          "rotation/files",
          "rotation/look",
          "rotation/publish",
          "rotation/sign-server",
          "changes/admission",
          "nodes/drain/evict",
          "nodes/drain/replicas",
          "spares/record",
          "hosts/preflight/path-mtu",
          "encryption/export-keys",
          "encryption/own-configuration",
          "encryption/rewrite", // changes the cluster, not the host
          "encryption/state",
          "encryption/usage",
          "certificates/serving/kubelets",
          "checks/hosts/tunnel-mtu",
          "autopilot/run/read-heartbeat",
          "autopilot/alerts/roll",
          "autopilot/instance/inspect",
          "autopilot/scaling/await-unschedulable",
          "autopilot/run/send-heartbeat",
          "network/dns/restart",
          "network/wireguard/check",
          "network/wireguard/list",
          "network/wireguard/probe",
          // A join holds the step lock for minutes, so these have their own.
          "network/wireguard/identity",
          "network/wireguard/peers",
          "checks/pods/evidence",
          "checks/pods/inspect",
          "checks/pods/pod-log",
          "checks/pods/probe",
          "verify/create",
          "verify/delete",
          "verify/image",
          "verify/serve",
          "verify/streams",
          "verify/write",
          "volumes/backup/identity",
          "volumes/backup/secrets",
          // These can run for hours, so they have their own lock.
          "volumes/backup/now",
          "volumes/backup/restore",
          "volumes/backup/snapshots",
          "volumes/delete",
          "volumes/disks/activate",
          "volumes/disks/record",
          "volumes/disks/retire",
          "volumes/disks/scan",
          "volumes/disks/teardown",
          "volumes/inspect",
          "volumes/move/close",
          "volumes/move/flush",
          "volumes/move/open",
          "volumes/move/receive",
          "volumes/move/send",
          "volumes/rebuild/read",
          "volumes/unused");

  private static String own(String name) throws IOException {
    return Files.readString(Sources.SCRIPTS.get(name));
  }

  @Test
  void everyScriptIsBash(@TempDir Path folder) throws Exception {
    assertThat(FakeHosts.Vocabulary.NAMES).hasSizeGreaterThan(20);
    for (String name : FakeHosts.Vocabulary.NAMES) {
      Path file = Files.writeString(folder.resolve("script"), Scripts.script(name));
      Process bash =
          new ProcessBuilder("/bin/bash", "-n", file.toString()).redirectErrorStream(true).start();
      String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(bash.waitFor()).describedAs(said).isZero();
      assertThat(said).isEmpty();
    }
  }

  @Test
  void everyScriptSaysFirstWhatItDoes() throws IOException {
    for (String name : FakeHosts.Vocabulary.NAMES) {
      assertThat(own(name)).describedAs(name).startsWith("# ");
    }
  }

  /**
   * The list may only shrink. Scripts that run unattended, and drills, keep their own transports.
   */
  @Test
  void newCodeUsesTheApiClientInsteadOfKubectl() throws IOException {
    Pattern kubectl = Pattern.compile("(?m)^[^#\n]*\\bkubectl");
    List<String> users = new ArrayList<>();
    for (String name : Sources.SCRIPTS.keySet()) {
      if (!name.matches("(api|drill|.*/host)/.*") && kubectl.matcher(own(name)).find()) {
        users.add(name);
      }
    }
    assertThat(users)
        .containsExactlyInAnyOrderElementsOf(
            Files.readAllLines(Path.of("src/test/resources/scripts-with-kubectl.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList());
  }

  /** Ubuntu has uutils instead of GNU's coreutils since 25.10. */
  @Test
  void noScriptAsksDfForMebibytesWhichUutilsDoesNotKnow() {
    for (String name : FakeHosts.Vocabulary.NAMES) {
      assertThat(Scripts.script(name)).describedAs(name).doesNotContainPattern("df -[A-Za-z]*m");
    }
  }

  @Test
  void scriptsThatChangeAHostRunOneAtATime() throws IOException {
    for (String name : FakeHosts.Vocabulary.NAMES) {
      boolean locks = own(name).lines().anyMatch(line -> line.matches("one_at_a_time( \\S+)*"));
      assertThat(locks).describedAs(name).isEqualTo(!WITHOUT_STEP_LOCK.contains(name));
    }
    assertThat(FakeHosts.Vocabulary.NAMES).containsAll(WITHOUT_STEP_LOCK);
  }

  @Test
  void scriptsThatReadInputTakeItWholeAndFirst() throws IOException {
    for (String name : FakeHosts.Vocabulary.NAMES) {
      String script = own(name);
      // receive.sh checks each part by itself: what arrived whole need not be sent again
      // containerd rejects a truncated image.
      // An instance uses what it has received only after the last line.
      if (!name.endsWith("/stream-image")
          && !name.equals("autopilot/instance/receive")
          && (script.contains("Standard input:") || script.contains("on standard input"))) {
        String first =
            script.lines().filter(line -> !line.startsWith("#")).findFirst().orElseThrow();
        assertThat(first).describedAs(name).isEqualTo("take_input \"$1\"");
      } else {
        assertThat(script).describedAs(name).doesNotContain("$input");
      }
    }
    for (String name :
        List.of(
            "hosts/files/configure",
            "nodes/join/init",
            "nodes/join/join",
            "nodes/join/serve",
            "nodes/remove/reset",
            "steps/apply-manifest")) {
      assertThat(own(name)).describedAs(name).contains("take_input \"$1\"");
    }
  }

  @Test
  void theVocabularyIsClosed() {
    assertThatThrownBy(() -> Scripts.script("no-such"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no-such.sh");
  }

  @Test
  @Tag("node-programs")
  void whatIsSeenOfThisVeryMachineCanBeRead() throws Exception {
    long from = System.currentTimeMillis();
    Process bash =
        new ProcessBuilder(
                "/bin/bash",
                "-c",
                Scripts.script("observe/observe"),
                "mainstay",
                "0",
                "/etc/os-release",
                "127.0.0.1",
                "/no/such")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    bash.getOutputStream().close();
    String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(bash.waitFor()).isZero();
    HostFacts facts =
        HostFacts.parse(new NodeName("m1"), "SHA256:x", said, from, System.currentTimeMillis());
    assertThat(facts.architecture()).isEqualTo("x86_64");
    assertThat(facts.machine().cpus()).isPositive();
    assertThat(facts.machine().memoryMib()).isPositive();
    assertThat(facts.machine().diskFreeMib()).isPositive();
    assertThat(facts.machine().hostname()).isNotEmpty();
    assertThat(facts.machine().clockAhead()).isZero();
    assertThat(facts.network().hostsFile().text())
        .isEqualTo(Files.readString(Path.of("/etc/hosts")));
    assertThat(facts.installed().files()).containsOnlyKeys("/etc/os-release");
    assertThat(facts.installed().modes()).containsExactly(Map.entry("/etc/os-release", "644"));
    assertThat(facts.os().lacks()).isEmpty();
    assertThat(facts.network().roundTrips().isWhole()).isTrue();
    assertThat(facts.network().roundTrips().farthest().orElseThrow())
        .isBetween(Duration.ofNanos(1), Duration.ofMillis(System.currentTimeMillis() - from));
    assertThat(facts.network().roundTrips().assumed()).isEmpty();
  }
}
