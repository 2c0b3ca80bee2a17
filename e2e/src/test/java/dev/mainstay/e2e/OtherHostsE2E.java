package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.DebianRelease;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.HostOptions.Account;
import dev.mainstay.playground.HostOptions.Sudo;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A cluster of IPv6-only hosts that all differ: three Debian releases, no dpkg, sudo with and
 * without a password, another SSH port, an agent, a jump host, and the distribution's HAProxy and
 * containerd. It also covers hosts that fail their checks.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
final class OtherHostsE2E {
  private static final String NAME = "other";
  private static final String PASSWORD = "sesame open";
  private static final Map<String, String> ADDRESS = new HashMap<>();
  private static Cluster cluster = new Cluster(NAME);
  private static String agentPid = "";
  private static String key = "";

  @BeforeAll
  static void makeHosts() {
    cluster.down();
    HostOptions plain = HostOptions.DEFAULT;
    cluster.playground.up(
        PlaygroundSpec.DEFAULT
            .with(new NodeName("m1"), plain.withDebian(DebianRelease.TRIXIE))
            .with(
                new NodeName("m2"),
                plain
                    .withDebian(DebianRelease.BULLSEYE)
                    .withSudoer("ops")
                    .withoutRootLogin()
                    .withSshPort(2222))
            .with(
                new NodeName("m3"),
                plain
                    .withSudoer("ops", PASSWORD)
                    .with(new Account("guest", Sudo.NONE, ""))
                    .withoutRootLogin())
            .with(new NodeName("w1"), plain.withPackages("haproxy", "containerd")),
        PlaygroundProgress.SILENT);
    for (PlaygroundHost host : cluster.playground.hosts()) {
      ADDRESS.put(host.name().value(), host.ipv6().value());
      cluster.on(host.name().value(), "ip -4 address flush dev host0");
    }
    setUpAsPeopleDo();
    key = cluster.playground.clusterFile().resolveSibling("id_ed25519").toString();
    Path socket = cluster.playground.clusterFile().resolveSibling("agent.sock");
    String agent = Program.local("ssh-agent", "-s", "-a", socket.toString());
    agentPid = agent.replaceAll("(?s).*SSH_AGENT_PID=(\\d+);.*", "$1");
    Program.local("env", "SSH_AUTH_SOCK=" + socket, "ssh-add", "-q", key);
    cluster =
        new Cluster(
            NAME,
            Program.here(
                Map.of("SSH_AUTH_SOCK", socket.toString(), "MAINSTAY_SUDO_PASSWORD", PASSWORD)));
  }

  /** What owners, providers and other tools leave on hosts before Mainstay sees them. */
  private static void setUpAsPeopleDo() {
    // kubeadm lets all nodes use the nameservers file that the first master has
    cluster.on(
        "m1",
        """
        printf '[Service]\\nExecStart=/bin/sleep infinity\\n' > /etc/systemd/system/systemd-resolved.service
        systemctl daemon-reload
        systemctl enable -q --now systemd-resolved 2> /dev/null || systemctl start systemd-resolved
        mkdir -p /run/systemd/resolve
        touch /run/systemd/resolve/resolv.conf
        """);
    cluster.on("m2", "sed -i 's/^127.0.0.1.*/127.0.0.1 localhost w1 printer-queue/' /etc/hosts");
    cluster.on("m3", "rm -r /usr/bin/dpkg* /usr/bin/apt* /var/lib/dpkg");
    cluster.on("m3", "echo http_proxy=http://[" + ADDRESS.get("w1") + "]:3128 >> /etc/environment");
    cluster.on(
        "w1",
        """
        sed -i '1i 10.0.2.15 m1.lab.example m1' /etc/hosts
        chmod 640 /etc/hosts
        mkdir -p /etc/cni/net.d
        cat > /etc/cni/net.d/10-containerd-net.conflist <<'EOF'
        {"cniVersion": "1.0.0", "name": "old", "plugins": [{"type": "bridge", "bridge": "cni-old", "isGateway": true,
          "ipam": {"type": "host-local", "ranges": [[{"subnet": "10.88.0.0/16"}]]}}]}
        EOF
        """);
    // as Docker packages containerd: no other runc may be installed beside it
    cluster.on(
        "w2",
        """
        mkdir -p /tmp/docker/DEBIAN /tmp/docker/usr/bin
        printf '#!/bin/sh\\nexit 1\\n' > /tmp/docker/usr/bin/runc
        chmod 755 /tmp/docker/usr/bin/runc
        cat > /tmp/docker/DEBIAN/control <<'EOF'
        Package: containerd.io
        Version: 2.1.4-1
        Architecture: amd64
        Maintainer: nobody <nobody@example.com>
        Provides: containerd, runc
        Conflicts: containerd, runc
        Description: container runtime
        EOF
        dpkg-deb --build /tmp/docker /tmp/docker.deb
        dpkg -i /tmp/docker.deb
        rm /usr/sbin/*tables*
        """);
  }

