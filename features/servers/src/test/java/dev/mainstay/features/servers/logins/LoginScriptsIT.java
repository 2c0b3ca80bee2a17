package dev.mainstay.features.servers.logins;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoginScriptsIT extends ScriptSandbox {
  private static final String ACCOUNT =
      """
      echo 'ops:x:1234:1235::/opt/my home:/bin/bash' > /etc/passwd
      mkdir '/opt/my home'; keys='/opt/my home/.ssh/authorized_keys'; export SUDO_USER=ops
      """;

  @Test
  void readsTheKeysOfTheUserDataButNotItsHostKey() throws Exception {
    String userData =
        """
        #cloud-config
        {"ssh_keys":{"ed25519_private":"secret"},"users":[{"name":"ops","ssh_authorized_keys":["a","b \\"]"]}]}
        """;
    String out =
        sandbox(
                ACCOUNT
                    + """
                    mkdir -p /var/lib/cloud/instance "${keys%%/*}"; printf 'a\\n\\351' > "$keys"
                    cp %s /var/lib/cloud/instance/user-data.txt
                    %s user-data
                    """
                        .formatted(input(userData), script("servers/logins/read-keys")))
            .out();
    assertThat(out).doesNotContain("secret");
    assertThat(ReadKeys.parse(out)).isEqualTo(new AuthorizedKeys("a\né", List.of("a", "b \"]")));
  }

  @Test
  void writesOnlyOverWhatThePlanHasSeenAndKeepsLinksAndOwners() throws Exception {
    Result result =
        sandbox(
            ACCOUNT
                + """
                write() { %s "$(printf "$1" | base64)" "$(printf "$2" | base64)"; echo "$? $(cat "$keys") $(stat -Lc '%%u %%a' "$keys")"; }
                write '' one
                mv "$keys" /opt/shared; ln -s /opt/shared "$keys"; chmod 640 /opt/shared
                write one two
                write one two
                write one three
                cat /opt/shared
                """
                    .formatted(script("servers/logins/write-keys")));
    assertThat(result.out().lines())
        .containsExactly(
            "0 one 1234 600", "0 two 1234 640", "0 two 1234 640", "1 two 1234 640", "two");
    assertThat(result.err()).contains("has changed since the plan was made");
  }

  @Test
  void findsTheSourceAlthoughSudoHasRemovedTheVariable() throws Exception {
    assertThat(
            sandbox(
                    """
                    SSH_CONNECTION='198.51.100.7 4711 10.0.0.2 22' bash -c 'env -i bash -c "%1$s; :"; :'
                    SSH_CONNECTION='2001:db8::1 4711 2001:db8::2 22' %1$s
                    """
                        .formatted(script("servers/logins/source")))
                .out()
                .lines())
        .containsExactly("source 198.51.100.7", "source 2001:db8::1");
  }
}
