package dev.mainstay.cluster.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.fixture.TimerReview;
import dev.mainstay.cluster.remote.Scripts;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which requests for a serving certificate a master approves by itself. */
final class RequestsScriptIT extends ScriptSandbox {
  private static final String W1 = "w1.demo.internal";
  private static final String OWN = "DNS:w1.demo.internal,IP:10.77.0.21";

  /** One line for each list of names, which is empty if the request is approved. */
  private List<String> objections(String node, String subject, String... names) throws Exception {
    String judge =
        Scripts.assemble(
            TimerReview.SCRIPT
                + """
                for names; do
                  request /dev/null '/O=system:nodes/CN=system:node:%s' "subjectAltName=$names" > /run/request
                  echo "$(review %s '')"
                done
                """
                    .formatted(subject, node));
    Result result =
        sandbox(REAL_CERTIFICATES + installed(judge) + " '" + String.join("' '", names) + "'");

    assertThat(result.err()).isEmpty();
    return result.out().lines().map(TimerReview::objection).toList();
  }

  @Test
  void rejectsAnotherSubjectAndAnUnknownNode() throws Exception {
    assertThat(objections(W1, "m1.demo.internal", OWN))
        .containsExactly(
            "it has the unexpected subject CN=system:node:m1.demo.internal,O=system:nodes");
    assertThat(objections("w9.demo.internal", "w9.demo.internal", "DNS:w9.demo.internal"))
        .containsExactly("the node is not in the cluster file");
  }

  @Test
  void aRequestedNameCannotForgeAVerdict() throws Exception {
    assertThat(objections(W1, W1, OWN, OWN + ",DNS:a\rother w1"))
        .satisfiesExactly(
            genuine -> assertThat(genuine).isEmpty(),
            forged -> assertThat(forged).startsWith("it requests DNS:a?other w1"));
  }
}
