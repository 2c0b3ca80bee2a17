package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The life of add-ons on a cluster whose only node is a master. The tests build on each other. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AddonsE2E {
  private static final Cluster CLUSTER = new Cluster("addons", Program.here());
  private static final WebApp WEB = new WebApp(CLUSTER);
  private static final Path FILE = CLUSTER.playground.clusterFile();
  private static final String HELM =
      Pack.HELM_ON_MASTERS + " --kubeconfig /etc/kubernetes/admin.conf ";
  private static final String WORKER =
      "worker: {chart: charts/worker, namespace: jobs, secretValues: {token: {file: token}}, %s}";

  @BeforeAll
  static void createHost() throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(0), PlaygroundProgress.SILENT);
    WEB.provideFiles();
    Files.writeString(FILE.resolveSibling("token"), "first-token\n");
  }

  @AfterAll
  static void removeHost() {
    CLUSTER.down();
  }

  /** Lists the built-in add-ons, the web application and {@code others} in the cluster file. */
  private static void list(String... others) throws IOException {
    String subnet =
        CLUSTER.playground.hosts().getFirst().address().value().replaceFirst("[0-9]+$", "");
    CLUSTER.set(
        "addons",
        "{metrics-server: {}, local-storage: {}, load-balancer: {addresses: [%s200-%s210]}, ingress: {}, "
                .formatted(subnet, subnet)
            + "web: {chart: charts/web, images: [web.tar], values: {tolerations: [{operator:"
            + " Exists}]}}, "
            + String.join(", ", others)
            + "}");
  }

  private static String fails(int exit, String... arguments) {
    Result result = CLUSTER.mainstay(arguments);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result.out() + result.err();
  }

  private static String worker(String path) {
    return CLUSTER.kubectl("-n jobs get " + path);
  }

  @Test
  @Order(1)
  void aChartThatCannotBeRenderedFailsBeforeAnythingIsChanged() throws IOException {
    CLUSTER.set("addons", "{worker: {chart: charts/worker}}");
    assertThat(fails(3, "plan"))
        .contains("addons.worker: the chart cannot be rendered", "token is required");
    CLUSTER.set("addons", "{ingress: {values: {replica: 3}}}");
    assertThat(fails(3, "plan")).contains("addons.ingress", "'replica' not allowed");
    CLUSTER.set("addons", "{load-balancer: {addresses: [198.51.100.10]}}");
    assertThat(fails(10, "plan")).contains("[addresses-behind-router]");
  }

  @Test
  @Order(2)
  void oneApplyLeadsFromAnEmptyHostToARunningApplication() throws IOException {
    list(WORKER.formatted(""));
    assertThat(fails(10, "plan"))
        .contains(
            "install web 1.0.0 in the namespace default",
            "+ StatefulSet web",
            "+ CustomResourceDefinition things.example.test")
        .doesNotContain("addresses-behind-router");
    CLUSTER.applyTwice();
    WEB.store("stored");
    CLUSTER.kubectl("delete pod web-0 --grace-period 1");
    WEB.serves("stored");
    WEB.isIsolated();
    WEB.isMeasured();
    assertThat(CLUSTER.isHealthy().path("problems").toString()).doesNotContain("addons.");
  }

  @Test
  @Order(3)
  void driftIsShownAndRepairedWithoutGeneratingNewSecrets() {
    String password = worker("secret worker -o jsonpath='{.data.password}'");
    CLUSTER.kubectl("-n jobs scale deployment worker --replicas 0");
    CLUSTER.kubectl(
        "-n jobs patch secret worker -p '{\"stringData\": {\"password\": \"edited\"}}'");
    CLUSTER.kubectl("delete thing worker");
    assertThat(fails(10, "plan"))
        .contains(
            "ADDON_DRIFTED",
            "spec.replicas: 0 -> 1",
            "data.password: (hidden) -> (hidden)",
            "+ Thing worker (was deleted)")
        .doesNotContain(password);
    CLUSTER.applyTwice();
    assertThat(worker("secret worker -o jsonpath='{.data.password}'")).isEqualTo(password);
    assertThat(worker("deployment worker -o jsonpath='{.status.readyReplicas}'")).isEqualTo("1");
  }

  @Test
  @Tag("long")
  @Order(4)
  void aFailedOrKilledUpgradeLosesNothingAndTheNextApplyFinishes() throws IOException {
    Files.writeString(FILE.resolveSibling("token"), "second-token\n");
    list(WORKER.formatted("timeout: 8s, values: {image: 'example.test/missing:1', extra: true}"));
    assertThat(fails(10, "plan"))
        .contains(
            "image: \"example.test/web:1\" -> \"example.test/missing:1\"",
            "env[TOKEN].value: (hidden) -> (hidden)",
            "+ ConfigMap extra")
        .doesNotContain("first-token", "second-token");
    assertThat(fails(1, "apply", "--yes"))
        .containsPattern("pod jobs/worker-\\S+: container worker cannot start: ErrImageNeverPull");
    assertThat(worker("deployment worker -o jsonpath='{.status.readyReplicas}'")).isEqualTo("1");
    assertThat(CLUSTER.status().path("problems").toString())
        .contains("the Helm release has the status failed");

    list(WORKER.formatted("values: {image: 'example.test/missing:2'}"));
    Program.Running apply = CLUSTER.program.start(CLUSTER.with("apply", "--yes"));
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> worker("deployment worker -o yaml").contains("missing:2"));
    apply.kill();
    CLUSTER.on("m1", "pkill -KILL -x helm");

    list(WORKER.formatted("values: {greeting: repaired}"));
    assertThat(fails(10, "plan"))
        .contains("repair the interrupted release of worker", "- ConfigMap extra");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.on("m1", HELM + "-n jobs status worker")).contains("STATUS: deployed");
    assertThat(worker("pods -l app=worker -o yaml")).contains("repaired", "second-token");
    assertThat(worker("configmaps -o name")).doesNotContain("extra");
    for (Path run : CLUSTER.runs()) {
      assertThat(Files.readString(run.resolve("journal.jsonl")))
          .doesNotContain("-token\"", "first-token", "second-token");
    }
  }

  @Test
  @Order(5)
  void aRemovalMustBeConfirmedAndKeepsCrdsVolumesAndOtherReleases() throws IOException {
    CLUSTER.on(
        "m1",
        """
        mkdir -p /run/own/templates
        echo '{apiVersion: v2, name: own, version: 1.0.0}' > /run/own/Chart.yaml
        echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: own}}' > /run/own/templates/own.yaml
        """
            + HELM
            + "install own /run/own");
    Files.writeString(
        Files.createDirectories(FILE.resolveSibling("plain")).resolve("objects.yaml"),
        """
        {apiVersion: v1, kind: ConfigMap, metadata: {name: text, namespace: plain}, data: {template: "{{ .Values }}"}}
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: plain}}
        ---
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: unused, namespace: plain}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
        """);
    list("own: {manifests: plain}");
    assertThat(fails(6, "plan"))
        .contains("the Helm release default/own exists, but Mainstay did not install it");

    list("plain: {manifests: plain, wait: false}");
    assertThat(fails(10, "plan"))
        .contains(
            "remove worker from the namespace jobs",
            "+ ConfigMap goodbye (a delete hook of the chart)",
            "- Deployment worker",
            "= PersistentVolumeClaim worker (is kept)");
    assertThat(fails(6, "apply", "--yes")).contains("--remove worker");
    CLUSTER.succeeds("apply", "--yes", "--remove", "worker");
    CLUSTER.applyChangesNothing();
    assertThat(worker("deployments,secrets,things,pvc,configmaps -o name").lines())
        .as("the claim stays, and the chart's hook has run")
        .containsExactlyInAnyOrder(
            "persistentvolumeclaim/worker", "configmap/goodbye", "configmap/kube-root-ca.crt");
    CLUSTER.kubectl("get crd/things.example.test crd/gadgets.example.test configmap/own");
    assertThat(CLUSTER.kubectl("-n plain get configmap text -o jsonpath='{.data.template}'"))
        .isEqualTo("{{ .Values }}");
  }

  @Test
  @Tag("long")
  @Order(6)
  void anAddonReturnsToItsVolumeAndAllAddonsCanBeRemoved() throws IOException {
    String volume = worker("pvc worker -o jsonpath='{.spec.volumeName}'");
    list("plain: {manifests: plain, wait: false}", WORKER.formatted(""));
    CLUSTER.applyTwice();
    assertThat(worker("pvc worker -o jsonpath='{.spec.volumeName}'")).isEqualTo(volume);

    CLUSTER.kubectl("delete namespace plain");
    CLUSTER.kubectl("delete crd things.example.test");
    assertThat(fails(10, "plan"))
        .contains("+ Namespace plain", "+ CustomResourceDefinition things.example.test");
    CLUSTER.applyTwice();

    CLUSTER.set("addons", "");
    CLUSTER.succeeds(
        Stream.concat(
                Stream.of("apply", "--yes"),
                Stream.of(
                        "metrics-server",
                        "local-storage",
                        "load-balancer",
                        "ingress",
                        "web",
                        "worker",
                        "plain")
                    .map(name -> "--remove=" + name))
            .toArray(String[]::new));
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.on("m1", HELM + "list -A -q").lines()).containsExactly("own");
    CLUSTER.kubectl(
        "get crd/ipaddresspools.metallb.io crd/httproutes.gateway.networking.k8s.io namespace/plain"
            + " pvc/data-web-0");
    CLUSTER.isHealthy();
  }

  /** Nothing listens at the ACME server's address, so the order fails after the test challenge. */
  @Test
  @Tag("long")
  @Order(7)
  void aDomainRedirectsAndIsReservedAndItsChallengesReachTheMaster() throws IOException {
    String address = CLUSTER.playground.hosts().getFirst().address().value();
    CLUSTER.set("addons", "{ingress: {}}");
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.on(
        "m1",
        "echo '%s shop.example.test' >> /etc/hosts; systemd-run -q -u taken systemd-socket-activate -l 80 /bin/cat"
            .formatted(address));
    CLUSTER.set(
        "addons",
        "{ingress: {expose: nodes, https: {email: a@example.test, server:"
            + " 'https://127.0.0.1:1/dir', domains: [{name: shop.example.test, namespaces:"
            + " [shop]}]}}}");
    assertThat(fails(10, "plan")).containsPattern("systemd\\S* listens on port 80");
    CLUSTER.applyTwice();

    assertThat(
            Program.local(
                "curl",
                "-si",
                "--noproxy",
                "*",
                "-d",
                "item=tea",
                "-H",
                "Host: shop.example.test",
                "http://" + address + "/orders"))
        .contains(" 308 ", "Location: https://shop.example.test/orders");
    assertThat(
            CLUSTER.kubectl(
                "create ingress foreign --rule 'shop.example.test/*=web:80' 2>&1 || true"))
        .contains("reserves for other namespaces");
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(5))
        .untilAsserted(() ->
            assertThat(CLUSTER.status().path("problems").toString())
                .contains(
                    "ingress-port-taken",
                    "https-certificate-failing",
                    "127.0.0.1:1: connect: connection refused"));
  }
}
