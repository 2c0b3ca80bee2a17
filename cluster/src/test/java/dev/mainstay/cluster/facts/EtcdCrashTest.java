package dev.mainstay.cluster.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.NodeName;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EtcdCrashTest {
  private static final NodeName M2 = new NodeName("m2");

  private static EtcdCrash crash(String line) {
    return EtcdCrash.parse(
        Base64.getEncoder().encodeToString(line.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void advisesTheRecoveryThatTheOtherMembersAllow() {
    EtcdCrash crash =
        crash("panic: assertion failed: Page expected to be: 7, but self identifies as 0\n");
    assertThat(crash.problem(M2, true, true).toString())
        .contains("etcd exits with: panic: assertion failed: Page expected", "apply --replace m2")
        .doesNotContain("etcd restore");
    assertThat(crash.problem(M2, false, true).advice()).contains("etcd recover", "etcd restore");
    assertThat(crash.problem(M2, false, false).advice())
        .contains("etcd restore")
        .doesNotContain("--replace");
  }

  @Test
  void quotesTheMessageAndTheErrorOfAStructuredLine() {
    EtcdCrash crash =
        crash(
            "{\"level\":\"fatal\",\"msg\":\"failed to read WAL\",\"error\":\"walpb: crc"
                + " mismatch\",\"stacktrace\":\"go.etcd.io/tls\"}");
    assertThat(crash.error()).isEqualTo("failed to read WAL: walpb: crc mismatch");
    assertThat(crash.isDataCorrupt()).isTrue();
  }

  @Test
  void neverAdvisesDiscardingDataWhenTheHostIsTheCause() {
    for (String error :
        List.of(
            "write /var/lib/etcd/member/wal/0.tmp: no space left on device",
            "open /var/lib/etcd/member/snap/db: permission denied",
            "tls: failed to find any PEM data",
            "listen tcp 0.0.0.0:2380: bind: address already in use")) {
      assertThat(
              crash("{\"level\":\"fatal\",\"error\":\"" + error + "\"}")
                  .problem(M2, true, true)
                  .toString())
          .contains(error)
          .doesNotContain("--replace", "restore");
    }
  }
}
