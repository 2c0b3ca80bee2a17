package dev.mainstay.cluster.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What else on a master gets a renewed admin.conf. */
final class AdminClientsIT extends ScriptSandbox {
  private String afterRenewal(String before, String after) throws Exception {
    String renew =
        Scripts.assemble(
            """
            # Needs: certificates/renew
            mount -t tmpfs sandbox /root
            mkdir -p /root/.kube /etc/kubernetes/{pki,manifests} /var/lib/mainstay/backup/before-adoption/etc/kubernetes
            config() { printf '  server: %s\\n  client-certificate-data: c%s\\n  client-key-data: k%s\\n' "$1" "$2" "$2"; }
            config old 1 > /var/lib/mainstay/backup/before-adoption/etc/kubernetes/admin.conf
            config new 2 > /etc/kubernetes/admin.conf
            """
                + before
                + "\nstage_certificates; config new 3 > $staged/admin.conf; install_staged\n"
                + after);
    Result result = sandbox(installed(renew));
    assertThat(result.err()).isEmpty();
    return result.out().strip();
  }

  @ParameterizedTest
  @CsvSource({
    "config old 1 >, old c3 k3",
    "config old 2 >, old c3 k3",
    "config old 9 >, old c9 k9",
    "ln -s /etc/kubernetes/admin.conf, new c3 k3"
  })
  void rootsKubeconfigIsRenewedIfItHasTheAdministratorsCredentials(String create, String expected)
      throws Exception {
    assertThat(
            afterRenewal(
                create + " /root/.kube/config", "awk '{print $2}' /root/.kube/config | xargs"))
        .isEqualTo(expected);
  }

  @Test
  void onlyStaticPodsThatMountTheFileAreRestarted() throws Exception {
    String pods =
        """
        echo '  path: /etc/kubernetes/admin.conf' > /etc/kubernetes/manifests/kube-vip.yaml
        container() { printf '"io.kubernetes.container.name": "%s"\\n"io.kubernetes.pod.uid": "%032d%s"\\n"hostPath": "%s"\\n' "$1" 0 "$2" "$3" > "/run/$1"; }
        container kube-vip '' /etc/kubernetes/admin.conf
        container haproxy '' /etc/kubernetes/haproxy.cfg
        container kube-apiserver '' /etc/kubernetes
        container workload -1 /etc/kubernetes/admin.conf
        crictl() { case $1 in ps) echo kube-vip haproxy kube-apiserver workload ;; inspect) cat "/run/$2" ;; *) echo "$*" >> /run/calls ;; esac; }
        """;
    assertThat(afterRenewal(pods, "cat /run/calls")).isEqualTo("stop -t 10 kube-vip");
  }

  @Test
  void theTargetOfALinkIsReplacedAtomicallyAndKeepsItsMode() throws Exception {
    assertThat(
            afterRenewal(
                "cd /root; config old 1 > real; chmod 640 real; ln real earlier; ln -s ../real"
                    + " .kube/config",
                "cd /root; grep -l k3 real earlier; stat -c %a real"))
        .isEqualTo("real\n640");
  }
}
