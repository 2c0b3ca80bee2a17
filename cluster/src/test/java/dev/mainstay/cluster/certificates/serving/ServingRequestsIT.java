package dev.mainstay.cluster.certificates.serving;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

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

  private List<String> objections(String user, String pem, String usage, String conditions) {
    FakeHost worker = FakeHost.of(SPEC, "w1");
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
        .pending(JsonMapper.shared().readTree(list).path("items").valueStream().toList()).stream()
            .map(ServingRequests.Pending::objection)
            .toList();
  }

  private List<String> objections(String pem) {
    return objections(USER, pem, "server auth", "");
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
