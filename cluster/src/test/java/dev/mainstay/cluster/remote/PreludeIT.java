package dev.mainstay.cluster.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What all scripts share: complete input, and one step at a time on a host. */
final class PreludeIT extends ScriptSandbox {
  @Test
  void truncatedInputChangesNothing() throws Exception {
    String whole = new HostFile("/etc/mainstay/x", "600", "content").line();
    for (String name :
        List.of(
            "hosts/files/configure",
            "nodes/join/init",
            "nodes/join/join",
            "nodes/join/serve",
            "nodes/remove/reset",
            "steps/apply-manifest")) {
      Path cut = input(whole.substring(0, whole.length() - 4));
      Result result =
          sandbox(
              """
              %s %s x < %s; echo "exit $?"
              ls -A /etc/mainstay /run/mainstay /var/lib
              cat /run/calls /etc/hosts
              """
                  .formatted(script(name), sha256(whole), cut));
      assertThat(result.out())
          .describedAs(name)
          .isEqualTo(
              "exit 75\n/etc/mainstay:\n\n/run/mainstay:\n\n/var/lib:\n127.0.0.1 localhost\n");
      assertThat(result.err()).contains("the input did not arrive completely; nothing was changed");
    }
  }

  @Test
  void stepsOnOneHostWaitForEachOther() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /run/mainstay
            flock /run/mainstay/step.lock -c 'timeout 0.5 %1$s - - < %2$s'; echo "exit $?"
            ls /usr/local/bin/a 2> /dev/null
            %1$s - - < %2$s; echo "exit $?"; cat /usr/local/bin/a
            """
                .formatted(
                    script("hosts/delivery/receive"),
                    input(
                        "send %s 3 binary a /usr/local/bin/a\n\nplain 3\none"
                            .formatted(sha256("one")))));
    assertThat(result.out()).isEqualTo("exit 124\nexit 0\none");
  }
}
