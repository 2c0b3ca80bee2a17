package dev.mainstay.cluster.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The scripts that join nodes and change their addresses. */
final class NodeScriptsIT extends ScriptSandbox {
  private static final String CONFIGURATION =
      new HostFile("/etc/mainstay/kubeadm/init.yaml", "600", "kind: InitConfiguration\n").line();

  /** The phases that write files, and an etcd that runs until it is stopped. */
  private static final String PHASES =
      """
      mkdir /usr/local/sbin
      cat > /usr/local/sbin/kubeadm <<'EOF'
      #!/bin/bash
      [ "$2" = phase ] || exec /usr/local/bin/kubeadm "$@"
      cd /etc/kubernetes && mkdir -p manifests
      case $3 in
        preflight) cp /etc/mainstay/stage /run/stage-then ;;
        kubeconfig | control-plane-prepare)
          echo '    server: https://10.77.0.11:6443' | tee {kubelet,controller-manager,scheduler}.conf > /dev/null ;;
        etcd) printf '    %s\\n' '- --initial-cluster=m1=https://10.77.0.11:2380' '- --name=m1' 'image: etcd:3' > manifests/etcd.yaml ;;
      esac
      EOF
      cat > /usr/local/bin/ctr <<'EOF'
      #!/bin/bash
      [ "$3" = run ] || exit 1
      echo "${*:9:5}" >> /run/calls
      trap 'trap "" TERM; echo "etcd stopped" >> /run/calls; exit' TERM
      echo 'ready to serve client requests'
      while :; do sleep 0.1; done
      EOF
      chmod 755 /usr/local/sbin/kubeadm
      """;

  /** A sandbox in which the kubeadm of {@code lines} runs only the remaining phases. */
  private Result afterPhases(String lines) throws Exception {
    return sandbox(PHASES + lines);
  }

  @Test
  void initRecordsItsStageAndStartsTheControlPlaneWithItsFinalSettings() throws Exception {
    Result result =
        afterPhases(
            """
            echo 'cat /etc/kubernetes/{*.conf,manifests/etcd.yaml} >> /run/calls' > /usr/local/bin/kubeadm
            %1$s; echo "exit $?"
            cat /run/stage-then /etc/mainstay/stage
            stat -c %%a /etc/mainstay/kubeadm/init.yaml /etc/kubernetes/manifests/etcd.yaml
            ls -A /etc/kubernetes /etc/kubernetes/manifests
            cat /run/calls
            %1$s; echo "exit $?"
            """
                .formatted(fed("nodes/join/init", CONFIGURATION, "{}", "-")));
    assertThat(result.out())
        .isEqualTo(
            """
            exit 0
            started
            joined
            600
            600
            /etc/kubernetes:
            controller-manager.conf
            kubelet.conf
            manifests
            scheduler.conf

            /etc/kubernetes/manifests:
            etcd.yaml
            etcd:3 mainstay-etcd-init etcd --initial-cluster=m1=https://10.77.0.11:2380 --name=m1
            etcd stopped
                server: https://127.0.0.1:6443
                server: https://127.0.0.1:6443
                server: https://127.0.0.1:6443
                - --initial-cluster=m1=https://10.77.0.11:2380
                - --initial-cluster-state=existing
                - --name=m1
                image: etcd:3
            exit 75
            """);
    assertThat(result.err())
        .contains("another run has started to set up this host (stage: joined)");
  }

