package dev.mainstay.server.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.nodes.details.NodeDetails;
import dev.mainstay.operations.json.LogsJson;
import dev.mainstay.server.http.Calls;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.storage.Documents;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NodePartsTest {
  private static String render(String part, Object view) {
    Reply.Body body =
        new Templates(_ -> false)
            .page("parts/" + part, Calls.of("ann", Role.OPERATOR, 0), view)
            .body();
    return ((Reply.Text) body).text();
  }

  @Test
  void logsStayTextAndOnlyTheDecisiveLineIsMarked() {
    LogsJson logs =
        new LogsJson(
            Stream.of("<b>starting</b>", "kubelet[7]: unknown flag: --wrong")
                .map(
                    text -> new LogsJson.Line("2026-12-31T03:00:00.000000Z", "m1", "kubelet", text))
                .toList(),
            false,
            List.of());
    assertThat(
            render(
                "nodeLogs", new NodePages.LogView(logs, List.of("unknown flag: --wr..."), false)))
        .contains("&lt;b&gt;starting", "--wrong</mark>")
        .containsOnlyOnce("<mark")
        .containsOnlyOnce("id=");
  }

  @Test
  void detailsShowConditionsResourcesAndPods() {
    NodeDetails.Space space = new NodeDetails.Space("/", 1_000_000_000, 4_000_000_000L);
    NodeDetails details =
        new NodeDetails(
            Optional.of(
                new NodeDetails.NodeObject(
                    List.of(
                        new NodeDetails.NodeCondition(
                            "DiskPressure",
                            "True",
                            "kubelet has disk pressure",
                            Optional.of(Instant.EPOCH))),
                    true,
                    List.of(),
                    Map.of("cpu", "2"))),
            Optional.of(new NodeDetails.HostUsage("6.1", 7200, 2, 0.5, space, List.of(space))),
            Optional.of(
                List.of(
                    new NodeDetails.NodePod("shop", "web", Optional.empty(), Optional.of(1L), 0))),
            List.of());
    assertThat(render("nodeDetails", Documents.read(Documents.write(details), NodeDetails.class)))
        .contains(
            "bad\">True", "is cordoned", "1.0 GB of 4.0 GB", "2 hours", "cpu 2", "not listed");
  }
}
