package dev.mainstay.features.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the backup script of a node with a stand-in for the agent. */
final class AgentScriptIT extends ScriptSandbox {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "true",
        "mount -t tmpfs own 'my volumes/one'",
        "mv 'my volumes' disk; ln -s disk 'my volumes'"
      })
  void theAgentCannotLeaveAVolumeThroughALinkThatOthersStillFollow(String layout) throws Exception {
    Result result =
        sandbox(
            """
            set -e
            mkdir -p '/opt/my volumes/one' /var/lib/mainstay /usr/local/lib/mainstay/java/bin
            cd /opt; %s
            echo '/opt/my volumes' > /var/lib/mainstay/volume-parents
            echo RESTIC_PASSWORD=secret > /etc/mainstay/volume-backup.env
            echo host > /etc/file; echo volume > 'my volumes/one/file'; ln -s /etc 'my volumes/one/swapped'
            printf '#!/bin/sh\\ncd "/opt/my volumes/one"; cat file swapped/file; readlink swapped' > /usr/local/lib/mainstay/java/bin/java
            chmod +x /usr/local/lib/mainstay/java/bin/java
            %s now
            cat 'my volumes/one/swapped/file'
            """
                .formatted(layout, installed(Scripts.onHost("volumes/backup/volume-backup"))));

    assertThat(result.out()).as(result.err()).isEqualTo("volume\n/etc\nhost\n");
    assertThat(result.err()).contains("Too many levels of symbolic links");
  }
}