  @Test
  void aClusterThatIsMadeAnewBeginsWithTheKeysAndDataOfItsBackup() throws Exception {
    Result result =
        afterPhases(
            """
            cat > /usr/local/bin/kubeadm <<'EOF'
            #!/bin/bash
            cat /etc/mainstay/patches/*
            cat /etc/kubernetes/pki/etcd/ca.key /var/lib/etcd/member/data
            printf '    - %%s\n' --secure-port=6443 "$(sed 's/.*value": "//; s/".*//' /etc/mainstay/patches/*)" > /etc/kubernetes/manifests/kube-apiserver.yaml
            EOF
            printf '#!/bin/bash\necho "kubectl ${*:7}" >> /run/calls\necho node/m1.demo.internal\necho node/m4.demo.internal\n' > /usr/local/bin/kubectl
            printf '#!/bin/bash\n' > /usr/local/bin/crictl
            chmod 755 /usr/local/bin/*
            mkdir -p /etc/mainstay/patches /var/lib/mainstay/etcd-restore /var/lib/etcd/mainstay-restored/member
            echo 'rebuild-1 4711 prepared' > /var/lib/mainstay/etcd-restore/state
            echo data > /var/lib/etcd/mainstay-restored/member/data
            %s; echo "exit $?"
            cat /var/lib/mainstay/log/init.log /var/lib/mainstay/etcd-restore/state /etc/mainstay/stage
            grep -e delete -e etcd-init /run/calls
            cat /etc/kubernetes/manifests/kube-apiserver.yaml; ls /etc/mainstay/patches
            """
                .formatted(
                    fed(
                        "nodes/join/init",
                        CONFIGURATION
                            + new HostFile("/etc/kubernetes/pki/etcd/ca.key", "600", "key\n")
                                .line(),
                        "{}",
                        "rebuild-1",
                        "m1.demo.internal",
                        "''",
                        "''",
                        "m2.demo.internal")));
    assertThat(result.out())
        .as(result.toString())
        .isEqualTo(
            """
            exit 0
            [{"op": "add", "path": "/spec/containers/0/command/-", "value": "--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook"}]
            key
            data
            rebuild-1 4711 done
            joined
            kubectl delete node --ignore-not-found --wait=false m4.demo.internal m2.demo.internal
            kubectl delete pods -A --field-selector spec.nodeName=m4.demo.internal --grace-period 0 --force --wait=false
            kubectl delete pods -A --field-selector spec.nodeName=m2.demo.internal --grace-period 0 --force --wait=false
                - --secure-port=6443
            """);
  }

  @Test
  void initFailsWhenEtcdCannotCreateItsData() throws Exception {
    Result result =
        afterPhases(
            """
            printf '#!/bin/sh\\necho no space left; exit 1\\n' > /usr/local/bin/ctr
            %s; echo "exit $?"
            cat /etc/mainstay/stage /run/calls
            """
                .formatted(fed("nodes/join/init", CONFIGURATION, "{}", "-")));
    assertThat(result.out()).isEqualTo("exit 1\nstarted\n");
    assertThat(result.err()).contains("etcd could not create its data: no space left");
  }

  @Test
  void initAndJoinRefuseAHostWithUnknownEtcdData() throws Exception {
    for (String name : List.of("nodes/join/init", "nodes/join/join")) {
      Result result =
          sandbox(
              "mkdir -p /var/lib/etcd/member; %s; echo \"exit $?\"; ls /etc/mainstay; cat /run/calls"
                  .formatted(fed(name, "", "master")));
      assertThat(result.out()).isEqualTo("exit 6\n");
      assertThat(result.err()).contains("/var/lib/etcd/member");
    }
  }

  @Test
  void aFailedJoinReportsKubeadmsErrorAndLeavesNoToken() throws Exception {
    String input =
        new HostFile("/etc/kubernetes/pki/ca.key", "600", "key").line()
            + new HostFile("/etc/mainstay/kubeadm/discovery.conf", "600", "token").line()
            + new HostFile("/etc/mainstay/kubeadm/join.yaml", "600", "token").line();
    Result result =
        afterPhases(
            """
            cat > /usr/local/bin/kubeadm <<'EOF'
            #!/bin/bash
            stat -c '%%a' /etc/kubernetes/pki/ca.key /etc/mainstay/kubeadm/discovery.conf > /run/modes
            echo '[preflight] Running pre-flight checks'
            echo 'error execution phase control-plane-join/etcd: etcdserver: unhealthy cluster'
            echo 'To see the stack trace of this error execute with --v=5 or higher'
            exit 1
            EOF
            %s; echo "exit $?"
            cat /etc/mainstay/stage /run/modes; ls -A /etc/mainstay/kubeadm /run/mainstay
            """
                .formatted(fed("nodes/join/join", input, "master")));
    assertThat(result.out())
        .isEqualTo(
            "exit 1\nstarted\n600\n600\n/etc/mainstay/kubeadm:\n\n/run/mainstay:\nstep.lock\n");
    assertThat(result.err())
        .isEqualTo(
            """
            mainstay-error: kubeadm-failed
            error execution phase control-plane-join/etcd: etcdserver: unhealthy cluster
            """);
  }

