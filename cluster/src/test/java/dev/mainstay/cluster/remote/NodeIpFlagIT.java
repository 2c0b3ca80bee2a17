package dev.mainstay.cluster.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

/** A kubelet's --node-ip with two addresses. */
final class NodeIpFlagIT extends ScriptSandbox {
  @Test
  void aMoveKeepsASecondAddressThatTheHostStillHas() throws Exception {
    assertThat(flagsAfterMove("ip address add 192.0.2.1/32 dev lo"))
        .isEqualTo("--node-ip=2001:db8::2,192.0.2.1 --v=2");
  }

  @Test
  void aMoveDropsASecondAddressThatTheHostHasLost() throws Exception {
    assertThat(flagsAfterMove("")).isEqualTo("--node-ip=2001:db8::2 --v=2");
  }

  @Test
  void aMoveDropsADeprecatedSecondAddress() throws Exception {
    assertThat(flagsAfterMove("ip address add 192.0.2.1/32 dev lo preferred_lft 0"))
        .isEqualTo("--node-ip=2001:db8::2 --v=2");
  }

  @Test
  void theKubeletWaitsForTheGivenSecondAddress() throws Exception {
    assertThat(flagAtStart("ip address add 2001:db8::7/128 dev lo nodad"))
        .endsWith("--node-ip=192.0.2.1,2001:db8::7");
  }

  @Test
  void theKubeletUsesAnotherAddressIfTheGivenOneDoesNotAppear() throws Exception {
    assertThat(flagAtStart("true")).endsWith("--node-ip=192.0.2.1,2001:db8::1");
  }

  /** The command {@code meanwhile} runs in place of each pause of the script. */
  private String flagAtStart(String meanwhile) throws Exception {
    Result result =
        sandbox(
            """
            ip address add 192.0.2.1/32 dev lo
            ip address add 2001:db8::1/128 dev lo nodad
            echo '{"node": "w1"}' > /etc/mainstay/node.json
            printf '# BEGIN mainstay demo\\n192.0.2.1 w1.demo.internal w1\\n' > /etc/hosts
            mkdir /var/lib/kubelet
            echo 'KUBELET_KUBEADM_ARGS=--node-ip=192.0.2.1,2001:db8::7' > /var/lib/kubelet/kubeadm-flags.env
            sleep() { %s; }
            export -f sleep
            %s dual-stack && cat /run/mainstay/node-ip.env
            """
                .formatted(meanwhile, installed(Scripts.onHost("hosts/files/ipv6"))));
    assertThat(result.err()).isEmpty();
    return result.out().strip();
  }

  private String flagsAfterMove(String preparation) throws Exception {
    Result result =
        sandbox(
            """
            ip address add 2001:db8::2/128 dev lo nodad
            %s
            mkdir /etc/default
            echo 'KUBELET_EXTRA_ARGS="--node-ip=2001:db8::1,192.0.2.1 --v=2"' > /etc/default/kubelet
            %s && . /etc/default/kubelet && echo "$KUBELET_EXTRA_ARGS"
            """
                .formatted(
                    preparation,
                    installed(
                        Scripts.assemble("# Needs: address-change\nuse_node_ip 2001:db8::2\n"))));
    assertThat(result.err()).isEmpty();
    return result.out().strip();
  }
}
