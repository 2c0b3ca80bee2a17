package dev.mainstay.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cli.Golden;
import dev.mainstay.features.drill.Drill;
import dev.mainstay.features.drill.Fault;
import dev.mainstay.features.drill.nodedown.Impact;
import dev.mainstay.features.drill.nodedown.Impact.Finding;
import dev.mainstay.features.drill.nodedown.Impact.Subject;
import dev.mainstay.features.drill.nodedown.NodeDownPlan;
import dev.mainstay.features.drill.nodedown.NodeDownReport;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.operations.DrillRequest;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.NodeDownJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NodeDownTextTest {
  private static final ClusterSpec SPEC = JsonTest.spec();

  private static NodeDownPlan.Choices choices(String url) {
    return DrillRequest.parseNodeDown(Optional.of("m2"), Optional.empty(), Optional.of(url), false);
  }

  private static Impact requests(Subject subject, Finding finding, int... failedAt) {
    return new Impact(
        subject,
        finding,
        IntStream.of(failedAt)
            .mapToObj(Duration::ofMillis)
            .map(at -> new Impact.Outage(at, at.plusMillis(200)))
            .toList(),
        170,
        "");
  }

  @Test
  void rendersEveryKindOfRow() throws Exception {
    NodeDownPlan plan =
        new NodeDownPlan(
            SPEC,
            choices("http://shop.example/"),
            FailoverSpec.DEFAULT.fastByDefault(),
            List.of("Volume shop/data: its data is only on this node"));
    NodeDownReport report =
        new NodeDownReport(
            plan,
            Instant.EPOCH,
            Duration.ofSeconds(34),
            Optional.of(Duration.ofMillis(1700)),
            Optional.empty(),
            List.of(
                requests(Subject.API_NEW, Finding.MEASURED, 100, 700),
                requests(Subject.API_OPEN, Finding.MEASURED),
                new Impact(
                    Subject.DNS, Finding.NOT_EXERCISED, List.of(), 170, "m2 runs no CoreDNS pod"),
                requests(Subject.SERVICE, Finding.MEASURED, 0, 200, 800, 1400, 1600, 2200),
                requests(Subject.URL, Finding.NOT_RECOVERED, 0, 33_000),
                new Impact(
                    Subject.DEPLOYMENT,
                    Finding.MEASURED,
                    List.of(new Impact.Outage(Duration.ZERO, Duration.ofMillis(33_900))),
                    0,
                    ""),
                new Impact(
                    Subject.STATEFULSET,
                    Finding.NOT_MEASURED,
                    List.of(),
                    0,
                    "it moves only with --fence")),
            List.of());
    Golden.check(
        "text/node-down.md", NodeDownText.plan(plan) + "\n\n" + NodeDownText.markdown(report));
    Golden.check("text/node-down.svg", NodeDownChart.of(report));
    Golden.check("json/node-down.json", Json.text(NodeDownJson.of(report)) + "\n");
  }

  @Test
  void rejectsUrlsThatItCannotRequest() {
    for (String url :
        List.of(
            "shop.example",
            "ftp://shop.example",
            "http://a b",
            "http://a:b@shop.example",
            "http://shop.example:70000")) {
      assertThatThrownBy(() -> choices(url)).isInstanceOf(Failure.Usage.class);
    }
  }

  @Test
  void otherDrillsMentionEvictionOnlyIfTheyLastLongEnough() {
    assertThat(danger(20)).doesNotContain("evicted");
    assertThat(danger(40)).contains("more than 30 s may be evicted");
  }

  private static String danger(int seconds) {
    return DrillRequest.danger(
        new Drill(
            SPEC,
            Fault.MASTER_BLACK_HOLE,
            List.of(SPEC.masters().getFirst()),
            Duration.ofSeconds(seconds)));
  }
}
