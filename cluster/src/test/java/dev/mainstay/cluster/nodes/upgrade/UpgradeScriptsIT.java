package dev.mainstay.cluster.nodes.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import org.junit.jupiter.api.Test;

final class UpgradeScriptsIT extends ScriptSandbox {
  private static final String SETTINGS = "/var/lib/mainstay/upgrade/settings/";

  /** Upgrades a worker on which {@code lines} have run; its kubeadm runs /run/upgrade. */
  private Result upgradeWorker(String lines) throws Exception {
    String files =
        new HostFile(SETTINGS + "kubeadm.yaml", "600", "kind: ClusterConfiguration\n").line()
            + new HostFile(SETTINGS + "settings.yaml", "600", "{}").line();
    return sandbox(
        """
        mkdir -p /var/lib/kubelet
        cd /var/lib/kubelet
        echo old > config.yaml
        touch kubeadm-flags.env /run/upgrade
        cat > /usr/local/bin/kubeadm <<'EOF'
        #!/bin/bash
        case $* in init*) echo new > "$KUBEADM_INIT_DRYRUN_DIR/config.yaml" ;; *) . /run/upgrade ;; esac
        EOF
        printf '#!/bin/sh\\necho v1.35.4 True\\n' > /usr/local/bin/kubectl
        cp /usr/local/bin/fake /usr/local/bin/kubelet
        cp /usr/local/bin/fake /usr/local/bin/systemd-run
        %s
        %s; echo "exit $?"
        cat kubeadm-flags.env config.yaml
        """
            .formatted(lines, fed("nodes/upgrade/worker", files, "v1.35.4", "w1.demo.internal")));
  }

  @Test
  void kubeletGetsNoFlagThatItsNewVersionLacks() throws Exception {
    Result result =
        upgradeWorker(
            """
            echo 'KUBELET_KUBEADM_ARGS="--node-ip=10.77.0.21 --pod-infra-container-image=registry.k8s.io/pause:3.10"' > kubeadm-flags.env
            """);
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("exit 0\nKUBELET_KUBEADM_ARGS=\"--node-ip=10.77.0.21\"\nnew\n");
  }

  @Test
  void whatKubeadmMustNotChangeStopsTheRun() throws Exception {
    Result result =
        upgradeWorker(
            """
            mkdir pki /etc/kubernetes/{pki,manifests}
            echo old | tee pki/kubelet.crt > /etc/kubernetes/pki/ca.crt
            echo '  server: https://127.0.0.1:6443' > /etc/kubernetes/kubelet.conf
            cat > /run/upgrade <<'EOF'
            echo new | tee /var/lib/kubelet/pki/kubelet.crt > /etc/kubernetes/pki/ca.crt
            echo '  server: https://10.77.0.11:6443' > /etc/kubernetes/kubelet.conf
            echo '  host: 10.77.0.11' | tee /etc/kubernetes/manifests/{etcd,kube-apiserver}.yaml
            EOF
            """);
    assertThat(result.out()).startsWith("exit 1\n");
    assertThat(result.err())
        .startsWith(
            """
            mainstay-error: upgrade-verification-failed
            /etc/kubernetes/kubelet.conf has changed
            /etc/kubernetes/pki/ca.crt has changed
            etcd is not registered by name
            etcd does not mount /etc/hosts
            etcd is missing --initial-cluster-state=existing
            kube-apiserver is not probed on 127.0.0.1
            this node runs v1.35.4\
            """);
  }

  /** Prepares a master with etcd 3.6 once for each of {@code settings}, which become its images. */
  private Result prepareWith(String settings) throws Exception {
    String files =
        new HostFile("/var/lib/mainstay/upgrade/pods.yaml", "600", "{}\n").line()
            + new HostFile(SETTINGS + "kubeadm.yaml", "600", "kind: ClusterConfiguration\n").line();
    String prepare = fed("nodes/upgrade/prepare", files, "v1.37.2", "m1.demo.internal");
    return sandbox(
        """
        mkdir -p /etc/mainstay/patches /var/lib/mainstay /etc/kubernetes/manifests
        echo "image: registry.k8s.io/etcd:3.6.8-0" > /etc/kubernetes/manifests/etcd.yaml
        touch /etc/mainstay/patches/one /var/lib/mainstay/installed
        cp /usr/local/bin/fake /usr/local/bin/crictl
        cat > /usr/local/bin/kubectl <<'EOF'
        #!/bin/bash
        case $* in *configmap*) cat /run/settings ;; esac
        EOF
        cat > /usr/local/bin/kubeadm <<'EOF'
        #!/bin/bash
        ! grep -q refused /run/settings || exit 1
        for file in etcd kube-apiserver kube-controller-manager kube-scheduler config; do
          echo "image: $(cat /run/settings)" > "$KUBEADM_INIT_DRYRUN_DIR/$file.yaml"
        done
        EOF
        # as a master whose upgrade broke off goes on
        sed -i '/^rm -rf $work$/d' %s
        for settings in %s; do
          echo $settings > /run/settings
          %s > /dev/null; echo "exit $?"
          cat /var/lib/mainstay/upgrade/new/etcd.yaml 2> /dev/null
        done
        """
            .formatted(folder.resolve("upgrade-prepare.sh"), settings, prepare));
  }

  @Test
  void etcdGoesOneMinorAtATimeAndNeverBack() throws Exception {
    Result result = prepareWith("etcd:3.5.21-0 etcd:3.8.0-0 etcd:3.6.9-0 etcd:3.7.0-0");
    assertThat(result.out())
        .isEqualTo("exit 1\nexit 1\nexit 0\nimage: etcd:3.6.9-0\nexit 0\nimage: etcd:3.7.0-0\n");
    assertThat(result.err()).contains("etcd 3.8, which cannot read the data of etcd 3.6");
  }

  @Test
  void manifestsThatKubeadmRefusedAreMadeAnewWithOtherSettings() throws Exception {
    Result result = prepareWith("first refused first other");
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("exit 0\nimage: first\nexit 1\nexit 0\nimage: first\nexit 0\nimage: other\n");
  }
}
