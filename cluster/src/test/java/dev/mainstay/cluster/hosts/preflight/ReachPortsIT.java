package dev.mainstay.cluster.hosts.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

/** The scripts that test ports between hosts. */
final class ReachPortsIT extends ScriptSandbox {
  @Test
  void saysWhichPortsDoNotAnswer() throws Exception {
    saysWhichPortsDoNotAnswer("");
  }

  @Test
  void needsNoPerl() throws Exception {
    // the listener of the sandbox, which has started already, is written in it
    saysWhichPortsDoNotAnswer("mount --bind /dev/null $(readlink -f $(command -v perl))");
  }

  private void saysWhichPortsDoNotAnswer(String before) throws Exception {
    Result result =
        sandbox(
            """
            listen 127.0.0.1:7444
            listen 127.0.0.1:7445 reset
            %4$s
            read -r listener process ports < <(%1$s tcp/6443 tcp/7444 udp/8472)
            echo "$listener $ports"
            %2$s tcp/127.0.0.1/6443/listens tcp/127.0.0.1/7444/may tcp/127.0.0.1/7445/may udp/127.0.0.1/8472/listens
            echo "all answer"
            %2$s tcp/127.0.0.1/2379/may tcp/127.0.0.1/2380/listens udp/127.0.0.1/8473/listens
            %3$s $process
            while [ -e /proc/$process/exe ]; do :; done
            %2$s tcp/127.0.0.1/6443/listens
            """
                .formatted(
                    script("hosts/preflight/listen"),
                    script("hosts/preflight/reach"),
                    script("hosts/preflight/stop-listening"),
                    before));
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .isEqualTo(
            """
            listener tcp/6443 udp/8472
            all answer
            unreached tcp/127.0.0.1/2380
            unreached udp/127.0.0.1/8473
            unreached tcp/127.0.0.1/6443
            """);
  }

  @Test
  void triesMorePortsThanAProcessMayUsuallyOpen() throws Exception {
    Result result =
        sandbox(
            """
            read -r _ process _ < <(%2$s tcp/6443)
            ulimit -Sn 30
            %1$s $(printf 'tcp/127.0.0.1/6443/listens %%.0s' {1..60}) tcp/127.0.0.1/2380/listens
            ulimit -Hn 30
            %1$s $(printf 'tcp/127.0.0.1/6443/listens %%.0s' {1..60})
            kill $process
            """
                .formatted(script("hosts/preflight/reach"), script("hosts/preflight/listen")));
    assertThat(result.err()).isEmpty();
    assertThat(result.out()).isEqualTo("unreached tcp/127.0.0.1/2380\n");
  }

  @Test
  void saysWhichHostsCannotBeReached() throws Exception {
    Result result =
        sandbox(
            """
            ip route add prohibit 192.0.2.1
            ip link add far type dummy && ip address add 198.51.100.1/24 dev far && ip link set far up
            %s tcp/192.0.2.1/6443/may tcp/198.51.100.2/6443/may
            """
                .formatted(script("hosts/preflight/reach")));
    assertThat(result.out().lines())
        .containsExactlyInAnyOrder(
            "unreached tcp/192.0.2.1/6443", "unreached tcp/198.51.100.2/6443");
  }
}
