package dev.mainstay.cluster.steps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

final class ConnectPeersIT extends ScriptSandbox {
  /** m2 answers, m3 does not, and etcd has given both up. */
  private static final String GIVEN_UP =
      """
      mkdir -p /etc/kubernetes/manifests
      touch /etc/kubernetes/manifests/etcd.yaml
      printf '127.0.0.2 m2.demo.internal\\n127.0.0.3 m3.demo.internal\\n' >> /etc/hosts
      cat > /usr/local/bin/etcdctl <<'EOF'
      #!/bin/bash
      echo 'a1, started, m1.demo.internal, https://m1.demo.internal:2380, https://m1.demo.internal:2379, false'
      echo 'b2, started, m2.demo.internal, https://m2.demo.internal:2380, https://m2.demo.internal:2379, false'
      echo 'c3, started, m3.demo.internal, https://m3.demo.internal:2380, https://m3.demo.internal:2379, false'
      EOF
      # closing the connections is what helps: here m2 then needs no help any more
      cat > /usr/local/bin/ss <<'EOF'
      #!/bin/bash
      echo "ss $*" >> /run/calls
      sed -i /m2/d /etc/hosts
      EOF
      chmod 755 /usr/local/bin/*
      listen 127.0.0.1:2381 $'HTTP/1.0 200 OK\\r\\n\\r\\netcd_network_active_peers{Local="a1",Remote="b2"} @STATE@\\netcd_network_active_peers{Local="a1",Remote="c3"} 0\\n'
      listen 127.0.0.2:2380
      """;

  @Test
  void closesTheConnectionsOfAMemberThatHasGivenUpALivingPeer() throws Exception {
    String run = GIVEN_UP + script("steps/connect-peers") + "; echo exit $?; grep ^ss /run/calls";
    assertThat(sandbox(run.replace("@STATE@", "0")).out())
        .isEqualTo(
            """
            etcd had lost its connection to m2.demo.internal
            exit 0
            ss -K dport = 2380
            ss -K sport = 2380
            """);
    assertThat(sandbox(run.replace("@STATE@", "1")).out()).isEqualTo("exit 0\n");
  }
}