  @Test
  void aJoinReadsTheConfigurationAgainIfTheResponseIsCutOff() throws Exception {
    String failsUntil =
        """
        cat > /usr/local/bin/kubeadm <<'EOF'
        #!/bin/bash
        echo >> /run/attempts
        [ "$(wc -l < /run/attempts)" -lt %d ] || exit 0
        echo 'error: error execution phase check-etcd: unable to fetch the kubeadm-config ConfigMap: unexpected error when reading response body. Please retry. Original error: unexpected EOF'
        echo 'To see the stack trace of this error execute with --v=5 or higher'
        exit 1
        EOF
        %s; echo "exit $?"; wc -l < /run/attempts
        """;
    String join = fed("nodes/join/join", "", "master");
    assertThat(afterPhases(failsUntil.formatted(3, join)).out()).isEqualTo("exit 0\n3\n");
    Result hopeless = afterPhases(failsUntil.formatted(4, join));
    assertThat(hopeless.out()).isEqualTo("exit 1\n3\n");
    assertThat(hopeless.err()).containsOnlyOnce("unexpected EOF");
  }

  @Test
  void restartsTheKubeletOfAJoiningMasterOnceItsApiserverServes() throws Exception {
    String kubeadm =
        """
        cat > /usr/local/bin/kubectl <<'EOF'
        #!/bin/bash
        echo "kubectl $*" >> /run/calls
        [[ $* != */readyz ]] || exec echo ok
        [ "$(grep -c can-i /run/calls)" -lt 3 ] && echo no || echo yes
        EOF
        cat > /usr/local/bin/kubeadm <<'EOF'
        #!/bin/bash
        touch /etc/kubernetes/bootstrap-kubelet.conf
        for try in {1..200}; do
          grep -q 'restart kubelet' /run/calls && exit 0
          sleep 0.05
        done
        exit 1
        EOF
        """;
    String calls = "; echo \"exit $?\"; grep -c can-i /run/calls; grep kubelet.service /run/calls";
    String serving = "listen 127.0.0.1:6443\n" + kubeadm;
    assertThat(afterPhases(serving + fed("nodes/join/join", "", "master") + calls).out())
        .isEqualTo("exit 0\n3\nsystemctl restart kubelet.service\n");
    String none = kubeadm.replace("{1..200}", "{1..20}");
    assertThat(afterPhases(none + fed("nodes/join/join", "", "master") + calls).out())
        .isEqualTo("exit 1\n0\n");
    assertThat(afterPhases(none + fed("nodes/join/join", "", "worker", "w1") + calls).out())
        .isEqualTo("exit 1\n0\n");
  }

  @Test
  void aWorkerHasJoinedOnlyWhenItsNodeExists() throws Exception {
    String registersLate =
        """
        echo 'mkdir -p /var/lib/kubelet/pki; touch /var/lib/kubelet/{config.yaml,pki/kubelet-client-current.pem}' > /usr/local/bin/kubeadm
        echo 'echo "${*: -1} $(cat /etc/mainstay/stage)" >> /run/gets; [ $(wc -l < /run/gets) = 3 ]' > /usr/local/bin/kubectl
        """;
    String join = fed("nodes/join/join", "", "worker", "w1");
    assertThat(afterPhases(registersLate + join + "; cat /run/gets /etc/mainstay/stage").out())
        .isEqualTo("/api/v1/nodes/w1 started\n".repeat(3) + "joined\n");
  }

