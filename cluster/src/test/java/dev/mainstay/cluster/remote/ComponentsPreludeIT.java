package dev.mainstay.cluster.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

final class ComponentsPreludeIT extends ScriptSandbox {
  @Test
  void aCrashLoopIsSeenAlsoWhereTheSameManifestFailedBefore() throws Exception {
    Result result =
        sandbox(
            """
            mount -t tmpfs logs /var/log
            mkdir -p /var/log/pods/kube-system_etcd-m1_same/etcd
            cd /var/log/pods/kube-system_etcd-m1_same/etcd
            touch -d '3 minutes ago' 3.log 4.log . ..
            touch -d '1 minute ago' /run/swapped
            set -eu
            . %s
            watch_component etcd /run/swapped
            for start in 5 6 7; do
              touch $start.log
              rm $((start - 2)).log
              if component_ends; then echo "$start ends"; else echo "$start may serve"; fi
            done
            """
                .formatted(input(Scripts.assemble("# Needs: components\n"))));
    assertThat(result.out()).as(result.err()).isEqualTo("5 may serve\n6 may serve\n7 ends\n");
  }
}
