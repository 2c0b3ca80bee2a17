package dev.mainstay.features.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.controller.acme.AcmeState;
import dev.mainstay.controller.acme.Attempts;
import dev.mainstay.controller.acme.DomainState;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

final class IngressHealthTest {
  private static final Instant NOW = Instant.parse("2027-01-04T00:00:00Z");
  private static final Attempts IDLE = new Attempts(0, 0, false, "");
  private static final long LATER = NOW.plus(Duration.ofDays(20)).getEpochSecond();
  private static final List<String> EXPECTED =
      List.of("192.0.2.1", "192.0.2.2", PublicAddresses.canonical("2001:db8::1"));

  @TempDir Path directory;

  private static List<String> problems(
      long checked, long expires, Attempts attempts, String... addresses) {
    AcmeState state =
        new AcmeState(
            "",
            0,
            checked,
            Map.of(
                "a.example",
                new DomainState(
                    List.of(addresses), "Name or service not known", expires, false, attempts)));
    return texts(health(state, IngressSpec.DomainRules.DEFAULT));
  }

  private static List<Problem> health(AcmeState state, IngressSpec.DomainRules rules) {
    IngressSpec.Https https =
        new IngressSpec.Https(
            "a@b.example",
            List.of("a.example"),
            URI.create("https://staging.example/dir"),
            Optional.empty(),
            Map.of("a.example", rules));
    return new DomainHealth(https, EXPECTED, state, NOW).problems();
  }

  private static AcmeState stored(String certificate) {
    return AcmeState.of(
        JsonMapper.shared()
            .valueToTree(
                Map.of(
                    "data",
                    Map.of(
                        "state",
                        """
                        {"account": "", "busyUntil": 0, "checked": %d, "domains": {"a.example": {"addresses": ["192.0.2.1", "192.0.2.2"], "lookupError": "", %s,
                          "attempts": {"failures": 0, "next": 0, "awaitsRoute": false, "error": ""}}}}
                        """
                            .formatted(NOW.getEpochSecond(), certificate)))));
  }

  @Test
  void aCertificateOfAnotherServerIsReportedAndAnOlderStateStillOpens() {
    assertThat(health(stored("\"expires\": " + LATER), IngressSpec.DomainRules.DEFAULT)).isEmpty();
    assertThat(
            texts(
                health(
                    stored("\"keepsOther\": true, \"expires\": " + LATER),
                    IngressSpec.DomainRules.DEFAULT)))
        .containsExactly(
            "a.example keeps a certificate that staging.example has not issued, and that expires at"
                + " 2027-01-24T00:00:00Z");
  }

  @Test
  void aMissingCertificateNamesTheWayBackToHttp() {
    AcmeState missing = stored("\"expires\": 0");
    assertThat(health(missing, IngressSpec.DomainRules.DEFAULT))
        .singleElement()
        .asString()
        .contains("redirect: false");
    assertThat(health(missing, new IngressSpec.DomainRules(false, List.of())))
        .singleElement()
        .asString()
        .doesNotContain("redirect");
  }

  private static List<String> problems(String... addresses) {
    return problems(NOW.getEpochSecond(), LATER, IDLE, addresses);
  }

  private static List<String> texts(List<Problem> problems) {
    assertThat(problems).noneMatch(Problem::isError);
    return problems.stream().map(problem -> problem.where() + " " + problem.what()).toList();
  }

  @Test
  void recordsMustMatchInEachFamilyThatTheyHave() {
    assertThat(problems("192.0.2.1", "192.0.2.2")).isEmpty();
    assertThat(problems("192.0.2.1", "192.0.2.2", "2001:db8:0:0:0:0:0:1")).isEmpty();
    assertThat(problems("192.0.2.1")).containsExactly("a.example has no DNS record for 192.0.2.2");
    assertThat(problems("192.0.2.1", "192.0.2.2", "2001:db8::9"))
        .singleElement()
        .asString()
        .contains("resolves to 2001:db8:");
    assertThat(problems())
        .singleElement()
        .asString()
        .contains("does not resolve", "Name or service not known");
  }

  @Test
  void aFailedRenewalHasItsCauseBeforeTheCertificateExpires() {
    assertThat(
            problems(
                NOW.getEpochSecond(),
                LATER,
                new Attempts(1, LATER, false, "caa :: forbidden"),
                "192.0.2.1",
                "192.0.2.2"))
        .containsExactly(
            "a.example its certificate expires at 2027-01-24T00:00:00Z, and was not renewed: caa ::"
                + " forbidden");
  }

