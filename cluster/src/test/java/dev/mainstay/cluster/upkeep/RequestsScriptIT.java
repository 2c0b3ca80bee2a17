package dev.mainstay.cluster.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which requests for a serving certificate a master approves by itself. */
final class RequestsScriptIT extends ScriptSandbox {
  private static final String W1 = "w1.demo.internal";
  private static final String OWN = "DNS:w1.demo.internal,IP:10.77.0.21";

  /** One line for each list of names, which is empty if the request is approved. */
  private List<String> objections(String node, String subject, String... names) throws Exception {
    String judge =
        Scripts.assemble(
            """
            # Needs: upkeep/requests
            for names; do
              request /dev/null '/O=system:nodes/CN=system:node:%s' "subjectAltName=$names" > /run/request
              echo "$(serving_objection /run/request %s '' 10.96.0.0/12 10.244.0.0/16 fd00:96::/108)"
            done
            """
                .formatted(subject, node));
    Result result =
        sandbox(REAL_CERTIFICATES + installed(judge) + " '" + String.join("' '", names) + "'");

    assertThat(result.err()).isEmpty();
    return result.out().lines().toList();
  }

  @Test
  void rejectsAnotherSubjectAndAnUnknownNode() throws Exception {
    assertThat(objections(W1, "m1.demo.internal", OWN)).containsExactly("it has the wrong subject");
    assertThat(objections("w9.demo.internal", "w9.demo.internal", "DNS:w9.demo.internal"))
        .containsExactly("the node is not in the cluster file");
  }

  @Test
  void readsAddressesAsJavaDoes() throws Exception {
    Random random = new Random(38);
    List<String> texts =
        new ArrayList<>(
            List.of("::", "::1", "fd00::", "1:2:3:4:5:6:7:8", "1:2:3:4:5:6::8", "0.9.10.255"));
    for (int count = 0; count < 40; count++) {
      String groups =
          IntStream.range(0, 8)
              .mapToObj(_ -> Integer.toHexString(random.nextBoolean() ? 0 : random.nextInt(65_536)))
              .collect(Collectors.joining(":"));
      texts.add(Address.parse(groups).map(Address::value).orElse(groups));
    }
    String script =
        Scripts.assemble("# Needs: upkeep/requests\nfor text; do address_hex $text; echo; done\n");
    assertThat(sandbox(installed(script) + " " + String.join(" ", texts)).out().lines())
        .containsExactlyElementsOf(
            texts.stream()
                .map(text ->
                    HexFormat.of()
                        .withUpperCase()
                        .formatHex(InetAddress.ofLiteral(text).getAddress()))
                .toList());
  }
}
