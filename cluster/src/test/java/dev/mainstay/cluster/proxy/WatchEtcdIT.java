package dev.mainstay.cluster.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WatchEtcdIT extends ScriptSandbox {
  /** The script queries the proxy after each answer until the sixth. HAProxy's state 2 is "up". */
  @ParameterizedTest
  @CsvSource({"0, 1", "2, 5"})
  void waitsForAnElectionOnlyIfOtherMastersAreReachable(int state, int queries) throws Exception {
    Result result =
        sandbox(
            """
            listen 127.0.0.1:2381 'RAFT NO LEADER'
            mkfifo /run/verdict
            cat > /usr/local/bin/socat <<'EOF'
            #!/bin/bash
            case $(cat) in
              show*) echo >> /run/queries; echo 1 others 1 m2 - %1$d; echo 1 others 2 m3 - %1$d ;;
              *'leader/self state maint') wc -l < /run/queries > /run/verdict ;;
            esac
            EOF
            chmod 755 /usr/local/bin/socat
            PATH=/usr/local/bin:$PATH %2$s &
            head -n 1 /run/verdict
            """
                .formatted(state, installed(Scripts.onHost("network/proxy/watch-etcd"))));
    assertThat(result.out()).as(result.err()).isEqualTo(queries + "\n");
  }
}
