package dev.mainstay.features.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.api.Test;

/** The scripts that inject a fault and revert it. */
final class FaultScriptsIT extends ScriptSandbox {
  @Test
  void startsATimerThatRetriesHealingBeforeItInjectsTheFault() throws Exception {
    Result result =
        sandbox(
            """
            cp /usr/local/bin/fake /usr/local/bin/systemd-run
            %s; echo "exit $?"
            cat /run/calls /run/mainstay/drill/fault
            """
                .formatted(fed("drill/strike", "heal", "proxy-restart", "50", "22")));
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .isEqualTo(
            """
            striking
            exit 0
            systemctl stop mainstay-drill-heal.timer
            systemctl stop mainstay-drill-heal.service
            systemctl reset-failed mainstay-drill-heal.timer mainstay-drill-heal.service
            systemd-run --quiet --unit mainstay-drill-heal --on-active 50 --timer-property AccuracySec=100ms \
            --property Restart=on-failure --property RestartSec=5 /bin/bash /run/mainstay/drill/heal.sh timer
            systemctl is-active -q mainstay-drill-heal.timer
            systemctl restart mainstay-proxy.service
            proxy-restart
            """);
  }

  /** A master-black-hole fault; iptables fails while /run/busy exists. */
  private static final String BLACK_HOLE =
      """
      mkdir -p /run/mainstay/drill; echo master-black-hole > /run/mainstay/drill/fault
      touch /run/rules
      cat > /usr/local/bin/iptables <<'EOF'
      #!/bin/bash
      [ ! -e /run/busy ] || exit 4
      case $3 in
        -D) rm -f /run/rules ;;
        -S) [ ! -e /run/rules ] || echo '-A INPUT -j MAINSTAY-DRILL-INPUT' ;;
      esac
      EOF
      chmod 755 /usr/local/bin/iptables
      """;

  @Test
  void aFailedHealingIsRepeated() throws Exception {
    Result result =
        sandbox(
            BLACK_HOLE
                + """
                touch /run/busy; %1$s timer; echo "exit $?"; ls /run/mainstay/drill
                rm /run/busy; %1$s timer; echo "exit $?"; ls /run/mainstay /run/rules 2> /dev/null
                %1$s timer; echo "exit $?"
                cat /run/calls
                """
                    .formatted(script("drill/heal")));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo("exit 4\nfault\nhealed\nexit 0\n/run/mainstay:\ndrill.lock\nexit 0\n");
  }

  @Test
  void healingOverSshStopsTheTimerAndItsService() throws Exception {
    Result result =
        sandbox(
            BLACK_HOLE
                + "%s; echo \"exit $?\"; ls /run/mainstay; cat /run/calls\n"
                    .formatted(script("drill/heal")));
    assertThat(result.out())
        .isEqualTo(
            """
            healed
            exit 0
            drill.lock
            systemctl stop mainstay-drill-heal.timer
            systemctl stop mainstay-drill-heal.service
            """);
  }

  @Test
  void healingWaitsForTheInjectionOfTheFault() throws Exception {
    Result result =
        sandbox(
            BLACK_HOLE
                + """
                flock /run/mainstay/drill.lock -c 'timeout 0.5 %1$s timer'; echo "exit $?"; ls /run/mainstay/drill
                %1$s timer; echo "exit $?"
                """
                    .formatted(script("drill/heal")));
    assertThat(result.out()).isEqualTo("exit 124\nfault\nhealed\nexit 0\n");
  }

  @Test
  void aResetHealsTheFaultFirst() throws Exception {
    String hosts = "127.0.0.1 localhost\n";
    Result result =
        sandbox(
            BLACK_HOLE
                + """
                cp %s /run/mainstay/drill/heal.sh
                %s; echo "exit $?"
                ls /run/mainstay; ls /run/rules; grep drill /run/calls | sort -u
                """
                    .formatted(
                        input(Scripts.script("drill/heal")),
                        fed("nodes/remove/reset", hosts, "-", sha256(hosts))));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo(
            """
            healed
            exit 0
            drill.lock
            step.lock
            systemctl stop mainstay-drill-heal.service
            systemctl stop mainstay-drill-heal.timer
            """);
  }