  @Test
  void anOldCheckIsNotHealth() {
    assertThat(problems(NOW.getEpochSecond() - 3600, 1, IDLE, "192.0.2.1", "192.0.2.2"))
        .containsExactly(
            "addons.ingress.https no master has checked the certificates since"
                + " 2027-01-03T23:00:00Z",
            "a.example has no valid certificate yet");
  }

  private ClusterSpec spec(String workers, String ingress) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.yaml"),
            "name: demo\nkubernetes: %s\nmasters: {m1: 192.0.2.11}\nworkers: {%s}\naddons: {ingress: {%s}}\n"
                .formatted(KubernetesVersion.DEFAULT, workers, ingress));
    ClusterFile.Decoded decoded = ClusterFile.read(file, directory);
    return decoded
        .spec()
        .orElseThrow(() -> new IllegalArgumentException(decoded.problems().toString()));
  }

  @Test
  void theSelectedNodesHaveThePublicAddresses() throws IOException {
    String workers =
        "w1: {address: 192.0.2.21, ssh: {address: 203.0.113.1}}, w2: {address: 192.0.2.22, labels:"
            + " {edge: a}, taints: ['edge:NoSchedule']}, w3: {address: 192.0.2.23, labels: {edge:"
            + " a}, taints: ['edge:NoExecute']}";
    ClusterSpec all =
        spec(workers, "expose: nodes, https: {email: a@example.com, domains: [Shop.Example.COM.]}");
    ClusterSpec edge = spec(workers, "expose: nodes, nodeSelector: {edge: a}");
    assertThat(PublicAddresses.records(all))
        .isEqualTo("\nThe ingress needs these DNS records:\n    shop.example.com  A  203.0.113.1");
    assertThat(PublicAddresses.records(spec("", "expose: nodes")))
        .isEqualTo("\nThe ingress listens at 192.0.2.11");
    assertThat(PublicAddresses.records(spec(workers, ""))).isEmpty();
    assertThat(PublicAddresses.change(all, all)).isEmpty();
    assertThat(PublicAddresses.change(spec(workers, ""), spec(workers, ""))).isEmpty();
    assertThat(PublicAddresses.change(spec(workers, ""), all).orElseThrow().what())
        .contains("no external address and no node ports");
    assertThat(PublicAddresses.change(all, edge).orElseThrow().what())
        .endsWith("add 192.0.2.22; remove 203.0.113.1");
    assertThat(
            PublicAddresses.changeOfServers(
                    edge, edge.workers(), List.of(new NodeName("w1"), new NodeName("w2")))
                .orElseThrow()
                .what())
        .endsWith("add the address of w2; remove 192.0.2.22");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          expose: provider | only to servers that Mainstay creates
          expose: nodes, nodeSelector: {a: b} | no node has the labels
          nodeSelector: {a: b} | this key needs `expose`
          https: {email: a@example.com, domains: ["*.example.com"]} | cert-manager
          https: {email: a@example.com, domains: ["https://example.com"]} | is not a DNS name
          https: {email: a@example.com, domains: [192.0.2.1]} | is not a DNS name
          https: {email: a@example.com, domains: []} | between 1 and 50
          https: {email: ../a@example.com, domains: [example.com]} | email address
          https: {domains: [example.com]} | email
          https: {email: a@example.com, domains: [{redirect: false}]} | name is missing
          https: {email: a@example.com, domains: [{name: a.example, namespaces: []}]} | names of namespaces
          https: {email: a@example.com, domains: [{name: a.example, namespaces: ["a'b"]}]} | names of namespaces
          https: {email: a@example.com, domains: [a.example, {name: A.example, redirect: false}]} | listed twice
          """)
  void aMistakeHasAClearError(String ingress, String message) {
    assertThatThrownBy(() -> spec("", ingress)).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          email: ops@example.com | true
          email: ops@Example.ORG | true
          email: NAME@YOUR-DOMAIN | true
          email: ops@example.net, server: "https://acme-staging-v02.api.letsencrypt.org/directory" | true
          email: ops@example.com, server: "https://acme.example.com/directory" | false
          email: ops@my-example.com | false
          """)
  void aContactThatLetsEncryptRejectsIsReported(String keys, boolean isRejected)
      throws IOException {
    assertThat(assess(spec("", "https: {domains: [a.example], " + keys + "}"), List.of()))
        .hasSize(isRejected ? 1 : 0)
        .allMatch(text -> text.contains("rejects the contact"));
  }

  private static List<String> assess(ClusterSpec spec, List<FakeHost> hosts) {
    return texts(
        new IngressFeature()
            .assess(
                new ClusterState(
                    spec,
                    spec,
                    Fixture.facts(
                        hosts.stream().map(FakeHost::facts).toList(), Optional.empty()))));
  }

  @Test
  void aProgramOnAPortOfTheIngressIsNamedOnTheNodesThatServeIt() throws IOException {
    ClusterSpec spec = spec("w1: 192.0.2.21, w2: 192.0.2.22", "expose: nodes");
    List<FakeHost> hosts =
        Stream.of("m1", "w1", "w2").map(name -> FakeHost.of(spec, name)).toList();
    hosts.forEach(host -> host.listeners.putAll(Map.of(80, "nginx", 22, "sshd")));
    // The preflight reports the empty host w2.
    hosts.subList(0, 2).forEach(host -> host.stage = Stage.PROVISIONED);
    assertThat(assess(spec, hosts))
        .containsExactly(
            "w1 nginx listens on port 80, but the ingress takes the connections to that port");
    assertThat(assess(spec("w1: 192.0.2.21, w2: 192.0.2.22", ""), hosts)).isEmpty();
  }

  private ClusterState running(ClusterSpec stored, ClusterSpec wanted) {
    return new ClusterState(
        wanted,
        wanted,
        Fixture.facts(
            List.of(
                FakeHost.of(stored, "m1")
                    .at(Stage.PROVISIONED, stored, Fixture.bundle(directory))
                    .facts()),
            Optional.of(Fixture.api(stored, Fixture.bundle(directory)))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "404 | redirected to HTTPS for a.example",
        "200 | ''",
        "500 | could not check the redirect to HTTPS"
      })
  void aPlanWarnsBeforeItFirstRedirectsAnExistingDomain(int status, String warning)
      throws Exception {
    String https = "https: {email: a@b.org, domains: [a.example, %s]}";
    ClusterState cluster =
        running(
            spec("", https.formatted("b.example")),
            spec("", https.formatted("{name: b.example, redirect: false}, new.example")));
    FakeHosts hosts = new FakeHosts();
    hosts.api.answer("GET .*/ingressroutes/redirect-to-https", status, "{}");
    assertThat(
            texts(
                new IngressFeature()
                    .review(
                        hosts,
                        PlanInput.ofStatus(cluster, (_, _) -> List.of()),
                        new Plan<>(List.of()))))
        .hasSize(warning.isEmpty() ? 0 : 1)
        .allMatch(text -> text.endsWith(warning));
  }

  @ParameterizedTest
  @CsvSource({"404, does not exist in its namespace", "500, could not check the ingress"})
  void theStatusChecksRoutesWithoutHttpsAndAFailedQueryIsNoMissingSecret(int status, String warning)
      throws Exception {
    FakeHosts hosts = new FakeHosts();
    hosts
        .api
        .answer("GET /apis/gateway.*", 404, "{}")
        .answer("GET .*/secrets/other.*", status, "{}")
        .list(
            "/apis/networking.k8s.io/v1/ingresses",
            """
            {"metadata": {"namespace": "shop", "name": "web"}, "spec": {"tls": [{"secretName": "other"}]}}
            """);
    ClusterSpec spec = spec("", "");
    assertThat(
            texts(
                new IngressFeature()
                    .statusProbe(hosts, Clock.fixed(NOW, ZoneOffset.UTC))
                    .finish(running(spec, spec), Duration.ZERO)
                    .problems()))
        .singleElement()
        .asString()
        .contains(warning);
  }

  @Test
  void anUnhealthyTargetHasItsCause() throws IOException {
    ClusterSpec spec =
        spec("w1: 192.0.2.21, w2: 192.0.2.22, w3: 192.0.2.23, w4: 192.0.2.24", "expose: nodes");
    TraefikPods pods =
        new TraefikPods(
            JsonMapper.shared()
                .readTree(
                    """
                    {"items": [
                      {"spec": {"nodeName": "w1.demo.internal"}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}},
                      {"spec": {"nodeName": "w2.demo.internal"}, "status": {"containerStatuses": [{"state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}}]}
                    """));
    assertThat(
            texts(
                new TargetHealth(spec, node -> !node.name().value().equals("w4"), pods).problems()))
        .zipSatisfy(
            List.of(
                "w2 .*not ready [(]CrashLoopBackOff[)]", "w3 .*no Traefik pod.*", "w4 .*not Ready"),
            (text, pattern) -> assertThat(text).matches(pattern));
  }
}
