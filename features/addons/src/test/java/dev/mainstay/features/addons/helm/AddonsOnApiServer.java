package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.fixture.ApiServer;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.addons.objects.Drift;
import dev.mainstay.features.addons.objects.FieldChange;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * For tests that plan and apply add-ons with the real Helm. Every apply is compared with its plan.
 */
abstract class AddonsOnApiServer {
  private static final String COLLECTIONS =
      " $API/{api/v1/%1$s{configmaps,secrets,persistentvolumeclaims},apis/apps/v1/%1$sdeployments,apis/batch/v1/%1$sjobs,apis/autoscaling/v2/%1$shorizontalpodautoscalers,apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations,apis/apiextensions.k8s.io/v1/customresourcedefinitions}";

  static ApiServer server;

  @TempDir Path directory;
  AddonSupply supply = ApiServer.SUPPLY;

  /** The keys of each add-on in the cluster file. */
  final Map<String, String> addons = new LinkedHashMap<>();

  @BeforeAll
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  static void start(@TempDir Path logs) throws IOException {
    server = new ApiServer(logs);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void emptyCluster() throws InterruptedException {
    server.interference = UnaryOperator.identity();
    shell("cp -r '%s'/* .".formatted(Path.of("src/test/resources/charts").toAbsolutePath()));
    // Deleting CRDs as a collection would leave their objects in etcd.
    shell("kubectl delete crd --all");
    shell(
        "api -X DELETE"
            + COLLECTIONS.formatted("namespaces/{default,shop}/")
            + "?propagationPolicy=Background");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !shell("api $API/apis").contains("example.test"));
  }

  String shell(String commands) throws InterruptedException {
    return server.shell("cd '" + directory + "'\n" + commands);
  }

  String get(String object, String path) throws InterruptedException {
    return shell("kubectl get %s -o jsonpath='{%s}'".formatted(object, path));
  }

  void createCrd(String file) throws InterruptedException {
    awaitCrd(shell("kubectl apply -o name -f " + file).replaceAll("(?s).*/(\\w+).*", "$1"), true);
  }

  void deleteCrd(String plural) throws InterruptedException {
    shell("kubectl delete --ignore-not-found crd " + plural + ".example.test");
    awaitCrd(plural, false);
  }

