package dev.mainstay.cluster.hosts.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.EtcdBackupFiles;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The script that writes a host's files and applies them. */
final class ConfigureHostIT extends ScriptSandbox {
  @Test
  void writesFilesOnceAndReloadsTheProxyOnce() throws Exception {
    String hosts = "127.0.0.1 localhost\n10.0.0.1 m1.x.internal m1\n";
    String proxy = "global\n  server m1 ipv4@m1.x.internal:6443 tcp-ut 500ms\n";
    String input =
        HostFile.hosts(hosts).line()
            + new HostFile("/etc/mainstay/haproxy.cfg", "644", proxy).line()
            + new HostFile("/etc/mainstay/deep/er", "600", "").line();
    String other = hosts + "10.0.0.9 w1.x.internal w1\n";
    String moved = other.replace("10.0.0.1 ", "10.0.0.2 ");
    String seen = sha256("127.0.0.1 localhost\n");
    Result result =
        sandbox(
            """
            before=$(stat -c %%i /etc/hosts)
            %s; echo "exit $?"
            [ "$before" = "$(stat -c %%i /etc/hosts)" ] && echo same inode
            cat /etc/hosts /etc/mainstay/haproxy.cfg; stat -c '%%a %%s' /etc/mainstay/deep/er
            ls /etc/mainstay /var/lib/mainstay
            grep -c reload /run/calls; : > /run/calls
            %s; echo "exit $?"; grep -E 'reload|restart' /run/calls
            %s; echo "exit $?"; grep -E 'reload|restart' /run/calls
            %s; echo "exit $?"; grep -E 'reload|restart' /run/calls
            """
                .formatted(
                    fed("hosts/files/configure", input, seen, "-"),
                    fed("hosts/files/configure", input, sha256(hosts), "-"),
                    fed("hosts/files/configure", onlyHosts(other), sha256(hosts), "-"),
                    fed("hosts/files/configure", onlyHosts(moved), sha256(other), "-")));
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .startsWith(
            "exit 0\nsame inode\n" + hosts + proxy + "600 0\n/etc/mainstay:\ndeep\nhaproxy.cfg\n")
        .doesNotContain("unsettled");
    // only a change of names in its configuration reloads the proxy
    assertThat(result.out())
        .endsWith("1\nexit 0\nexit 0\nexit 0\nsystemctl reload mainstay-proxy.service\n");
  }

  private static String onlyHosts(String content) {
    return HostFile.hosts(content).line();
  }

  @Test
  void createsAMissingHostsFile() throws Exception {
    Result result =
        sandbox(
            "rm /etc/hosts; %s; echo \"exit $?\"; cat /etc/hosts"
                .formatted(fed("hosts/files/configure", onlyHosts("new\n"), sha256(""), "-")));
    assertThat(result.out()).isEqualTo("exit 0\nnew\n");
  }

  @Test
  void refusesToOverwriteAHostsFileThatChangedSinceItWasRead() throws Exception {
    String input = HostFile.hosts("new\n").line();
    Result result =
        sandbox(
            "%s; echo \"exit $?\"; cat /etc/hosts"
                .formatted(fed("hosts/files/configure", input, sha256("what was seen\n"), "-")));
    assertThat(result.out()).isEqualTo("exit 75\n127.0.0.1 localhost\n");
    assertThat(result.err()).contains("another program changed /etc/hosts");
  }

  @Test
  void keepsTheProxyConfigurationWhenHaproxyRejectsTheNewOne() throws Exception {
    String input = new HostFile("/etc/mainstay/haproxy.cfg", "644", "bad\n").line();
    Result result =
        sandbox(
            """
            echo good > /etc/mainstay/haproxy.cfg
            printf '#!/bin/sh\\nexit 1\\n' > /usr/local/bin/haproxy
            %s; echo "exit $?"; ls /etc/mainstay; cat /etc/mainstay/haproxy.cfg
            """
                .formatted(fed("hosts/files/configure", input, "x", "-")));
    assertThat(result.out()).isEqualTo("exit 65\nhaproxy.cfg\ngood\n");
    assertThat(result.err()).contains("HAProxy rejects its new configuration");
  }

