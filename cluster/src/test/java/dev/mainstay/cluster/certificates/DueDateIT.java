package dev.mainstay.cluster.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** An apply and the timer on the nodes must agree on when a certificate is due. */
final class DueDateIT extends ScriptSandbox {
  @Test
  void bothUseTheSameWindow() throws Exception {
    List<Long> validities =
        List.of(60L, 300L, 301L, 900L, 86_400L, 7_776_299L, 7_776_303L, 31_536_300L, 315_360_000L);
    String script =
        installed(
            Scripts.assemble(
                """
                # Needs: expiry
                for end; do renewal_window 0 $end 3; renewal_window 0 $end 20; done
                """));
    Iterator<Long> windows =
        sandbox(
                validities.stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(" ", script + " ", "")))
            .out()
            .lines()
            .map(Long::valueOf)
            .iterator();
    for (long validity : validities) {
      Instant end = Instant.ofEpochSecond(validity);
      Certificate certificate =
          new Certificate("", "", List.of(), List.of(), Instant.EPOCH, end, false, "");
      for (BiPredicate<Certificate, Instant> rule :
          List.<BiPredicate<Certificate, Instant>>of(
              DueDate.RULE::isDue, DueDate::isOverdueOfKubelet)) {
        Instant due = end.minusSeconds(windows.next());
        assertThat(rule.test(certificate, due.minusSeconds(1))).as("%d s", validity).isFalse();
        assertThat(rule.test(certificate, due.plusSeconds(1))).as("%d s", validity).isTrue();
      }
    }
  }
}
