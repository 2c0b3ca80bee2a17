package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import org.junit.jupiter.api.Test;

final class ReceiveBackupIT extends ScriptSandbox {
  @Test
  void storesOnlyWholeFilesAndLeavesRoomOnTheDisk() throws Exception {
    Result result =
        sandbox(
            """
            printf whole | %1$s a.db 5 %2$s
            printf who | %1$s b.db 5 %2$s
            printf '' | %1$s a.db.pki 0 ''
            printf whole | %1$s c.db 1000000000000000 %2$s || echo refused
            cd /var/lib/mainstay/etcd-backups/inherited && stat -c '%%n %%a' *
            """
                .formatted(script("etcd/receive-backup"), HostFile.sha256("whole")));
    assertThat(result.out()).as(result.err()).isEqualTo("damaged\nrefused\na.db 600\n");
  }
}