  @Test
  void reloadsAProxyWhoseBackendsDifferFromItsConfiguration() throws Exception {
    Result result =
        sandbox(
            fed("hosts/files/configure", "", "x", "reload-proxy") + "; grep -c reload /run/calls");
    assertThat(result.out()).isEqualTo("1\n");
  }

  @Test
  void restoresTheModeOfAFileWithoutAReload() throws Exception {
    String input = new HostFile("/etc/mainstay/haproxy.cfg", "644", "global\n").line();
    Result result =
        sandbox(
            """
            (umask 077; echo global > /etc/mainstay/haproxy.cfg)
            %1$s 0 /etc/mainstay/haproxy.cfg /etc/mainstay/none | sed -n 's|^stat \\([0-7]*\\) .* /etc/mainstay|mode \\1 /etc/mainstay|p'
            %2$s; echo "exit $?"; %1$s 0 /etc/mainstay/haproxy.cfg | sed -n 's|^stat \\([0-7]*\\) .* /etc/mainstay|mode \\1 /etc/mainstay|p'
            ls /etc/mainstay; grep -E 'reload|restart' /run/calls
            """
                .formatted(
                    script("observe/observe"), fed("hosts/files/configure", input, "x", "-")));
    assertThat(result.out())
        .isEqualTo(
            """
            mode 600 /etc/mainstay/haproxy.cfg
            exit 0
            mode 644 /etc/mainstay/haproxy.cfg
            haproxy.cfg
            """);
  }

  @Test
  void copiesTheClusterCaForTheProxyOfAMaster() throws Exception {
    for (String before :
        List.of(
            "true", "echo CA > $laid; chmod 600 $laid", "echo other > $laid", "echo CA > $laid")) {
      Result result =
          sandbox(
              """
              laid=/etc/mainstay/ca.crt
              mkdir -p /etc/kubernetes/pki; echo CA > /etc/kubernetes/pki/ca.crt
              echo provisioned > /etc/mainstay/stage; echo global > /etc/mainstay/haproxy.cfg
              %s
              %s; echo "exit $?"; stat -c %%a $laid; cat $laid
              ls /etc/mainstay; grep reload /run/calls
              """
                  .formatted(before, fed("hosts/files/configure", "", "x", "-")));
      assertThat(result.out())
          .describedAs(before)
          .isEqualTo(
              "exit 0\n644\nCA\nca.crt\nhaproxy.cfg\nstage\n"
                  + (before.equals("echo CA > $laid")
                      ? ""
                      : "systemctl reload mainstay-proxy.service\n"));
    }
  }

  @Test
  void closesConnectionsOfOldAddressesAgainAfterAFailedRun() throws Exception {
    String hosts = "10.0.0.2 m1\n";
    String input = HostFile.hosts(hosts).line();
    Result result =
        sandbox(
            """
            cat > /usr/local/bin/ss <<'EOF'
            #!/bin/bash
            echo "ss $*" >> /run/calls
            [ "$1" = -tK ] && touch /run/closed
            [ -e /run/closed ] || echo "ESTAB 0 0 10.0.0.1:2380 10.0.0.3:4000"
            EOF
            chmod 755 /usr/local/bin/ss
            printf '#!/bin/sh\nexit 1\n' > /usr/local/bin/haproxy
            echo global > /etc/mainstay/haproxy.cfg
            %s; echo "exit $?"; cat /var/lib/mainstay/stale-addresses
            grep -e -tK /run/calls; grep -c crictl /run/calls
            printf '#!/bin/sh\nexit 0\n' > /usr/local/bin/haproxy
            rm /run/closed; : > /run/calls
            %s; echo "exit $?"; ls /var/lib/mainstay; grep -c -e -tK /run/calls
            """
                .formatted(
                    fed(
                        "hosts/files/configure",
                        input + new HostFile("/etc/mainstay/haproxy.cfg", "644", "bad\n").line(),
                        sha256("127.0.0.1 localhost\n"),
                        "-",
                        "10.0.0.1"),
                    fed("hosts/files/configure", "", "x", "-")));
    assertThat(result.out())
        .isEqualTo(
            """
            exit 65
            10.0.0.1
            ss -tK ( src 10.0.0.1 or dst 10.0.0.1 )
            0
            exit 0
            hosts
            1
            """);
  }