  /** A master with fakes of the programs that the injection of a fault calls. */
  private static final String VICTIM =
      """
      for tool in systemd-run iptables; do cp /usr/local/bin/fake /usr/local/bin/$tool; done
      cat > /usr/local/bin/crictl <<'EOF'
      #!/bin/bash
      case $1 in ps) echo container ;; inspect) echo 4194399 ;; esac
      EOF
      cat > /usr/local/bin/etcdctl <<'EOF'
      #!/bin/bash
      echo '[{"Status":{"header":{"member_id":11,"raft_term":3},"leader":'$(cat /run/leader)',"isLearner":false}}]'
      EOF
      cat > /usr/local/bin/ss <<'EOF'
      #!/bin/bash
      echo 'LISTEN 0 128 127.0.0.1:6010 0.0.0.0:* users:(("sshd",pid=9,fd=8))'
      echo 'LISTEN 0 128 [::1]:6010 [::]:* users:(("sshd",pid=9,fd=7))'
      echo 'LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=1,fd=3))'
      echo 'LISTEN 0 128 [::]:2222 [::]:* users:(("sshd",pid=1,fd=4))'
      echo 'LISTEN 0 128 *:6443 *:* users:(("kube-apiserver",pid=3,fd=3))'
      EOF
      chmod 755 /usr/local/bin/*
      """;

  @Test
  void aBlackHoleLeavesEverySshPortReachable() throws Exception {
    Result result =
        sandbox(
            VICTIM
                + """
                unset SSH_CONNECTION
                %s; echo "exit $?"
                sed -n 's/.*DRILL-INPUT.*--dport //p' /run/calls
                sed -n 's/.*DRILL-OUTPUT.*--sport //p' /run/calls
                """
                    .formatted(fed("drill/strike", "heal", "master-black-hole", "50", "22022")));
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo(
            """
            striking
            exit 0
            22 -j RETURN
            2222 -j RETURN
            22022 -j RETURN
            22 -j RETURN
            2222 -j RETURN
            22022 -j RETURN
            """);
  }

  @Test
  void killsTheContainersOfAMasterOnceItsKubeletHasStopped() throws Exception {
    Result result =
        sandbox(
            VICTIM
                + """
                %s >> /run/calls; echo "exit $?"
                sed -n '/stop kubelet/,$p' /run/calls
                """
                    .formatted(fed("drill/strike", "heal", "master-down", "50", "22")));
    assertThat(result.out()).startsWith("exit 1\nsystemctl stop kubelet.service\nstriking\n");
    // 4194399 is above the largest possible process id
    assertThat(result.err()).contains("No such process");
  }

  @Test
  void refusesTheEtcdLeaderFaultOnAFollower() throws Exception {
    Result result =
        sandbox(
            VICTIM
                + """
                echo 22 > /run/leader; %s; echo "exit $?"; ls /run/mainstay
                """
                    .formatted(fed("drill/strike", "heal", "etcd-leader", "50", "22")));
    assertThat(result.out()).isEqualTo("exit 1\ndrill.lock\nstep.lock\n");
    assertThat(result.err())
        .isEqualTo(
            """
            mainstay-error: host-changed-during-run
            another member has become the etcd leader; no fault was injected
            """);
    assertThat(
            sandbox(
                    VICTIM
                        + """
                        echo 11 > /run/leader; %s; cat /run/mainstay/drill/fault
                        """
                            .formatted(fed("drill/strike", "heal", "etcd-leader", "50", "22")))
                .out())
        .isEqualTo("striking\netcd-leader\n");
  }

  @Test
  void nodeDownLeavesOnlySshFromOutsideTheClusterUntilItIsReverted() throws Exception {
    Result result =
        sandbox(
            """
            cp /usr/local/bin/fake /usr/local/bin/systemd-run
            ip link add host0 up type veth peer name peer0
            ip link set peer0 up
            ip address add 192.0.2.2/24 dev host0
            # The kernel rejects a datagram that a rule drops.
            send() { { echo > /dev/udp/192.0.2.3/9; } 2> /dev/null && echo sent || echo dropped; }
            SSH_CONNECTION='192.0.2.3 1 192.0.2.2 22' %1$s; send
            SSH_CONNECTION='192.0.2.1 1 192.0.2.2 22' %1$s; send
            nft list table inet mainstay-drill | grep -o 'tcp .port 22 accept'
            %2$s timer; send; nft list tables
            """
                .formatted(
                    fed(
                        "drill/strike",
                        "heal",
                        "node-down",
                        "50",
                        "22",
                        "192.0.2.2",
                        "192.0.2.3",
                        "2001:db8::3"),
                    script("drill/heal")));
    assertThat(result.out().lines())
        .as(result.err())
        .containsExactly(
            "sent",
            "striking",
            "dropped",
            "tcp dport 22 accept",
            "tcp sport 22 accept",
            "healed",
            "sent");
    assertThat(result.err()).contains("connects to this host from a node");
  }
}
