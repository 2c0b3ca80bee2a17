package dev.mainstay.cluster.nodes.shutdown;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.hosts.NodeIdentity;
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
      chmod +x /usr/local/bin/{busctl,ps}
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

  private List<String> deleted(String variables) throws Exception {
    String script =
        ShutdownFeatureTest.files(ShutdownFeatureTest.created("", "", "")).getFirst().content();
    HostFile identity = new NodeIdentity(Fixture.ID, "demo", "w1", "worker", "").file();
    Result result =
        sandbox(
            HOST
                + "cp %s %s; %s %s"
                    .formatted(
                        input(identity.content()), identity.path(), variables, installed(script)));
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