  @AfterAll
  static void removeHosts() {
    if (!agentPid.isEmpty()) {
      Program.local("kill", agentPid);
    }
    cluster.down();
  }

  private static String file() {
    return """
    name: other
    kubernetes: @VERSION@
    ssh: {user: root}
    kubeProxy: {mode: nftables}
    masters:
      m1: M1
      m2: {address: M2, ssh: {user: ops, port: 2222, key: KEY}}
      m3: {address: M3, ssh: {user: ops}}
    workers:
      w1: W1
      w2: {address: W2, ssh: {jump: {address: W1, key: KEY}}}
    """
        .replace("@VERSION@", DefaultBundle.VERSION)
        .replace("KEY", key)
        .replace("M1", ADDRESS.get("m1"))
        .replace("M2", ADDRESS.get("m2"))
        .replace("M3", ADDRESS.get("m3"))
        .replace("W1", ADDRESS.get("w1"))
        .replace("W2", ADDRESS.get("w2"));
  }

  private static void write(String text) {
    try {
      Files.writeString(cluster.playground.clusterFile(), text);
    } catch (IOException broken) {
      throw new AssertionError(broken);
    }
  }

  private static Result apply() {
    return cluster.mainstay("apply", "--yes", "--accept-new-host-keys");
  }

  /** A mistake in the file: the exit code and words of the message; nothing is changed. */
  private static void refuses(int exit, String text, String... words) {
    write(text);
    Result result = apply();
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    assertThat(result.err()).contains(words);
    for (String host : List.of("m1", "w1", "w2")) {
      assertThat(cluster.tryOn(host, "ls /etc/mainstay").exit()).as(host).isNotZero();
    }
  }

  @Test
  @Order(1)
  void refusesHostsThatItCannotEnter() {
    // in the playground's own network, where no host has it
    String nobody = ADDRESS.getOrDefault("m1", "").replaceFirst("\\d+$", "250");
    refuses(
        4,
        file()
            .replace("m1: " + ADDRESS.get("m1"), "m1: " + nobody)
            .replace("port: 2222", "port: 2299")
            .replace("{user: ops}", "{user: nobody-here}"),
        "m1 (" + nobody + ")",
        "[ssh-host-unreachable]",
        "m2 (" + ADDRESS.get("m2"),
        "[ssh-connection-refused]",
        "m3 (" + ADDRESS.get("m3"),
        "no key was accepted");
    refuses(
        4,
        file()
            .replace("port: 2222, key: " + key, "port: 2222, key: /nowhere/key")
            .replace("{user: ops}", "{user: guest}"),
        "/nowhere/key",
        "sudo rejected the password of guest");
  }

  @Test
  @Order(2)
  void refusesHostsThatAreNotFitAllInOneGo() {
    cluster.on(
        "w1", "mkdir -p /etc/kubernetes/manifests; touch /etc/kubernetes/manifests/etcd.yaml");
    cluster.on("w2", "systemd-run -q --unit taken systemd-socket-activate -l 7443 /bin/cat");
    String machineId = cluster.on("m2", "cat /etc/machine-id");
    cluster.on("m2", "cp /etc/machine-id /root/machine-id");
    cluster.on(
        "m3",
        "cp /etc/machine-id /root/machine-id; echo " + machineId.strip() + " > /etc/machine-id");
    cluster.on("m3", "echo m2 > /proc/sys/kernel/hostname");
    write(file());
    Result result = apply();
    assertThat(result.exit()).as(result.toString()).isEqualTo(5);
    assertThat(result.err())
        .contains(
            "[leftover-cluster-files]",
            "port 7443 is already in use by",
            "has the same machine ID as m2",
            "has the same hostname as m2");
    cluster.on("w1", "rm -r /etc/kubernetes");
    cluster.on("w2", "systemctl stop taken");
    cluster.on("m3", "cp /root/machine-id /etc/machine-id; echo m3 > /proc/sys/kernel/hostname");
    Result check = cluster.mainstay("check", "-o", "json", "--accept-new-host-keys");
    assertThat(check.exit()).as(check.toString()).isZero();
  }

