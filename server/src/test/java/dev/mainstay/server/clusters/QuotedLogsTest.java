package dev.mainstay.server.clusters;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.EtcdCrash;
import dev.mainstay.model.NodeName;
import dev.mainstay.server.storage.Documents;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QuotedLogsTest {
  @Test
  void theMessageAboutACrashingEtcdLosesOnlyItsQuote() {
    String text =
        new EtcdCrash("bad \"flag\" \\n x").problem(new NodeName("m1"), true, true).what()
            + "\nAdvice.";
    String expected = "etcd exits with an error\nAdvice.";
    assertThat(QuotedLogs.removeFromText(text)).isEqualTo(expected);
    assertThat(QuotedLogs.removeFromJson(Documents.write(List.of(text, "next"))))
        .isEqualTo(Documents.write(List.of(expected, "next")));
  }

  @Test
  void theQuoteOfAnotherComponentIsRemovedToo() {
    assertThat(
            QuotedLogs.removeFromText("0 of 2 pods are ready, and CoreDNS exits with: [FATAL] x"))
        .isEqualTo("0 of 2 pods are ready, and CoreDNS exits with an error");
  }

  @Test
  void theLogOfAnUnreadyPodIsRemoved() {
    assertThat(QuotedLogs.removeFromText("is not ready, and logs: x"))
        .isEqualTo("is not ready, and logs an error");
  }
}
