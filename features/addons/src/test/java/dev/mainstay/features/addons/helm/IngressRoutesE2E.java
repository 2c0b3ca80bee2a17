package dev.mainstay.features.addons.helm;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.controller.acme.DomainState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The domains of the ingress with a real Traefik and ACME server. The tests build on each other.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@SuppressWarnings("NullAway.Init") // JUnit calls start first
final class IngressRoutesE2E {
  private static final String SHOP = "shop.example.test";
  private static final String BLOG = "blog.example.test";
  private static final String DOMAINS = SHOP + ", {name: " + BLOG + ", redirect: false}";
  private static final String RESERVED = "{name: " + SHOP + ", namespaces: [shop]}, " + BLOG;
  private static final String CHALLENGE = "/.well-known/acme-challenge/token";
  private static final String ANNOTATION = "traefik.ingress.kubernetes.io/router.";

  private RunningIngress ingress;

  @BeforeAll
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void start(@TempDir Path directory) throws IOException, InterruptedException {
    ingress = new RunningIngress(directory);
    ingress.startSurroundings();
    ingress.apply(DOMAINS, RunningIngress.ACME, "{}");
    ingress.restartTraefik();
  }

  @AfterAll
  void stop() {
    ingress.close();
  }

  /** The output of kubectl, also if it fails. */
  private String kubectl(String arguments) throws InterruptedException {
    return ingress.shell("{ kubectl " + arguments + "\n} 2>&1 || true");
  }

  private static String object(String fields) {
    return "create -f - << 'EOF'\n---\n{" + fields + "}\nEOF";
  }

  private static String route(String name, String spec) {
    return object(
        "apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: %s}, spec: {parentRefs: [{name: traefik, namespace: traefik}], %s}"
            .formatted(name, spec));
  }

  private void creates(String arguments) throws InterruptedException {
    assertThat(kubectl(arguments)).endsWith(" created");
  }

