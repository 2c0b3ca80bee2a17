package dev.mainstay.cluster.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.report.Metrics;
import dev.mainstay.controller.volumes.BackupMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the metrics and the alert rules with Prometheus's own promtool. */
@Tag("promtool")
final class MonitoringIT extends ScriptSandbox {
  private static final Path RULES = Path.of("../docs/examples/alerts.yaml");

  /** ./check finds or downloads it. */
  private static final String PROMTOOL = "\"${PROMTOOL:-promtool}\"";

  @Test
  void theRulesFireAsTheirTestsExpect() throws Exception {
    Path tests = Path.of("src/test/resources/alerts-test.yaml");
    Result result =
        sandbox(
            "%1$s check rules %2$s && %1$s test rules %3$s; echo $?"
                .formatted(PROMTOOL, RULES, tests));
    assertThat(result.out()).as(result.err()).endsWith("\n0\n");
    assertThat(Files.readString(tests))
        .contains(matches("(?<=alert: )\\w+").map(alert -> "alertname=\"" + alert + "\"").toList());
  }

  @Test
  void aNodeWritesValidMetricsForEveryRule() throws Exception {
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                mkdir -p /etc/systemd/system /var/lib/mainstay/renewal /var/lib/prometheus/node-exporter /run/mainstay/repair
                touch /etc/systemd/system/mainstay-renewal.timer /run/mainstay/repair/hosts.conflict
                echo '1700000000 failed no key' > /var/lib/mainstay/renewal/last-run
                issue apiserver ca @1700000000 @1800000000
                printf '#!/bin/sh\\necho masters,m2,,,,,,,,,,,,,,,,UP,; echo masters,m3,,,,,,,,,,,,,,,,DOWN,\\n' > /usr/local/bin/socat
                chmod 755 /usr/local/bin/socat
                %s
                tee /run/metrics < /var/lib/prometheus/node-exporter/mainstay-node.prom
                %s check metrics < /run/metrics
                """
                    .formatted(installed(Scripts.onHost("upkeep/metrics")), PROMTOOL));
    assertThat(result.err()).isEmpty();
    assertThat(result.out().replace("cluster=\"demo\",node=\"m1\"", ""))
        .contains(
            "mainstay_certificate_expiry_seconds{,file=\"/etc/kubernetes/pki/apiserver.crt\",kind=\"leaf\"}"
                + " 1800000000",
            "mainstay_certificate_due_seconds{,file=\"/etc/kubernetes/pki/apiserver.crt\",kind=\"leaf\"}"
                + " 1797408000",
            "mainstay_renewal_last_run_ok{} 0",
            "mainstay_proxy_backend_up{,master=\"m2\"} 1",
            "mainstay_proxy_backend_up{,master=\"m3\"} 0",
            "mainstay_repair_conflict{,what=\"hosts\"} 1");
    assertThat(
            result.out()
                + Scripts.onHost("etcd/etcd-backup")
                + BackupMetrics.text(Map.of(), _ -> Instant.EPOCH, 0)
                + Metrics.of(
                    new Settings("demo", "m1", "", "", 0, 0, 0, 0),
                    new dev.mainstay.controller.report.Report(0, 0, List.of(), Map.of(), Map.of()),
                    Instant.EPOCH))
        .contains(matches("mainstay_\\w+").toList());
  }

  private static Stream<String> matches(String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(RULES))
        .results()
        .map(MatchResult::group);
  }
}
