package dev.mainstay.features.servers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

final class SshPortIT extends ScriptSandbox {
  @Test
  void configuresTheSocketUnitWhereSystemdListens() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /etc/ssh/sshd_config.d
            echo 'Include /etc/ssh/sshd_config.d/*.conf' > /etc/ssh/sshd_config
            %s 2222
            cat /etc/ssh/sshd_config.d/* /etc/systemd/system/ssh.socket.d/* /run/calls
            """
                .formatted(script("servers/ssh-port")));
    assertThat(result.out().lines())
        .containsSubsequence(
            "Port 2222",
            "ListenStream=",
            "ListenStream=2222",
            "systemctl daemon-reload",
            "systemctl restart ssh.socket");
  }

  @Test
  void addsThePortOnceAndBeforeAnyMatchBlock() throws Exception {
    Result result =
        sandbox(
            """
            mkdir /etc/ssh
            echo 'Match User backup' > /etc/ssh/sshd_config
            echo 'case $* in *.socket | *" ssh.service") exit 3 ;; esac' >> /usr/local/bin/systemctl
            %1$s 2222 && %1$s 2222
            cat /etc/ssh/sshd_config; tail -n 1 /run/calls
            """
                .formatted(script("servers/ssh-port")));
    assertThat(result.out().lines())
        .containsExactly("Port 2222", "Match User backup", "systemctl restart sshd.service");
  }
}
