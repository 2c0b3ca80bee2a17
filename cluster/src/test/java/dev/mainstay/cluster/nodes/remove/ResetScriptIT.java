package dev.mainstay.cluster.nodes.remove;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.hosts.containerd.RegistryHosts;
import dev.mainstay.cluster.remote.HostFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The script that removes everything Mainstay installed on a host. */
final class ResetScriptIT extends ScriptSandbox {
  /** Resets a host whose /etc/hosts has no block of a cluster. */
  private String reset(String clusterId) throws IOException {
    String hosts = "127.0.0.1 localhost\n";
    return fed("nodes/remove/reset", hosts, clusterId, sha256(hosts));
  }

  @Test
  void keepsTheDataOfAnotherEtcdOnTheHost() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /var/lib/etcd/default /var/lib/etcd/member /var/lib/etcd/mainstay-restored; echo theirs > /var/lib/etcd/default/db
            echo started > /etc/mainstay/stage
            %s started; echo "exit $?"; mkdir -p /var/lib/etcd/member; echo started > /etc/mainstay/stage; %s; echo "exit $?"
            find /var/lib/etcd -type f; grep ^kubeadm /run/calls | grep -vc 'skip-phases remove-etcd-member'
            """
                .formatted(script("steps/kubeadm-reset"), reset("-")));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo("exit 0\nexit 0\n/var/lib/etcd/default/db\n0\n");
    // all etcd data on a worker belongs to somebody else
    Result worker =
        sandbox(
            """
            mkdir -p /var/lib/etcd/member; echo '{"role":"worker"}' > /etc/mainstay/node.json
            %s; echo "exit $?"; ls /var/lib/etcd
            """
                .formatted(reset("-")));
    assertThat(worker.out()).describedAs(worker.err()).isEqualTo("exit 0\nmember\n");
  }

  @Test
  void refusesToDeleteWhatIsMountedBelowItsFolders() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /run/share /var/lib/mainstay/etcd-backups; echo theirs > /run/share/m1.db
            mount --bind /run/share /var/lib/mainstay/etcd-backups
            %1$s; echo "exit $?"; cat /run/share/m1.db; cat /run/calls
            umount /var/lib/mainstay/etcd-backups
            %1$s; echo "exit $?"; cat /run/share/m1.db; ls /var/lib
            """
                .formatted(reset("-")));
    assertThat(result.out()).startsWith("exit 1\ntheirs\n").endsWith("exit 0\ntheirs\n");
    assertThat(result.out()).doesNotContain("systemctl disable");
    assertThat(result.err()).contains("/var/lib/mainstay/etcd-backups is a mount point");
    // a separate disk for /var/lib/mainstay is emptied
    Result disk =
        sandbox(
            """
            mkdir -p /var/lib/mainstay; mount -t tmpfs disk /var/lib/mainstay; touch /var/lib/mainstay/installed
            %s; echo "exit $?"; ls -A /var/lib/mainstay; ls -d /etc/mainstay
            """
                .formatted(reset("-")));
    assertThat(disk.out()).describedAs(disk.err()).isEqualTo("exit 0\n");
  }

  @Test
  void refusesToOverwriteAHostsFileThatChangedSinceItWasRead() throws Exception {
    String seen = "10.5.5.5 theirs\n# BEGIN mainstay x generation 1\n# END mainstay x\n";
    String reset = fed("nodes/remove/reset", "10.5.5.5 theirs\n", "-", sha256(seen));
    String ends =
        reset + "; echo \"exit $?\"; cat /etc/hosts; ls -d /etc/mainstay; cat /run/calls\n";
    Result changed = sandbox("echo 10.6.6.6 new > /etc/hosts\n" + ends);
    assertThat(changed.out()).isEqualTo("exit 75\n10.6.6.6 new\n/etc/mainstay\n");
    assertThat(changed.err()).contains("another program changed /etc/hosts during the run");
    assertThat(sandbox("cat %s > /etc/hosts\n".formatted(input(seen)) + ends).out())
        .startsWith("exit 0\n10.5.5.5 theirs\n")
        .doesNotContain("/etc/mainstay\n");
    // an interrupted reset had written it already
    assertThat(sandbox("echo 10.5.5.5 theirs > /etc/hosts\n" + ends).out())
        .startsWith("exit 0\n10.5.5.5 theirs\n");
    // it changes during kubeadm reset
    Result late =
        sandbox(
            """
            cat %s > /etc/hosts; echo provisioned > /etc/mainstay/stage
            printf '#!/bin/sh\necho 10.6.6.6 new >> /etc/hosts\n' > /usr/local/bin/kubeadm
            %s; echo "exit $?"; tail -n 1 /etc/hosts; cat /etc/mainstay/stage
            """
                .formatted(input(seen), reset));
    assertThat(late.out()).isEqualTo("exit 75\n10.6.6.6 new\nprovisioned\n");
  }

  @Test
  void refusesToResetAHostOfAnotherCluster() throws Exception {
    Result result =
        sandbox(
            """
            echo '{"cluster":"demo","clusterId":"other"}' > /etc/mainstay/node.json; mkdir /var/lib/mainstay
            %s; echo "exit $?"; ls -d /etc/mainstay /var/lib/mainstay; grep -v ^kubeadm /run/calls
            """
                .formatted(reset("ours")));
    assertThat(result.out()).isEqualTo("exit 75\n/etc/mainstay\n/var/lib/mainstay\n");
    assertThat(result.err()).contains("added this host to a different cluster");
  }

  @Test
  void removesOnlyRegistryMirrorsThatMainstayWrote() throws Exception {
    String ours =
        RegistryHosts.of(Samples.containerdSettings(Map.of("a", List.of("https://m"))), Set.of())
            .getFirst()
            .content();
    Result result =
        sandbox(
            """
            mkdir -p /etc/containerd/certs.d/a /etc/containerd/certs.d/b
            printf '%%s' '%s' > /etc/containerd/certs.d/a/hosts.toml
            echo 'server = "https://theirs"' > /etc/containerd/certs.d/b/hosts.toml
            %s 0 | grep '^file .*certs.d'
            %s; echo "exit $?"; find /etc/containerd -type f; ls /etc/containerd/certs.d
            """
                .formatted(ours, script("observe/observe"), reset("-")));
    assertThat(result.out())
        .isEqualTo(
            "file %s /etc/containerd/certs.d/a/hosts.toml\nexit 0\n/etc/containerd/certs.d/b/hosts.toml\nb\n"
                .formatted(sha256(ours)));
  }

  @Test
  void restoresFilesThatExistedBeforeMainstay() throws Exception {
    String mark = "# Written by Mainstay; changes are undone by the next apply.\n";
    String a = "/etc/containerd/certs.d/a/hosts.toml";
    String b = "/etc/containerd/certs.d/b/hosts.toml";
    String input =
        new HostFile("/etc/crictl.yaml", "644", "ours\n").line()
            + new HostFile(a, "644", mark + "ours\n").line()
            + new HostFile(b, "644", mark + "ours\n").line()
            + new HostFile("/etc/containerd/certs.d/c/hosts.toml", "644", mark).line();
    String again = new HostFile(a, "644", mark + "ours, too\n").line();
    Result result =
        sandbox(
            """
            mkdir -p /etc/containerd/certs.d/a /etc/containerd/certs.d/b /etc/cni/net.d /opt/cni/bin /var/lib/mainstay
            (umask 077; echo theirs > /etc/crictl.yaml); echo theirs a > %1$s; echo theirs b > %2$s
            touch /etc/cni/net.d/87-podman.conflist /opt/cni/bin/theirs /opt/cni/bin/bridge
            echo "0 0 0 /opt/cni/bin/bridge" > /var/lib/mainstay/installed
            %3$s && echo '{"cluster":"x"}' > /etc/mainstay/node.json; %4$s; %5$s; echo "exit $?"; cat %1$s %2$s
            touch /etc/cni/net.d/10-calico.conflist /opt/cni/bin/calico
            %6$s -; ls /etc/cni/net.d
            touch /etc/cni/net.d/10-calico.conflist
            %7$s; echo "exit $?"
            find /etc/containerd /etc/cni /opt/cni -type f | sort
            cat /etc/crictl.yaml %1$s %2$s; stat -c %%a /etc/crictl.yaml; ls -d /etc/mainstay
            """
                .formatted(
                    a,
                    b,
                    fed("hosts/files/configure", input, "x", "-"),
                    fed("hosts/files/configure", again, "x", "-"),
                    fed("hosts/files/configure", HostFile.absent(b).line(), "x", "-"),
                    script("steps/kubeadm-reset"),
                    reset("-")));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo(
            """
            exit 0
            # Written by Mainstay; changes are undone by the next apply.
            ours, too
            theirs b
            87-podman.conflist
            exit 0
            /etc/cni/net.d/87-podman.conflist
            /etc/containerd/certs.d/a/hosts.toml
            /etc/containerd/certs.d/b/hosts.toml
            /opt/cni/bin/theirs
            theirs
            theirs a
            theirs b
            600
            """);
  }

  @Test
  void keepsContainerdDataWhileOthersUseIt() throws Exception {
    String reset =
        """
        printf '#!/bin/bash\ncase $* in "namespaces ls -q") echo k8s.io; cat /run/others ;; esac\n' > /usr/local/bin/ctr
        chmod 755 /usr/local/bin/ctr
        mkdir -p /var/lib/containerd/content
        %s; echo "exit $?"; ls /var/lib
        """
            .formatted(reset("-"));
    assertThat(sandbox("echo moby > /run/others\n" + reset).out())
        .isEqualTo("exit 0\ncontainerd\n");
    assertThat(sandbox("touch /run/others\n" + reset).out()).isEqualTo("exit 0\n");
    // also on a host that only has its artifacts so far
    assertThat(sandbox("echo moby > /run/others; rmdir /etc/mainstay\n" + reset).out())
        .isEqualTo("exit 0\ncontainerd\n");
    // containerd does not answer
    Result silent = sandbox(reset.replace("case $* in", "exit 1; case $* in"));
    assertThat(silent.out()).isEqualTo("exit 0\ncontainerd\n");
    assertThat(silent.err()).contains("containerd does not respond");
    // a second reset remembers it after the first one removed ctr
    assertThat(
            sandbox(
                    "touch /run/others /etc/mainstay/containerd-shared\n"
                        + reset.replace("chmod 755 /usr/local/bin/ctr", "rm /usr/local/bin/ctr"))
                .out())
        .isEqualTo("exit 0\ncontainerd\n");
  }
}
