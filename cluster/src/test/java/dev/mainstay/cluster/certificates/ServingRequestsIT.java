package dev.mainstay.cluster.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks requests that openssl has created. */
@Tag("openssl")
final class ServingRequestsIT {
  private static final ClusterSpec SPEC = Fixture.spec(1, 1);
  private static final String USER = "system:node:w1.demo.internal";
  private static final String OWN = "DNS:w1.demo.internal,IP:10.77.0.21";

  private static String request(String commonName, String names) throws Exception {
    Process openssl =
        new ProcessBuilder(
                "openssl",
                "req",
                "-new",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-keyout",
                "/dev/null",
                "-subj",
                "/O=system:nodes/CN=" + commonName,
                "-addext",
                "subjectAltName=" + names)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String pem = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    assertThat(openssl.waitFor()).isZero();
    return pem;
  }

  private CloudNames cloud = CloudNames.NONE;

  private List<String> objections(String user, String pem, String usage, String conditions) {
    FakeHost worker = FakeHost.of(SPEC, "w1");
    // what a host reports about itself must not be enough for the last three
    worker.local.addAll(List.of("fd00::21", "10.77.0.11", "10.96.0.1", "127.0.0.1"));
    String list =
        """
        {"items": [{"metadata": {"name": "csr-1"}, "status": {"conditions": [%s]},
          "spec": {"signerName": "kubernetes.io/kubelet-serving", "username": "%s", "usages": ["%s"], "request": "%s"}}]}
        """
            .formatted(
                conditions,
                user,
                usage,
                Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.US_ASCII)));
    return new ServingRequests(SPEC, Fixture.facts(List.of(worker.facts()), Optional.empty()))
        .with(cloud).pending(list).stream().map(ServingRequests.Pending::objection).toList();
  }

  private List<String> objections(String pem) {
    return objections(USER, pem, "server auth", "");
  }

  @Test
  void approvesARequestForTheNodesOwnNameAndAddresses() throws Exception {
    assertThat(objections(request(USER, OWN + ",IP:fd00::21"))).containsExactly("");
  }

  @Test
  void approvesWhatACloudControllerAddedUnlessSomethingElseIsKnownByIt() throws Exception {
    List<String> added = List.of("DNS:instance-21.cloud.example", "IP:203.0.113.21");
    List<String> taken =
        List.of(
            "DNS:shared.cloud.example",
            "DNS:kubernetes",
            "DNS:KUBERNETES",
            "DNS:api.demo.internal",
            "DNS:web.default.svc",
            "DNS:*.cloud.example",
            "IP:203.0.113.10",
            "IP:10.77.0.11",
            "IP:10.96.0.1");
    Map<String, Set<String>> listed = new HashMap<>();
    Stream.concat(added.stream(), taken.stream())
        .forEach(name -> listed.put(name, Set.of("w1.demo.internal")));
    listed.put(taken.getFirst(), Set.of("w1.demo.internal", "m1.demo.internal"));
    cloud =
        new CloudNames(listed, List.of("DNS:kubernetes", "DNS:*.demo.internal", "IP:203.0.113.10"));

    assertThat(objections(request(USER, OWN + "," + String.join(",", added)))).containsExactly("");
    for (String name :
        Stream.concat(taken.stream(), Stream.of("DNS:unlisted.cloud.example")).toList()) {
      assertThat(objections(request(USER, OWN + "," + name)).getFirst())
          .as(name)
          .endsWith("is not a name or address of w1");
    }

    String master = "system:node:m1.demo.internal";
    listed.put("IP:203.0.113.10", Set.of("m1.demo.internal"));
    cloud = new CloudNames(listed, List.of("IP:203.0.113.10"));
    assertThat(
            objections(
                master, request(master, "DNS:m1.demo.internal,IP:203.0.113.10"), "server auth", ""))
        .as("the public address of a master")
        .containsExactly("");
  }

  @Test
  void rejectsEveryOtherName() throws Exception {
    for (String name :
        List.of(
            "DNS:api.demo.internal",
            "DNS:m1.demo.internal",
            "IP:10.77.0.11",
            "IP:10.96.0.1",
            "IP:127.0.0.1",
            "IP:10.77.0.99",
            "URI:spiffe://x")) {
      assertThat(objections(request(USER, OWN + "," + name)).getFirst())
          .as(name)
          .endsWith("is not a name or address of w1");
    }
  }

  @Test
  void rejectsAnotherSubjectAnotherUsageAndMalformedRequests() throws Exception {
    String genuine = request(USER, OWN);
    assertThat(objections(request("system:node:m1.demo.internal", OWN)).getFirst())
        .startsWith("it has the unexpected subject");
    assertThat(objections(USER, genuine, "client auth", "").getFirst())
        .startsWith("it requests the unexpected key usages");
    assertThat(objections(genuine + genuine)).containsExactly("it is malformed");
    assertThat(objections(genuine.replaceFirst("\n.*\n", "\n"))).containsExactly("it is malformed");
  }

  @Test
  void ignoresRequestsOfOtherUsersAndThoseThatWereDenied() throws Exception {
    String genuine = request(USER, OWN);
    assertThat(objections("system:node:w9.demo.internal", genuine, "server auth", "")).isEmpty();
    assertThat(objections(USER, genuine, "server auth", "{\"type\": \"Denied\"}")).isEmpty();
  }
}
