package dev.mainstay.cluster.steps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

/** The scripts of steps that several plans share. */
final class PlanScriptsIT extends ScriptSandbox {
  @Test
  void aMasterIsReadyOnlyWhenItsOwnApiserverIs() throws Exception {
    String asks =
        """
        cat > /usr/local/bin/kubectl <<'EOF'
        #!/bin/bash
        case $* in *--server*) cat /run/own ;; *) echo ok ;; esac
        EOF
        echo '    server: https://api.demo.internal:7443' > /etc/kubernetes/%s
        for own in ok '[-]etcd failed'; do
          echo "$own" > /run/own
          %s; echo "exit $?"
        done
        """;
    Result master = sandbox(asks.formatted("admin.conf", script("steps/answers")));
    assertThat(master.out()).isEqualTo("exit 0\nexit 75\n");
    assertThat(master.err()).isEqualTo("the API server is not ready\n");
    assertThat(sandbox(asks.formatted("kubelet.conf", script("steps/answers"))).out())
        .isEqualTo("exit 0\nexit 0\n");
  }

  @Test
  void removesAMemberThatNeverStartedByItsAddress() throws Exception {
    Result result =
        sandbox(
            ETCD_MEMBERS
                + """
                %1$s m2.demo.internal 10.77.0.12; echo "exit $?"; cat /run/calls
                : > /run/calls; %1$s m3.demo.internal 10.77.0.13; echo "exit $?"; cat /run/calls
                """
                    .formatted(script("steps/remove-member")));
    assertThat(result.out())
        .contains("etcdctl member remove 8e9e05c52164694e\n")
        .contains("delete node m2.demo.internal --ignore-not-found")
        .contains("delete node m3.demo.internal --ignore-not-found")
        .containsOnlyOnce("member remove");
  }

  @Test
  void membersAreNotHealthyWhileOneIsALearner() throws Exception {
    Result result =
        sandbox(
            ETCD_MEMBERS
                + """
                %1$s; echo "exit $?"
                sed -i 's/: true/: false/' /run/members; %1$s; echo "exit $?"
                """
                    .formatted(script("steps/members-healthy")));
    assertThat(result.out()).isEqualTo("exit 75\nexit 0\n");
    assertThat(result.err()).isEqualTo("an etcd learner has not been promoted yet\n");
  }

