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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which requests for a serving certificate a master approves by itself. */
final class RequestsScriptIT extends ScriptSandbox {
  private static final String W1 = "w1.demo.internal";
  private static final String OWN = "DNS:w1.demo.internal,IP:10.77.0.21";

  /** What w1 reports about itself must not be enough for any address but the first three. */
  private static final String REPORTED =
      Stream.of(
              "10.77.0.21",
              "fd00::21",
              "192.168.1.5",
              "10.77.0.11",
              "10.96.0.1",
              "10.111.255.255",
              "10.244.3.4",
              "fd00:96::1",
              "127.0.0.1",
              "203.0.113.10",
              "instance-21.cloud.example",
              "shared.cloud.example",
              "k8s.example.com",
              "web.default.svc",
              "fd00::11")
          .map(address -> W1 + " " + address + "\n")
          .collect(
              Collectors.joining(
                  "", "", "m1.demo.internal fd00::11\nm1.demo.internal shared.cloud.example"));

  private String preparation = "";

  /** One line for each list of names, which is empty if the request is approved. */
  private List<String> objections(String node, String subject, String... names) throws Exception {
    String judge =
        Scripts.assemble(
            """
            # Needs: upkeep/requests
            for names; do
              request /dev/null '/O=system:nodes/CN=system:node:%s' "subjectAltName=$names" > /run/request
              echo "$(serving_objection /run/request %s '%s' 10.96.0.0/12 10.244.0.0/16 fd00:96::/108)"
            done
            """
                .formatted(subject, node, REPORTED));
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + preparation
                + installed(judge)
                + " '"
                + String.join("' '", names)
                + "'");
    assertThat(result.err()).isEmpty();
    return result.out().lines().toList();
  }

  @Test
  void approvesTheNodesOwnNameAndAddresses() throws Exception {
    assertThat(objections(W1, W1, OWN, OWN + ",IP:fd00::21", "DNS:" + W1 + ",IP:192.168.1.5"))
        .containsExactly("", "", "");
  }

  @Test
  void rejectsEveryOtherName() throws Exception {
    String[] names =
        Stream.of(
                "DNS:api.demo.internal",
                "DNS:m1.demo.internal",
                "DNS:w1.demo.internal.example.com",
                "DNS:" + "a.".repeat(70) + "b",
                "IP:10.77.0.11",
                "IP:10.96.0.1",
                "IP:10.111.255.255",
                "IP:10.244.3.4",
                "IP:fd00:96::1",
                "IP:127.0.0.1",
                "IP:203.0.113.10",
                "IP:fd00::11",
                "IP:10.77.0.99",
                "URI:spiffe://x")
            .map(name -> OWN + "," + name)
            .toArray(String[]::new);
    assertThat(objections(W1, W1, names))
        .hasSameSizeAs(names)
        .containsOnly("it requests a name or address that does not belong to the node");
  }

  @Test
  void approvesANameFromTheCloudOnlyInAClusterWithACloudProvider() throws Exception {
    String added = OWN + ",DNS:instance-21.cloud.example";
    assertThat(objections(W1, W1, added)).doesNotContain("");

    preparation = "mkdir -p /etc/mainstay; touch /etc/mainstay/node-ip.sh\n";
    assertThat(objections(W1, W1, added)).containsExactly("");
    assertThat(
            objections(
                W1,
                W1,
                "DNS:shared.cloud.example",
                "DNS:k8s.example.com",
                "DNS:web.default.svc",
                "DNS:unlisted.cloud.example"))
        .hasSize(4)
        .doesNotContain("");
  }

  @Test
  void onlyAMasterMayHaveAnAddressOfTheApiServer() throws Exception {
    String names = OWN + ",IP:203.0.113.10";
    assertThat(objections(W1, W1, names)).doesNotContain("");

    preparation =
        "mkdir -p /etc/mainstay; echo 'server w1 ipv4@%s:6443' > /etc/mainstay/haproxy.cfg\n"
            .formatted(W1);
    assertThat(objections(W1, W1, names)).containsExactly("");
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
