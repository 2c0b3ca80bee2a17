package dev.mainstay.cluster.nodes.shutdown;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShutdownScriptsIT extends ScriptSandbox {
  private static final String HOST =
      """
      mkdir -p /run/dbus /run/systemd/system /etc/systemd/logind.conf.d
      touch /etc/systemd/logind.conf.d/zz-mainstay.conf
      perl -MIO::Socket::UNIX -e 'IO::Socket::UNIX->new(Local => "/run/dbus/system_bus_socket")'
      cat > /usr/local/bin/busctl <<'EOF'
      #!/bin/bash
      case $* in
        monitor*) echo '  Sender=:1.1  Interface=org.freedesktop.login1.Manager  Member=PrepareForShutdown' ;;
        *PreparingForShutdown) echo "b $preparing" ;;
        *ListInhibitors) [ -n "$holder" ] && printf 'a(ssssuu) 1 "shutdown" "%s" "why" "delay" 0 7' "$holder" ;;
      esac
      EOF
      printf '#!/bin/sh\\necho $started' > /usr/local/bin/ps
      printf '#!/bin/sh\\ncat' > /usr/local/bin/systemd-inhibit
      chmod +x /usr/local/bin/{busctl,ps,systemd-inhibit}
      # A deleted pod is listed once more, as terminating.
      cat > /usr/local/bin/kubectl <<'EOF'
      #!/bin/bash
      case $* in
        *'get pods'*=w1.demo.internal*) cat /run/pods; sed -i '/|now|/d; /^default|job/d; /^default|bare/d' /run/pods ;;
        *delete*) echo "${*:10}"; for pod in "${@:11}"; do flock /run/calls sed -i "/|$pod|/s/|||/||now|/" /run/pods; done ;;
      esac
      EOF
      cat > /run/pods <<'EOF'
      kube-system|coredns|2000000000|Running|||ReplicaSet|
      kube-system|kube-proxy|2000001000|Running|||DaemonSet|
      metallb-system|speaker|2000001000|Running|||DaemonSet|metallb-speaker
      default|web|0|Running|||ReplicaSet|
      default|db-0|-5|Running|||StatefulSet|
      default|job|0|Running|||Job|
      default|bare|0|Running||||
      EOF
      """;

  /** Logs each request and the lock. The first four requests for the mark fail. */
  private static final String FLAKY_API =
      """
      ln -s /bin/true /usr/local/bin/sleep
      mkfifo /run/released
      cat > /usr/local/bin/systemd-inhibit <<'EOF'
      #!/bin/bash
      "${@: -1}"
      echo "released $1 $2" >> /run/log
      echo > /run/released
      EOF
      cat > /usr/local/bin/kubectl <<'EOF'
      #!/bin/bash
      if mkdir /run/1 || mkdir /run/2 || mkdir /run/3 || mkdir /run/4; then exit 1; fi 2> /dev/null
      echo "${9/=$(< /proc/sys/kernel/random/boot_id)/=BOOT}" >> /run/log
      EOF
      """;

  private static final String MARK = "failover.mainstay.dev/shutdown";
  private static final String RELEASED = "released --what=shutdown --mode=delay";

  /** The lines that install the service's script as the function {@code service}. */
  private String service() throws Exception {
    String script =
        ShutdownFeatureTest.files(ShutdownFeatureTest.created("", "", "")).getFirst().content();
    HostFile identity = new NodeIdentity(Fixture.ID, "demo", "w1", "worker", "").file();
    return HOST
        + "cp %s %s; service() { %s \"$@\"; }\n"
            .formatted(input(identity.content()), identity.path(), installed(script));
  }

  private List<String> logged(String lines) throws Exception {
    return sandbox(service() + FLAKY_API + lines + "; cat /run/log").out().lines().toList();
  }

  @Test
  void delaysTheShutdownUntilTheMarkIsWrittenEvenWithoutTheKubelet() throws Exception {
    assertThat(logged("preparing=true holder=other service; read -r < /run/released"))
        .containsOnly(MARK + "=BOOT", RELEASED)
        .endsWith(RELEASED);
  }

  @Test
  void clearsTheMarkAtStartup() throws Exception {
    assertThat(
            logged(
                "sed -i '/monitor/s/echo.*;;/;;/' /usr/local/bin/busctl; preparing=false service;"
                    + " read -r < /run/released"))
        .containsExactly(MARK + "-", RELEASED);
  }

  @Test
  void doesNotDelayARebootByMainstay() throws Exception {
    assertThat(
            logged(
                "mkdir /run/mainstay; touch /run/mainstay/reboots; preparing=true holder=other"
                    + " service; read -r < /run/released"))
        .containsExactly(RELEASED);
  }

  @Test
  void marksAShutdownThatBypassesLogindButNoRestartOfTheService() throws Exception {
    assertThat(
            logged(
                "ln -s /bin/true /usr/local/bin/systemd-notify; echo 'echo $system' >>"
                    + " /usr/local/bin/systemctl; system=running service stop; system=stopping"
                    + " service stop"))
        .containsExactly(MARK + "=BOOT");
  }

  private List<String> deleted(String variables) throws Exception {
    Result result = sandbox(service() + variables + " service");
    assertThat(result.err()).isEmpty();
    return result.out().lines().toList();
  }

  @Test
  void deletesReplaceablePodsInTheOrderOfTheKubelet() throws Exception {
    assertThat(deleted("preparing=true holder=kubelet"))
        .containsExactlyInAnyOrder(
            "default web db-0", "metallb-system speaker", "kube-system coredns")
        .endsWith("kube-system coredns");
  }

  @Test
  void deletesNothingUnlessTheKubeletDelaysARealShutdown() throws Exception {
    assertThat(deleted("preparing=false holder=kubelet")).isEmpty();
    assertThat(deleted("preparing=true holder=other")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "holder=kubelet started=99,''",
    "holder=other started=99,hazard no-inhibitor -",
    "holder=other started=3,''",
    "holder= started=99,''",
    "rm /run/dbus/*;,hazard no-logind -"
  })
  void reportsOnlyWhatIsKnownToBeMissing(String setUp, String expected) throws Exception {
    String script = Scripts.assemble("# Needs: nodes/shutdown/state\nreport_shutdown");
    assertThat(sandbox(HOST + setUp + " " + installed(script)).out().strip()).isEqualTo(expected);
  }
}