  /** The API server needs a moment to load a policy. */
  private void rejects(String arguments, String message) {
    String dryRun = arguments.replaceFirst("(?m)( <<|$)", " --dry-run=server$1");
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(kubectl(dryRun)).as(dryRun).contains(message));
  }

  @Test
  @Order(1)
  void aListedDomainRedirectsEvenWithoutACertificateUnlessItOptsOut() throws Exception {
    creates(
        "-n shop create ingress shop --rule '"
            + SHOP
            + "/*=app:80' --rule 'unlisted.example.test/*=app:80' --annotation "
            + ANNOTATION
            + "priority=999999999999999");
    creates("-n blog create ingress blog --rule '" + BLOG + "/*=app:80'");
    ingress.responds("https://" + SHOP, "200 shop");
    ingress.responds("http://" + BLOG, "200 blog");
    ingress.responds("http://unlisted.example.test", "200 shop");

    ingress.responds("'http://" + SHOP + "/a?b=c'", "301 https://" + SHOP + "/a[?]b=c.*");
    ingress.responds("-d item=tea http://" + SHOP + "/orders", "308 https://" + SHOP + "/orders.*");
    for (String header : List.of("X-Forwarded-Proto: https", "Host: SHOP.example.test.:80")) {
      ingress.responds("-H '" + header + "' http://" + SHOP, "301 https:.*");
    }
    // A load balancer checks this port.
    ingress.responds("http://" + SHOP + ":8080/ping", "200 OK");
    assertThat(ingress.problems()).isEmpty();
  }

  @Test
  @Order(2)
  void noRouteOfAUserGetsAChallenge() throws Exception {
    for (String name : List.of("shop", "blog")) {
      creates(
          "-n "
              + name
              + " "
              + route(
                  "greedy",
                  "hostnames: [%s.example.test], rules: [{matches: [{path: {type: Exact, value: %s}, method: GET}, {path: {type: RegularExpression, value: '^/([.]well-known/.*|greedy)$'}}], filters: [{type: RequestRedirect, requestRedirect: {hostname: greedy.test}}]}]"
                      .formatted(name, CHALLENGE)));
    }
    ingress.responds("http://" + BLOG + "/greedy", "302 http://greedy.test.*");
    for (String site : List.of("http://" + SHOP, "https://" + SHOP, "http://" + BLOG)) {
      ingress.responds(site + CHALLENGE, "503 .*");
    }
    for (String priority : List.of("priority=9223372036854774807", "Priority=0x7ffffffffffffc17")) {
      rejects(
          "-n shop create ingress first --rule '/*=app:80' --annotation " + ANNOTATION + priority,
          "priorities are reserved");
    }
    String own =
        "apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: own}, spec: {routes:"
            + " [{match: 'Host(`a.test`)', priority: %d}]}";
    rejects("-n shop " + object(own.formatted(1_000_000_000_000_000L)), "priorities are reserved");
    creates("-n shop " + object(own.formatted(100)));
  }

  @Test
  @Order(3)
  void aNewRecordGetsItsCertificateWhileTheResolverStillDeniesIt() throws Exception {
    assertThat(runAgent().lookupError()).isNotEmpty();
    ingress.shell("sed -i 's/admin 1/admin 2/; $a shop A 192.0.2.1\\nblog CNAME m1' zone");
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> ingress.shell("cat dns.log").contains("Successfully reloaded zone"));
    assertThat(ingress.shell("getent ahostsv4 " + SHOP + " || echo missing")).isEqualTo("missing");

    assertThat(ingress.runAgent().domains().values())
        .hasSize(2)
        .allMatch(
            domain -> domain.expires() > 0 && domain.addresses().equals(List.of("192.0.2.1")));
    await().atMost(Duration.ofSeconds(30)).until(() -> servedIssuer().contains("Pebble"));
  }

  private DomainState runAgent() throws InterruptedException {
    return requireNonNull(ingress.runAgent().domains().get(SHOP));
  }

  private String servedIssuer() throws InterruptedException {
    return ingress.shell(
        "openssl s_client -connect 192.0.2.1:443 -servername "
            + SHOP
            + " < /dev/null 2> /dev/null | openssl x509 -noout -issuer");
  }

  @Test
  @Order(4)
  void theAgentReachesOnlyItsOwnObjects() throws Exception {
    String agent = "--as mainstay:acme -n traefik ";
    assertThat(kubectl(agent + "get secret tls-" + SHOP)).contains("kubernetes.io/tls");
    assertThat(kubectl(agent + "get secret sh.helm.release.v1.ingress.v1")).contains("Forbidden");
    assertThat(kubectl(agent + "auth can-i update configmap/acme")).isEqualTo("no");
    String own = "only its own objects";
    rejects(agent + "create secret generic other", own);
    rejects(agent + "create configmap other", own);
    rejects(
        agent
            + object(
                "apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata:"
                    + " {name: acme-account, annotations: {kubernetes.io/service-account.name:"
                    + " traefik}}"),
        own);
    rejects(
        agent
            + object(
                "apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, metadata:"
                    + " {name: acme, labels: {kubernetes.io/service-name: traefik}}"),
        own);
  }

  @Test
  @Order(5)
  void aStagingServerKeepsAValidCertificateAndItsOwnIsReplaced() throws Exception {
    String read = "-n traefik get secret tls-" + SHOP + " -o jsonpath={.data}";
    String valid = kubectl(read);
    kubectl("-n traefik delete secret tls-" + BLOG);
    ingress.apply(DOMAINS, "https://staging.example.test:14000/dir", "{}");
    assertThat(runAgent().keepsOther()).isTrue();
    assertThat(kubectl(read)).isEqualTo(valid);
    String issuer = "-n traefik get secret tls-" + BLOG + " -o jsonpath={.metadata.annotations}";
    assertThat(kubectl(issuer)).contains("staging");

    ingress.apply(DOMAINS, RunningIngress.ACME, "{}");
    assertThat(runAgent().keepsOther()).isFalse();
    assertThat(kubectl(read)).isEqualTo(valid);
    assertThat(kubectl(issuer)).contains(RunningIngress.ACME);

    kubectl("-n traefik annotate secret tls-" + SHOP + " mainstay.dev/acme-server-");
    runAgent();
    assertThat(kubectl(read)).contains("tls.crt").isNotEqualTo(valid);
  }

  @Test
  @Order(6)
  void routesThatCompeteAreReportedUntilTheDomainNamesItsNamespaces() throws Exception {
    kubectl("delete -A --all httproutes");
    kubectl("-n shop delete ingress shop");
    String anyHost = "rules: [{backendRefs: [{name: app, port: 80}]}]";
    creates("-n blog " + route("any", anyHost));
    ingress.responds("https://" + SHOP, "200 blog");
    creates("-n shop create ingress shop --rule '" + SHOP + "/cart*=app:80'");
    assertThat(ingress.problems())
        .containsExactly(
            "routes-compete "
                + SHOP
                + ": routes of several namespaces serve it: HTTPRoute blog/any, Ingress shop/shop");

    creates("-n blog create ingress older --rule '*.example.test/older*=app:80'");
    ingress.apply(RESERVED, RunningIngress.ACME, "{}");
    ingress.responds("https://" + SHOP, "404 .*");
    ingress.responds("http://" + BLOG, "301 .*");
    assertThat(ingress.problems())
        .containsExactly(
            "route-not-allowed "
                + SHOP
                + ": routes outside of its `namespaces` serve it: Ingress blog/older");

    String reserved = "This route would serve " + SHOP;
    for (String host : List.of(SHOP, "*.example.test", "")) {
      rejects("-n blog create ingress new --rule '" + host + "/pay*=app:80'", reserved);
    }
    rejects("-n blog create ingress new --default-backend app:80", reserved);
    rejects(
        "-n blog create ingress new --rule 'a.test/a=app:80' --annotation '"
            + ANNOTATION
            + "pathmatcher=!Path'",
        reserved);
    rejects("-n blog " + route("new", anyHost), reserved);
    rejects("-n blog " + route("new", "hostnames: ['*.test'], " + anyHost), reserved);
    assertThat(kubectl("-n blog label ingress older a=b")).endsWith("labeled");
    kubectl("-n blog delete ingress older");
    creates("-n blog create ingress other --class other --rule '" + SHOP + "/*=app:80'");
    creates("-n blog create ingress higher --rule '*.test/*=app:80'");
    creates("-n blog " + route("named", "hostnames: [" + BLOG + "], " + anyHost));
    creates("-n shop " + route("named", "hostnames: [" + SHOP + "], " + anyHost));
    ingress.responds("https://" + SHOP, "200 shop");
    assertThat(ingress.problems()).isEmpty();

    creates(
        "-n shop create ingress same --rule 'same.test/a/*=app:80' --rule 'same.test/b=app:80'");
    creates(
        "-n blog "
            + route(
                "same",
                "hostnames: [same.test], rules: [{matches: [{path: {value: /a}}, {path: {value:"
                    + " /b}, method: PUT}]}]"));
    assertThat(ingress.problems())
        .containsExactly(
            "routes-compete same.test: routes of several namespaces have the path /a: HTTPRoute"
                + " blog/same, Ingress shop/same");
    kubectl("-n shop delete ingress same");
  }

  @Test
  @Order(7)
  void aSecretOfAnotherNamespaceIsReported() throws Exception {
    creates("-n shop create secret generic own");
    creates(
        "-n shop create ingress own --rule 'own.test/*=app:80,tls=own' --rule '"
            + SHOP
            + "/a=app:80,tls=unneeded'");
    creates("-n blog create ingress foreign --rule 'foreign.test/*=app:80,tls=own'");
    creates(
        "-n blog "
            + object(
                "apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: own},"
                    + " spec: {gatewayClassName: traefik, listeners: [{name: secure, protocol:"
                    + " HTTPS, port: 443, tls: {certificateRefs: [{name: own, namespace:"
                    + " shop}]}}]}"));
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(ingress.problems())
                .map(problem -> problem.replaceFirst(":.*", ""))
                .containsExactly(
                    "route-certificate-missing Ingress blog/foreign",
                    "route-certificate-missing Gateway blog/own"));
    kubectl("-n blog delete ingress/foreign gateway/own");
  }

  @Test
  @Order(8)
  void aDeletedRedirectIsReportedAndRestored() throws Exception {
    kubectl("-n traefik delete ingressroute redirect-to-https");
    ingress.responds("http://" + BLOG, "200 blog");
    assertThat(ingress.problems())
        .singleElement()
        .asString()
        .contains("missing: IngressRoute traefik/redirect-to-https");
    ingress.apply(RESERVED, RunningIngress.ACME, "{}");
    ingress.responds("http://" + BLOG, "301 .*");
  }

  @Test
  @Order(9)
  void aStartingTraefikServesNothingBeforeItHasTheRedirect() throws Exception {
    for (int i = 0; i < 5; i++) {
      ingress.restartTraefik();
      assertThat(
              ingress.shell(
                  """
                  : > codes
                  until grep -q 301 codes; do
                    curl -s --noproxy '*' --connect-to ::192.0.2.1: -w '\\n%{http_code}\\n' 'http://blog.example.test/?[1-100]' >> codes || true
                  done
                  grep -xE '200|301' codes | sort -u
                  """))
          .isEqualTo("301");
    }
  }

  @Test
  @Order(10)
  void extraArgumentsOverrideTheDefaultsAndATrustedProxyIsNotRedirected() throws Exception {
    assertThat(ingress.flags()).contains("websecure.transport.respondingTimeouts.readTimeout=1h");
    ingress.apply(
        BLOG,
        RunningIngress.ACME,
        "{extraArgs: [--entrypoints.web.forwardedheaders.trustedips=192.0.2.1,"
            + " --entrypoints.web.transport.respondingtimeouts.readtimeout=1s]}");
    ingress.restartTraefik();
    ingress.responds("http://" + BLOG, "301 .*");
    ingress.responds("-H 'X-Forwarded-Proto: https' http://" + BLOG, "200 blog");
    assertThat(ingress.shell("timeout 20 cat < /dev/tcp/192.0.2.1/80 && echo closed"))
        .isEqualTo("closed");
  }

  @Test
  @Order(11)
  void onlyAVersionWithThatFlagDeletesAliasesOfHeaders() throws Exception {
    String flag = "websecure.http.aliasHeadersStrategy=delete";
    ingress.apply(
        BLOG, RunningIngress.ACME, "{images: {traefik: 'example.test:5000/traefik:v3.7.11'}}");
    assertThat(ingress.flags()).doesNotContain(flag);
    ingress.apply(
        BLOG, RunningIngress.ACME, "{images: {traefik: 'example.test:5000/traefik:v3.7.12'}}");
    assertThat(ingress.flags()).contains(flag);
  }
}