  private void awaitCrd(String plural, boolean isServed) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> shell("api $API/apis/example.test/v1").contains('"' + plural + '"') == isServed);
  }

  void write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    Files.writeString(directory.resolve(name), text);
  }

  void writeChart(String name, String template) throws IOException {
    write(name + "/Chart.yaml", "{apiVersion: v2, name: " + name + ", version: 1.0.0}");
    write(name + "/templates/all.yaml", template);
  }

  static String configMap(String name, String data) {
    return "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: "
        + name
        + " }, data: {"
        + data
        + " }}\n";
  }

  /** A CRD whose objects have these {@code fields} in their spec. */
  static String crd(String kind, String fields) {
    return """
    ---
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: %1$ss.example.test}
    spec:
      group: example.test
      scope: Namespaced
      names: {kind: %2$s, plural: %1$ss}
      versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {%3$s}}}}}}]
    """
        .formatted(kind.toLowerCase(Locale.ROOT), kind, fields);
  }

  PlanCharts plan() throws InterruptedException {
    return plan(Optional.of(new ChartQueries(new RemoteScripts(server), server.node())));
  }

  PlanCharts plan(Optional<ChartQueries> queries) throws InterruptedException {
    StringBuilder file =
        new StringBuilder(
            "name: a\nkubernetes: "
                + KubernetesVersion.DEFAULT
                + "\nmasters: {m1: 192.0.2.1}\naddons:\n");
    addons.forEach((name, keys) -> file.append("  %s: {wait: false, %s}\n".formatted(name, keys)));
    ClusterFile.Decoded decoded =
        ClusterFile.decode(file.toString(), directory.resolve("cluster.yaml"), directory);
    assertThat(decoded.problems()).isEmpty();
    return new FindChartChanges(decoded.spec().orElseThrow(), supply, queries)
        .find(ApiServer.BUNDLE);
  }

  static List<ChartAction> actions(PlanCharts plan) {
    return Stream.concat(plan.removals().stream(), plan.installs().stream())
        .map(step -> (ChartAction) step.action())
        .toList();
  }

  static List<List<String>> signatures(PlanCharts plan) {
    return actions(plan).stream().map(ChartAction::signature).toList();
  }

  static List<String> lines(PlanCharts plan) {
    return actions(plan).stream()
        .flatMap(action -> action.diff().stream())
        .map(String::strip)
        .toList();
  }

  /**
   * Sets the keys of the add-on "app", and applies the cluster file. Returns the lines of the plan.
   */
  List<String> apply(String keys) throws InterruptedException {
    addons.put("app", keys);
    return apply();
  }

  List<String> apply() throws InterruptedException {
    return apply(plan());
  }

  /**
   * Checks that exactly the planned objects change, that no other field does, and that nothing is
   * left.
   */
  List<String> apply(PlanCharts plan) throws InterruptedException {
    Map<ObjectId, KubeObject> before = snapshot();
    run(plan);
    Map<ObjectId, KubeObject> after = snapshot();
    Map<ObjectId, List<ObjectChange>> planned =
        actions(plan).stream()
            .flatMap(action -> action.changes.stream())
            .filter(change -> change.effect() != ObjectChange.Effect.KEEP)
            .collect(Collectors.groupingBy(ObjectChange::id));
    assertThat(
            Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .filter(id -> !Objects.equals(before.get(id), after.get(id))))
        .as("the objects that changed; the plan was %s", lines(plan))
        .containsExactlyInAnyOrderElementsOf(planned.keySet());
    planned.forEach((id, changes) -> {
      assertThat(before.containsKey(id))
          .as("%s existed", id)
          .isEqualTo(changes.getFirst().effect() != ObjectChange.Effect.CREATE);
      assertThat(after.containsKey(id))
          .as("%s exists", id)
          .isEqualTo(changes.getLast().effect() != ObjectChange.Effect.DELETE);
      if (changes.size() == 1 && before.containsKey(id) && after.containsKey(id)) {
        assertThat(Drift.between(before.get(id), after.get(id)))
            .extracting(FieldChange::path)
            .as("the fields of %s; the plan was %s", id, lines(plan))
            .isSubsetOf(changes.getFirst().paths());
      }
    });
    PlanCharts next = plan();
    assertThat(actions(next)).as("the next plan: %s", lines(next)).isEmpty();
    return lines(plan);
  }

  static void run(PlanCharts plan) throws InterruptedException {
    for (ChartAction action : actions(plan)) {
      action.run(new RemoteScripts(server), server.node(), _ -> {});
    }
  }

  /** All objects of the kinds that the tests use, except for Helm's records. */
  Map<ObjectId, KubeObject> snapshot() throws InterruptedException {
    Map<ObjectId, KubeObject> objects = new HashMap<>();
    for (String line :
        shell(
                "api $API/api/v1/namespaces"
                    + COLLECTIONS.formatted("")
                    + " $(api $API/apis/example.test/v1 | grep -oP '\"name\":\"\\K\\w+' | sed"
                    + " \"s|^|$API/apis/example.test/v1/|\") --retry 3 -f")
            .lines()
            .toList()) {
      JsonNode list = JsonMapper.shared().readTree(line);
      for (KubeObject object :
          new ApiKind(
                  list.path("apiVersion").asString(),
                  list.path("kind").asString().replaceFirst("List$", ""),
                  "",
                  true)
              .itemsOf(list)) {
        ObjectNode tree = ((ObjectNode) object.tree()).without("status");
        tree.withObjectProperty("metadata")
            .put(
                "appliedByAddon",
                object.id().isCrd()
                    && tree.at("/metadata/managedFields").toString().contains("mainstay-addon"));
        tree.withObjectProperty("metadata").remove(List.of("managedFields", "resourceVersion"));
        if (!object.label("owner").equals("helm")
            && !object.id().namespace().equals("kube-system")) {
          objects.put(object.id(), object);
        }
      }
    }
    return objects;
  }
}