  @Test
  void refusesToResetANodeThatAnotherRunChangedMeanwhile() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /etc/kubernetes/pki /var/lib/etcd/member
            echo provisioned > /etc/mainstay/stage
            %1$s started; echo "exit $?"
            %1$s -; echo "exit $?"
            %1$s aside; echo "exit $?"
            ls -d /etc/kubernetes/pki /var/lib/etcd/member
            echo half-written > /etc/mainstay/stage
            %1$s started; echo "exit $?"
            ls -d /etc/kubernetes/pki /var/lib/etcd/member /etc/mainstay/stage 2> /dev/null
            %1$s -; echo "exit $?"
            %1$s aside; echo "exit $?"
            """
                .formatted(script("steps/kubeadm-reset")));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo(
            """
            exit 75
            exit 75
            exit 75
            /etc/kubernetes/pki
            /var/lib/etcd/member
            exit 0
            exit 0
            exit 0
            """);
    assertThat(result.err())
        .contains(
            "another run has changed this host since the plan was made (its setup stage was started"
                + " and is now provisioned)");
  }

  @Test
  void kubeadmResetKeepsMountedVolumesAndEtcdDataThatWasSetAside() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /run/nfs '/var/lib/kubelet/pods/1/a volume' /var/lib/etcd/mainstay-aside-r1/member /var/lib/etcd/member
            mkdir /var/lib/etcd/mainstay-aside-r2
            echo theirs > /run/nfs/data; echo before > /var/lib/etcd/mainstay-aside-r1/member/data
            mount --bind /run/nfs '/var/lib/kubelet/pods/1/a volume'
            %s -; echo "exit $?"
            cat /run/nfs/data /var/lib/mainstay/backup/etcd-r1/member/data
            find /var/lib/kubelet /var/lib/etcd
            """
                .formatted(script("steps/kubeadm-reset")));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo(
            """
            aside /var/lib/mainstay/backup/etcd-r1/member
            exit 0
            theirs
            before
            /var/lib/kubelet
            /var/lib/etcd
            """);
  }

  @Test
  void kubeadmResetFailsWhereAVolumeStaysMounted() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /run/nfs /var/lib/kubelet/pods/1/v; echo theirs > /run/nfs/data
            mount --bind /run/nfs /var/lib/kubelet/pods/1/v; cd /var/lib/kubelet/pods/1/v
            cp /usr/local/bin/fake /usr/local/bin/sleep # it tries for ten seconds
            %s -; echo "exit $?"; cat data
            """
                .formatted(script("steps/kubeadm-reset")));
    assertThat(result.out()).isEqualTo("exit 1\ntheirs\n");
    assertThat(result.err()).contains("/var/lib/kubelet/pods/1/v");
  }

  @Test
  void aNodeWhosePodsOthersSendToAnOldAddressTellsThemItsOwn() throws Exception {
    String registers =
        """
        mkdir -p /run/flannel
        echo x > /etc/kubernetes/kubelet.conf
        echo FLANNEL_SUBNET=10.244.1.1/24 > /run/flannel/subnet.env
        echo 10.77.0.21 > /etc/mainstay/address
        cat > /usr/local/bin/kubectl <<'EOF'
        #!/bin/bash
        case $* in *podCIDR*) echo 10.244.1.0/24 ;; *public-ip*) echo @ADDRESS@ ;; esac
        EOF
        cat > /usr/local/bin/crictl <<'EOF'
        #!/bin/bash
        echo "crictl $*" >> /run/calls
        case $* in 'pods -q --namespace kube-flannel') echo 4711 ;; esac
        EOF
        chmod 755 /usr/local/bin/crictl
        @SCRIPT@ w1.demo.internal worker usual-taints
        grep rmp /run/calls
        """
            .replace("@SCRIPT@", script("steps/register"));
    assertThat(sandbox(registers.replace("@ADDRESS@", "10.77.0.61")).out())
        .isEqualTo("same\ncrictl rmp -f 4711\n");
    String here =
        registers.replace("@ADDRESS@", "'10.77.0.21 {\"VtepMAC\":\"02:00:00:00:00:0A\"}'");
    assertThat(sandbox(here).out()).isEqualTo("same\n");
    String device =
        "ip link add flannel.1 address 02:00:00:00:00:0%s type vxlan id 1 dstport 8472\n";
    assertThat(sandbox(device.formatted("a") + here).out()).isEqualTo("same\n");
    assertThat(sandbox(device.formatted("b") + here).out())
        .as("the node's name had another machine")
        .isEqualTo("same\ncrictl rmp -f 4711\n");
  }

  @Test
  void aResetBeforeAJoinKeepsPreparedFilesOfTheKubelet() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /etc/mainstay/preparation /var/lib/kubelet/seccomp
            touch /var/lib/kubelet/{config.yaml,seccomp/audit.json}
            echo /var/lib/kubelet/seccomp/audit.json > /etc/mainstay/preparation/files
            %s - && find /var/lib/kubelet -type f
            """
                .formatted(script("steps/kubeadm-reset")));
    assertThat(result.out()).as(result.err()).isEqualTo("/var/lib/kubelet/seccomp/audit.json\n");
  }

  @Test
  void aWorkerRegistersAgainWithTheCurrentTaintsOfTheFile() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /var/lib/kubelet /run/mainstay
            cp /usr/local/bin/{fake,crictl}
            echo x > /etc/kubernetes/kubelet.conf
            echo 'KUBELET_KUBEADM_ARGS="--v=1 --register-with-taints=old:NoSchedule --a=b"' > /var/lib/kubelet/kubeadm-flags.env
            for taints in a.test/b=c:NoExecute ''; do
              touch /run/mainstay/registering
              %s w1 worker taints-of-file "$taints" > /dev/null && cut -d'"' -f2 /var/lib/kubelet/kubeadm-flags.env
            done
            """
                .formatted(script("steps/register")));
    assertThat(result.out().lines())
        .as(result.err())
        .containsExactly("--v=1 --a=b --register-with-taints=a.test/b=c:NoExecute", "--v=1 --a=b");
  }
}