  @Test
  @Order(3)
  void hostsThatFailInTheMiddleAreNamedAndTheRestGoesOn() {
    cluster.on(
        "w1", "mkdir -p /var/lib/mainstay; mount -t tmpfs -o size=100m tmpfs /var/lib/mainstay");
    write(file());
    Running running =
        cluster.program.start(cluster.with("apply", "--yes", "--accept-new-host-keys"));
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(100))
        .until(() -> cluster.tryOn("w2", "ls /var/lib/mainstay/artifacts/*.part").exit() == 0);
    cluster.playground.stop(new NodeName("w2"));
    Result result = running.await();
    assertThat(result.exit()).as(result.toString()).isEqualTo(1);
    assertThat(result.err())
        .contains("hosts/deliver/w1", "[host-out-of-space]")
        .contains("hosts/deliver/w2", "the connection was lost", "To continue, run `")
        .contains("hosts/images/m2  changed", "masters/join/m3/finish  changed");
    cluster.on("w1", "umount /var/lib/mainstay");
    cluster.playground.start(new NodeName("w2"));
    cluster.applyTwice();
  }

  @Test
  @Order(5)
  void hostsOfEveryKindAreNodesOfOneCluster() {
    cluster.isHealthy();
    assertThat(cluster.on("m1", "cat /etc/debian_version")).startsWith("13");
    assertThat(cluster.on("m2", "cat /etc/debian_version")).startsWith("11");
    assertThat(cluster.on("w2", "command -v iptables"))
        .isEqualTo("/usr/local/lib/mainstay/tools/bin/iptables\n");
    assertThat(cluster.kubectl("get nodes --no-headers").lines()).hasSize(5);
    // w2 was entered through w1
    assertThat(cluster.on("w2", "journalctl -t sshd --no-pager | grep Accepted | tail -n 1"))
        .contains("from " + ADDRESS.get("w1") + " ");
  }

  @Test
  @Order(5)
  void podsMayHaveUsersOfTheirOwnBesideDocker() {
    String image = cluster.on("w2", "crictl images | awk '/pause/ {print $1 \":\" $2}'").strip();
    cluster.kubectl(
        """
        create -f - <<'EOF'
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "own-users"},
         "spec": {"hostUsers": false, "nodeName": "w2.other.internal",
          "containers": [{"name": "pause", "image": "IMAGE"}]}}
        EOF
        """
            .replace("IMAGE", image));
    cluster.kubectl("wait --for condition=Ready pod/own-users --timeout 60s");
    assertThat(cluster.on("w2", "ps -eo uid,args | grep '[/]pause$'").lines())
        .anyMatch(process -> !process.strip().startsWith("0 "));
    cluster.kubectl("delete pod own-users --now");
  }

  private static String resolved(String host, String name) {
    String address = cluster.on(host, "getent ahosts " + name).split(" ", 2)[0];
    return address.replaceFirst("^::ffff:", "");
  }

  @Test
  @Order(6)
  void namesResolveEverywhereAndWhatOwnersSetStays() {
    assertThat(resolved("m2", "w1")).isEqualTo(ADDRESS.get("w1"));
    assertThat(resolved("m2", "printer-queue")).isEqualTo("127.0.0.1");
    assertThat(resolved("w1", "m1")).isEqualTo(ADDRESS.get("m1"));
    assertThat(resolved("w1", "m1.lab.example")).isEqualTo("10.0.2.15");
    assertThat(cluster.on("w1", "stat -c %a /etc/hosts")).isEqualTo("644\n");
    assertThat(cluster.on("m1", "grep resolvConf /var/lib/kubelet/config.yaml"))
        .contains("/run/systemd/resolve/resolv.conf");
    for (String host : List.of("m2", "w1")) {
      assertThat(cluster.on(host, "grep resolvConf /var/lib/kubelet/config.yaml"))
          .contains(" /etc/resolv.conf");
    }
    cluster.on("m3", "! grep -i http_proxy /etc/kubernetes/manifests/*");
  }

  @Test
  @Order(7)
  void podsAreOnThePodsNetworkThoughAnOlderOneIsConfigured() {
    cluster.kubectl(
        "run placed --image=registry.k8s.io/pause:3.10.2 --image-pull-policy=Never"
            + " --overrides='{\"spec\": {\"nodeName\": \"w1.other.internal\"}}'");
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(cluster.kubectl("get pod placed -o 'jsonpath={.status.podIP}'"))
                .startsWith("fd00:10:244:"));
    cluster.kubectl("delete pod placed --wait=false");
  }

  @Test
  @Order(8)
  void aKernelParameterThatOthersChangedIsNamedAndRepaired() {
    cluster.on("w1", "echo 0 > /proc/sys/net/ipv6/conf/all/forwarding");
    assertThat(cluster.status().path("problems").toString())
        .contains("net.ipv6.conf.all.forwarding = 0, so pods on this node cannot reach other pods");
    Result repair = cluster.mainstay("apply", "--yes");
    assertThat(repair.exit()).as(repair.toString()).isZero();
    assertThat(cluster.on("w1", "cat /proc/sys/net/ipv6/conf/all/forwarding")).isEqualTo("1\n");
  }

  @Test
  @Order(9)
  void aNodeBehindAJumpHostIsResetWhenItsLineWithTheWayToItIsGone() throws IOException {
    String text = file();
    String line = text.lines().filter(one -> one.startsWith("  w2:")).findFirst().orElseThrow();
    write(text.replace(line + "\n", ""));
    Result removal = cluster.mainstay("apply", "--yes", "--remove", "w2");
    assertThat(removal.exit()).as(removal.toString()).isZero();
    assertThat(removal.err()).doesNotContain("[removed-host-unreachable]");
    assertThat(cluster.tryOn("w2", "ls /etc/mainstay /etc/kubernetes").exit()).isNotZero();
    assertThat(cluster.kubectl("get nodes --no-headers").lines()).hasSize(4);
    Path logins =
        ClusterHome.beside(cluster.playground.clusterFile(), new ClusterName(NAME)).logins();
    assertThat(Files.readString(logins)).contains("\"m2\"").doesNotContain("\"w2\"");
  }

  @Test
  @Order(10)
  void theDistributionsOwnServicesStayAsTheyAre() {
    assertThat(cluster.on("w1", "systemctl is-enabled haproxy").strip()).isEqualTo("enabled");
    assertThat(cluster.on("w1", "containerd --version; /usr/bin/containerd --version"))
        .contains("2.3.7")
        .contains(" 1.6.");
    assertThat(cluster.mainstay("reset").exit()).as("asks first").isEqualTo(2);
    String inode = cluster.on("w1", "stat -c %i /etc/hosts");
    Result reset = cluster.mainstay("reset", "--yes");
    assertThat(reset.exit()).as(reset.toString()).isZero();
    assertThat(cluster.on("w1", "systemctl is-active containerd").strip()).isEqualTo("active");
    assertThat(cluster.on("w1", "systemctl show -p ExecStart containerd"))
        .contains("/usr/bin/containerd");
    // as their owners had them
    assertThat(cluster.on("m2", "cat /etc/hosts"))
        .contains("127.0.0.1 localhost w1 printer-queue\n");
    assertThat(cluster.on("w1", "head -n 1 /etc/hosts")).isEqualTo("10.0.2.15 m1.lab.example m1\n");
    cluster.on("w1", "ls /etc/cni/net.d/10-containerd-net.conflist");
    assertThat(cluster.on("w1", "stat -c %i /etc/hosts")).isEqualTo(inode);
    assertThat(cluster.mainstay("reset", "--yes").out()).contains("Nothing to reset");
  }
}
