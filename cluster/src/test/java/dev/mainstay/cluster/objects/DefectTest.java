package dev.mainstay.cluster.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class DefectTest {
  private static final String BINDING =
      """
      {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: b, uid: u, resourceVersion: "7"},
       roleRef: {kind: ClusterRole, name: %s}, subjects: [%s]}
      """;
  private static final String NODES = "{kind: Group, name: nodes}";
  private static final String ANN = "{kind: User, name: ann}";
  private static final String ROLE =
      "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: r}, rules:"
          + " %s}";
  private static final String RULE =
      "{apiGroups: [''], resources: [pods, nodes], verbs: [get, list]}";
  private static final String SERVICE =
      "{apiVersion: v1, kind: Service, metadata: {name: s, namespace: n, labels: {own: label}},"
          + " spec: {clusterIP: %s, ports: [%s]}}";
  private static final String UDP = "{name: dns, port: 53, protocol: UDP}";

  private static KubeObject object(String yaml) {
    return Manifests.parse(yaml, "").getFirst();
  }

  private static Optional<Defect> compare(String wanted, int status, String live) {
    KubeObject object = object(wanted);
    return Defect.of(
        object, ApiResponse.of(LiveObject.read(object), status, object(live).tree().toString()));
  }

  private static Defect defect(String wanted, String live) {
    return compare(wanted, 200, live).orElseThrow();
  }

  private static JsonNode written(Defect defect) {
    return JsonMapper.shared().readTree(defect.requests().getLast().body());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 401, 403, 429, 500, 504})
  void anObjectThatCannotBeReadIsNotMissing(int status) {
    String binding = BINDING.formatted("r", NODES);
    assertThat(compare(binding, status, BINDING.formatted("other", ""))).isEmpty();
    assertThat(compare(binding, 404, binding)).map(Defect::kind).contains(Defect.Kind.MISSING);
  }

  @Test
  void extraSubjectsAreNoDefectAndSurviveARepair() {
    String wanted = BINDING.formatted("r", NODES);
    assertThat(compare(wanted, 200, BINDING.formatted("r", ANN + ", " + NODES))).isEmpty();
    Defect defect = defect(wanted, BINDING.formatted("r", ANN));
    assertThat(defect).hasToString("the ClusterRoleBinding b does not include the Group nodes");
    assertThat(written(defect).path("subjects").findValuesAsString("name"))
        .containsExactly("ann", "nodes");
    assertThat(written(defect).at("/metadata/resourceVersion").asString()).isEqualTo("7");
  }

  @Test
  void theSubjectsOfAnotherRoleDoNotGetOurs() {
    Defect defect =
        defect(BINDING.formatted("admin", NODES), BINDING.formatted("view", ANN + ", " + NODES));
    assertThat(defect.requests()).extracting(ApiRequest::method).containsExactly("DELETE", "PATCH");
    assertThat(written(defect).path("subjects").findValuesAsString("name"))
        .containsExactly("nodes");
    assertThat(written(defect).path("metadata").propertyNames()).containsExactly("name");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{apiGroups: ['*'], resources: ['*'], verbs: ['*']}]",
        "[{apiGroups: [''], resources: [pods], verbs: [list, get, watch]}, {apiGroups: [apps, ''],"
            + " resources: [nodes], verbs: ['*']}]"
      })
  void aRoleMayGrantThePermissionsInAnotherWay(String rules) {
    assertThat(compare(ROLE.formatted("[" + RULE + "]"), 200, ROLE.formatted(rules))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "[{apiGroups: [apps], resources: ['*'], verbs: ['*']}]",
        "[{apiGroups: [''], resources: [pods, nodes], verbs: [get]}]",
        "[{apiGroups: [''], resources: [pods, nodes], resourceNames: [one], verbs: [get, list]}]"
      })
  void aLostPermissionIsAddedToTheRules(String rules) {
    String wanted = ROLE.formatted("[" + RULE + "]");
    Defect defect = defect(wanted, ROLE.formatted(rules));
    assertThat(defect.what()).contains("list pods");
    assertThat(written(defect).path("rules")).hasSize(rules.equals("null") ? 1 : 2);
    assertThat(compare(wanted, 200, written(defect).toString())).isEmpty();
  }

  @Test
  void onlyTheLostKeysOfAConfigMapAreWritten() {
    String map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: n}, data: {%s}}";
    String wanted = map.formatted("a: default, b: default");
    assertThat(compare(wanted, 200, map.formatted("a: own, b: own"))).isEmpty();
    assertThat(written(defect(wanted, map.formatted("a: own, b: ' ', c: own"))).path("data"))
        .isEqualTo(object(map.formatted("a: own, b: default, c: own")).tree().path("data"));
  }

  @Test
  void aServiceWithAnotherAddressIsRecreatedWithTheUsersFields() {
    Defect defect =
        defect(SERVICE.formatted("10.96.0.10", UDP), SERVICE.formatted("10.96.7.7", UDP));
    assertThat(defect.what()).isEqualTo("has the address 10.96.7.7 instead of 10.96.0.10");
    assertThat(defect.requests()).extracting(ApiRequest::method).containsExactly("DELETE", "PATCH");
    assertThat(written(defect).at("/metadata/labels/own").asString()).isEqualTo("label");
    assertThat(written(defect).at("/spec/clusterIP").asString()).isEqualTo("10.96.0.10");
  }

  @Test
  void aLostPortGetsItsNameBack() {
    Defect defect =
        defect(
            SERVICE.formatted("a", UDP),
            SERVICE.formatted("a", "{name: dns, port: 54, protocol: UDP}"));
    assertThat(written(defect).at("/spec/ports").findValuesAsString("name"))
        .containsExactly("udp-port-54", "dns");
  }

  @Test
  void anObjectThatIsBeingDeletedIsNotWritten() {
    String namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: n, %s}}";
    Defect defect = defect(namespace.formatted(""), namespace.formatted("deletionTimestamp: now"));
    assertThat(defect.kind()).isEqualTo(Defect.Kind.TERMINATING);
    assertThat(defect.requests()).isEmpty();
  }
}