  @Test
  void reloadsTheProxyAgainAfterAFailedReload() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /var/lib/mainstay /etc/kubernetes/pki; echo ca > /etc/kubernetes/pki/ca.crt
            printf '#!/bin/bash\necho ok\n' > /usr/local/bin/kubectl
            printf '#!/bin/bash\necho "$*" >> /run/calls\n[ -e /run/loads ]\n' > /usr/local/bin/systemctl
            %1$s; echo "exit $?"; ls /etc/mainstay/stage
            touch /run/loads
            for try in 1 2; do %1$s; echo "exit $?"; done; grep -c reload /run/calls
            """
                .formatted(fed("nodes/join/serve", "config", "10.77.0.11")));
    assertThat(result.out()).isEqualTo("exit 1\nexit 0\nexit 0\n2\n");
  }

  @Test
  void replacesTheAddressInAPeerUrlByTheNameOfTheMaster() throws Exception {
    Result result =
        sandbox(
            ETCD_MEMBERS
                + """
                printf '#!/bin/sh\\necho ok\\n' > /usr/local/bin/kubectl
                for name in kubelet controller-manager scheduler; do
                  echo '    server: https://api.demo.internal:7443' > /etc/kubernetes/$name.conf
                done
                echo "    server: https://10.77.0.11:6443" > /etc/kubernetes/admin.conf
                %1$s m1.demo.internal https://api.demo.internal:7443; echo "exit $?"
                grep -h server /etc/kubernetes/*.conf; grep -E 'update|restart' /run/calls
                sed -i 's|10.77.0.11|m1.demo.internal|' /run/members; : > /run/calls
                %1$s m1.demo.internal https://api.demo.internal:7443; echo "exit $?"; grep -E 'update|restart' /run/calls
                """
                    .formatted(script("nodes/join/normalise-master")));
    assertThat(result.out())
        .isEqualTo(
            """
             peer-url admin kubelet controller-manager scheduler
            exit 0
                server: https://api.demo.internal:7443
                server: https://127.0.0.1:6443
                server: https://127.0.0.1:6443
                server: https://127.0.0.1:6443
            etcdctl member update 8e9e05c52164694d --peer-urls=https://m1.demo.internal:2380
            systemctl try-restart kubelet.service

            exit 0
            """);
  }

  @Test
  void aRetryRestartsTheComponentWhoseKubeconfigWasAlreadyChanged() throws Exception {
    Result result =
        sandbox(
            ETCD_MEMBERS
                + """
                printf '#!/bin/sh\\necho ok\\n' > /usr/local/bin/kubectl
                for name in kubelet controller-manager scheduler; do
                  echo '    server: https://10.77.0.11:6443' > /etc/kubernetes/$name.conf
                done
                mv /usr/local/bin/crictl /run/crictl
                %1$s m1.demo.internal https://api.demo.internal:7443; echo "exit $?"
                mv /run/crictl /usr/local/bin/crictl
                %1$s m1.demo.internal https://api.demo.internal:7443; grep -c 'crictl stop' /run/calls
                """
                    .formatted(script("nodes/join/normalise-master")));
    assertThat(result.out()).isEqualTo("exit 1\n peer-url controller-manager scheduler\n2\n");
  }

  @Test
  void releasesTheLeaseOfARestartedControllerManager() throws Exception {
    Result result =
        sandbox(
            ETCD_MEMBERS
                + """
                cat > /usr/local/bin/kubectl <<'EOF'
                #!/bin/bash
                case "$*" in
                  *"get lease kube-controller-manager"*) echo "$(hostname)_1" ;;
                  *"get lease kube-scheduler"*) echo "another_1" ;;
                  *patch*) echo "${*:7}" >> /run/calls ;;
                  *) echo ok ;;
                esac
                EOF
                for name in kubelet controller-manager scheduler; do
                  echo '    server: https://10.77.0.11:6443' > /etc/kubernetes/$name.conf
                done
                %s m1.demo.internal https://api.demo.internal:7443; echo "exit $?"
                grep -e lease -e crictl /run/calls | sed "s/$(hostname)_1/HOLDER/"
                """
                    .formatted(script("nodes/join/normalise-master")));
    assertThat(result.out())
        .isEqualTo(
            """
             peer-url kubelet controller-manager scheduler
            exit 0
            crictl stop -t 2 4711
            -n kube-system patch lease kube-controller-manager --type json -p [{"op":"test","path":"/spec/holderIdentity","value":"HOLDER"},{"op":"remove","path":"/spec/holderIdentity"}]
            crictl stop -t 2 4711
            """);
  }

  @Test
  void aKubeconfigIsNeverReadableByOthers() throws Exception {
    Result result =
        sandbox(
            """
            echo '    server: https://old' > /etc/kubernetes/kubelet.conf
            printf '#!/bin/bash\nstat -c %%%%a "${@: -1}"\n' > /usr/local/bin/sync
            printf '#!/bin/bash\nstat -c %%%%a "${@: -1}"\n/usr/bin/chmod "$@"\n' > /run/chmod
            chmod 755 /usr/local/bin/sync /run/chmod; mv /run/chmod /usr/local/bin/chmod
            %s https://new; cat /etc/kubernetes/kubelet.conf; ls /etc/kubernetes
            """
                .formatted(script("nodes/reconfigure/point-kubelet")));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo("600\n600\n    server: https://new\nkubelet.conf\n");
  }

  /** Runs close-stale where ss cannot close the connection {@code line}. */
  private String unclosable(String line) throws Exception {
    return sandbox(
            """
            printf '#!/bin/sh\\necho "ESTAB 0 0 %s"\\n' > /usr/local/bin/ss
            printf '#!/bin/sh\\necho "crictl $*" >> /run/calls; echo 4711\\n' > /usr/local/bin/crictl
            printf '#!/bin/sh\\necho "2: eth0 inet 10.0.0.2/24"\\n' > /usr/local/bin/ip
            chmod 755 /usr/local/bin/ss /usr/local/bin/crictl /usr/local/bin/ip
            mkdir -p /etc/kubernetes/manifests; touch /etc/kubernetes/manifests/etcd.yaml
            %s 10.0.0.1; cat /run/calls
            """
                .formatted(line, script("nodes/reconfigure/close-stale")))
        .out();
  }