  @Test
  void startsTheKubeletOnlyOnAProvisionedNode() throws Exception {
    Result result =
        sandbox(
            """
            systemctl stop kubelet.service
            for stage in joined provisioned; do
              echo $stage > /etc/mainstay/stage
              %s; echo "exit $?"; grep 'start kubelet' /run/calls
            done
            """
                .formatted(fed("hosts/files/configure", "", "x", "-")));
    assertThat(result.out()).isEqualTo("exit 0\nexit 0\nsystemctl start kubelet.service\n");
  }

  @Test
  void writesBinaryContentFromBase64() throws Exception {
    byte[] bytes = "\u00e4\n\u0001".getBytes(StandardCharsets.UTF_8);
    String input = "600 /etc/mainstay/x " + Base64.getEncoder().encodeToString(bytes) + "\n";
    Result result =
        sandbox(
            "%s; base64 /etc/mainstay/x".formatted(fed("hosts/files/configure", input, "x", "-")));
    assertThat(result.out()).isEqualTo(Base64.getEncoder().encodeToString(bytes) + "\n");
  }

  @Test
  void disablesTheTimerWhoseUnitIsRemoved() throws Exception {
    String input =
        HostFile.absent("/etc/systemd/system/mainstay-etcd-backup.timer").line()
            + HostFile.absent("/etc/mainstay/never-was").line();
    Result result =
        sandbox(
            """
            mkdir -p /etc/systemd/system; touch /etc/systemd/system/mainstay-etcd-backup.timer
            %s; echo "exit $?"
            ls /etc/systemd/system
            grep timer /run/calls
            """
                .formatted(
                    fed("hosts/files/configure", input, sha256("127.0.0.1 localhost\n"), "-")));
    assertThat(result.out())
        .describedAs(result.err())
        .startsWith("exit 0\nsystemctl disable -q --now mainstay-etcd-backup.timer\n");
  }

  @Test
  void removesBackupMetricsWhenBackupsAreDisabled() throws Exception {
    StringBuilder input = new StringBuilder();
    EtcdBackupFiles.of(Samples.etcdBackupSpec(Optional.empty(), 3))
        .forEach(file -> input.append(file.line()));
    Result result =
        sandbox(
            """
            mkdir -p /etc/systemd/system; touch %1$s %2$s %3$s
            for folder in mainstay/metrics prometheus/node-exporter node_exporter/textfile_collector; do
              mkdir -p /var/lib/$folder; touch /var/lib/$folder/mainstay-etcd-backup.prom /var/lib/$folder/theirs.prom
            done
            mkdir /var/lib/mainstay/etcd-backups; touch /var/lib/mainstay/etcd-backups/demo.db
            %4$s; echo "exit $?"
            ls /etc/systemd/system /etc/mainstay
            find /var/lib -name '*.prom' | sort; ls /var/lib/mainstay/etcd-backups
            grep etcd-backup /run/calls
            """
                .formatted(
                    EtcdBackupFiles.TIMER,
                    EtcdBackupFiles.SERVICE,
                    EtcdBackupFiles.SCRIPT,
                    fed("hosts/files/configure", input.toString(), "x", "-")));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo(
            """
            exit 0
            /etc/mainstay:

            /etc/systemd/system:
            /var/lib/mainstay/metrics/theirs.prom
            /var/lib/node_exporter/textfile_collector/theirs.prom
            /var/lib/prometheus/node-exporter/theirs.prom
            demo.db
            systemctl disable -q --now mainstay-etcd-backup.timer
            systemctl stop mainstay-etcd-backup.service
            systemctl reset-failed mainstay-etcd-backup.timer mainstay-etcd-backup.service
            systemctl reset-failed mainstay-etcd-backup.service
            """);
  }
}
