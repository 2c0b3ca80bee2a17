package dev.mainstay.features.servers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

final class AwaitAddressIT extends ScriptSandbox {
  @Test
  void waitsForAPrivateInterfaceThatIsAttachedLate() throws Exception {
    Result result =
        sandbox(
            """
            ip link add private up type veth; ip route add 192.0.2.7/32 dev private
            { %s 192.0.2.7 && echo found; } &
            until pgrep -fx 'sleep 0.2' > /dev/null || ! kill -0 $!; do :; done
            echo attaching; ip address add 192.0.2.7/32 dev private
            wait $!
            """
                .formatted(script("servers/await-address")));
    assertThat(result.out().lines()).containsExactly("attaching", "found");
  }

  @Test
  void rebootsOnlyAServerThatIsNotANodeAndNoticesWhenItIsBack() throws Exception {
    Result result =
        sandbox(
            """
            ln -s fake /usr/local/bin/systemd-run
            %1$s; %2$s || echo waiting
            rm -r /run/mainstay; %2$s && echo back
            touch /etc/mainstay/stage; %1$s || echo refused
            grep -c 'systemctl reboot' /run/calls
            """
                .formatted(script("servers/reboot"), script("servers/rebooted")));
    assertThat(result.out().lines()).containsExactly("waiting", "back", "refused", "1");
  }
}