  @Test
  void restartsTheProxyAndAnIsolatedEtcdWhereTheKernelCannotCloseConnections() throws Exception {
    String proxy = "systemctl try-restart mainstay-proxy.service\n";
    // the address of this host changed
    assertThat(unclosable("10.0.0.1:2380 10.0.0.3:4000"))
        .contains("this kernel cannot close connections", proxy, "crictl stop -t 2 4711\n");
    assertThat(unclosable("[::ffff:10.0.0.1]:6443 [::ffff:10.0.0.3]:4000"))
        .contains(proxy, "crictl stop -t 2 4711\n");
    // that of another host changed: the quorum may depend on the etcd here
    assertThat(unclosable("10.0.0.2:2380 10.0.0.1:4000")).contains(proxy).doesNotContain("crictl");
  }

  @Test
  void keepsConnectionsOfAnAddressThatTheHostHasNow() throws Exception {
    Result result =
        sandbox(
            """
            printf '#!/bin/sh\\necho "ss $*" >> /run/calls; echo "ESTAB 0 0 10.0.0.2:22 10.0.0.9:4000"\\n' > /usr/local/bin/ss
            printf '#!/bin/sh\\necho "2: eth0 inet 10.0.0.2/24"\\n' > /usr/local/bin/ip
            chmod 755 /usr/local/bin/ss /usr/local/bin/ip
            %1$s 10.0.0.2; cat /run/calls; %1$s 10.0.0.2 10.0.0.1; cat /run/calls
            """
                .formatted(script("nodes/reconfigure/close-stale")));
    assertThat(result.out())
        .contains("ss -tK ( src 10.0.0.1 or dst 10.0.0.1 )")
        .doesNotContain("10.0.0.2 ");
  }

  @Test
  void ignoresConnectionsInTimeWait() throws Exception {
    Result result =
        sandbox(
            """
            printf '#!/bin/sh\\necho "ss $*" >> /run/calls\\n' > /usr/local/bin/ss; chmod 755 /usr/local/bin/ss
            %s 10.0.0.1; cat /run/calls
            """
                .formatted(script("nodes/reconfigure/close-stale")));
    assertThat(result.out()).contains("exclude time-wait").doesNotContain("-tK");
  }

  @Test
  void namesTheComponentThatKubeadmWaitedFor() throws Exception {
    Result result =
        afterPhases(
            """
            cat > /usr/local/bin/kubeadm <<'EOF'
            #!/bin/bash
            mkdir -p /etc/kubernetes/manifests
            touch /etc/kubernetes/manifests/{etcd,kube-apiserver,kube-scheduler}.yaml
            for log in etcd/0 kube-apiserver/0 kube-apiserver/1 kube-scheduler/7; do
              folder=/var/log/pods/kube-system_${log%%/*}-m1_4711/${log%%/*}
              mkdir -p $folder
              printf '%%s\n' '2026-01-01T00:00:00Z stderr F I0101 begins' "2026-01-01T00:00:01Z stderr F $log: no such file" > $folder/${log#*/}.log
              touch -d "@${log#*/}000" $folder/${log#*/}.log
            done
            echo 'error: timed out waiting for the condition'
            exit 1
            EOF
            mount -t tmpfs logs /var/log
            printf '#!/bin/bash\n[ "$2" != etcd ] || echo $$\n' > /usr/local/bin/pgrep
            printf '#!/bin/bash\ncase $* in *pod*/proc/*) exit 0 ;; esac\nexec /bin/grep "$@"\n' > /usr/local/bin/grep
            chmod 755 /usr/local/bin/*
            %s; echo "exit $?"
            """
                .formatted(fed("nodes/join/init", CONFIGURATION, "{}", "-")));
    assertThat(result.out()).isEqualTo("exit 1\n");
    assertThat(result.err())
        .isEqualTo(
            """
            mainstay-error: kubeadm-failed
            kube-apiserver keeps exiting. Its last log lines:
            I0101 begins
            kube-apiserver/1: no such file
            error: timed out waiting for the condition
            """);
  }
}
