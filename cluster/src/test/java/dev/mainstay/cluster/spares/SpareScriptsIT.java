package dev.mainstay.cluster.spares;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import org.junit.jupiter.api.Test;

final class SpareScriptsIT extends ScriptSandbox {
  @Test
  void deletesOldImagesAndLeavesANodeAlone() throws Exception {
    String configure =
        fed(
            "spares/configure",
            new HostFile(HostPaths.SPARE, "644", "{}\n").line(),
            "containerd",
            "bb");
    Result result =
        sandbox(
            """
            cp /usr/local/bin/{fake,crictl}
            mkdir /var/lib/mainstay
            printf 'aa etcd:1 -\\nbb etcd:2 -\\n' > /var/lib/mainstay/imported
            %s && %s
            grep -o 'rmi.*' /run/calls
            cat /var/lib/mainstay/imported
            touch /etc/mainstay/node.json
            %s || echo refused
            """
                .formatted(configure, script("spares/record"), configure));
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("identity {}\nrmi etcd:1\nbb etcd:2 -\nrefused\n");
  }
}
