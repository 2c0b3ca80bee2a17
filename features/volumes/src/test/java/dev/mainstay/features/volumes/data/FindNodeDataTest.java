package dev.mainstay.features.volumes.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.ssh.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.json.JsonMapper;

/** The node w1 was last heard on the 10th. */
final class FindNodeDataTest {
  private final FakeHosts hosts = new FakeHosts();
  private final Map<String, List<Object>> objects = new LinkedHashMap<>();

  FindNodeDataTest() {
    hosts.api.answer("GET .*", this::list);
    add("nodes", "{metadata: {name: w2, labels: {disk: ssd, os: linux}}}");
  }

  /** Each key of {@code objects} with a dot is a custom resource, which is stored as v2. */
  private String list(ApiRequest request) {
    String path = request.toString();
    String resource =
        path.replaceFirst("GET /apis/(.+[.].+)/v2/(.+)", "$2.$1").replaceFirst(".*/", "");
    List<?> items =
        resource.equals("customresourcedefinitions")
            ? objects.keySet().stream()
                .filter(name -> name.contains("."))
                .filter(name ->
                    !request.path().contains("fieldSelector")
                        || request.path().contains("name=" + name))
                .map(FindNodeDataTest::definition)
                .toList()
            : objects.getOrDefault(resource, List.of());
    return JsonMapper.shared().writeValueAsString(Map.of("items", items));
  }

  private static Object definition(String name) {
    String[] parts = name.split("[.]", 2);
    return new Load(LoadSettings.builder().build())
        .loadFromString(
            """
            metadata: {name: %s}
            spec:
              group: %s
              names: {plural: %s}
              versions: [{name: v1, served: true}, {name: v2, served: true, storage: true}, {name: v3, served: true}]
            """
                .formatted(name, parts[1], parts[0]));
  }

  private void add(String resource, String yaml) {
    objects
        .computeIfAbsent(resource, _ -> new ArrayList<>())
        .add(new Load(LoadSettings.builder().build()).loadFromString(yaml));
  }

  private void addNode(String taints) {
    add(
        "nodes",
        """
        metadata: {name: w1, labels: {id: n1, os: linux, topology.kubernetes.io/zone: c}}
        spec: {taints: [%s]}
        status: {conditions: [{type: Ready, lastHeartbeatTime: '2026-01-10T00:00:00Z'}]}
        """
            .formatted(taints));
  }

  private void addVolume(String source, String rule) {
    add(
        "persistentvolumes",
        "{metadata: {name: pv1}, spec: {%s: {}, claimRef: {namespace: shop, name: data}%s}}"
            .formatted(
                source,
                rule.isEmpty()
                    ? ""
                    : ", nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{%s}]}]}}"
                        .formatted(rule)));
  }

  private void addClaim(String annotations) {
    add(
        "persistentvolumeclaims",
        """
        metadata: {name: data, creationTimestamp: '2026-01-01T00:00:00Z', annotations: {%s}}
        """
            .formatted(annotations));
  }

  private void addPod(String node, String day) {
    add(
        "pods",
        """
        metadata: {name: db, creationTimestamp: '2026-01-%sT00:00:01Z'}
        spec: {nodeName: %s, volumes: [{persistentVolumeClaim: {claimName: data}}]}
        """
            .formatted(day, node));
  }

  private List<Loss> find() {
    return new FindVolumeData(new RemoteScripts(hosts), Fixture.spec(2, 0).masters())
        .on(new KubernetesName("w1"));
  }

  private String found() {
    return Loss.join(find());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          local    | kubernetes.io/hostname      | In    | w1     | false | true
          hostPath | kubernetes.io/hostname      | In    | w1     | true  | true
          csi      | topology.topolvm.io/node    | In    | w1     | false | true
          csi      | linbit.com/hostname         | In    | w2, w1 | true  | true
          local    | id                          | In    | n1     | true  | true
          local    | kubernetes.io/hostname      | In    | w2     | false | false
          local    | disk                        | In    | ssd    | true  | false
          csi      | topology.kubernetes.io/zone | In    | c      | true  | false
          csi      | os                          | In    | linux  | true  | false
          csi      | kubernetes.io/hostname      | NotIn | w1     | true  | false
          """)
  void aVolumeIsLocalIfItsAffinityPicksTheNode(
      String source, String key, String operator, String values, boolean hasNode, boolean isLocal) {
    if (hasNode) {
      addNode("");
    }
    addVolume(source, "key: %s, operator: %s, values: [%s]".formatted(key, operator, values));
    addClaim("");

    assertThat(found()).isEqualTo(isLocal ? "the local volume shop/data" : "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # the Node | first node | its pod's node and day | result
          worker  | '' | w1 | 05 | the hostPath volume shop/data
          deleted | w1 | w2 | 11 | the hostPath volume shop/data
          worker  | '' | w2 | 11 | possibly the hostPath volume shop/data
          worker  | '' | '' | '' | possibly the hostPath volume shop/data
          deleted | '' | w2 | 05 | possibly the hostPath volume shop/data
          worker  | '' | w2 | 05 | ''
          deleted | '' | w2 | 01 | ''
          worker  | w2 | w2 | 11 | ''
          master  | '' | w2 | 11 | ''
          """)
  void aHostPathVolumeCountsUnlessItIsKnownToBeElsewhere(
      String node, String firstNode, String podNode, String day, String expected) {
    if (!node.equals("deleted")) {
      addNode(node.equals("master") ? "{key: node-role.kubernetes.io/control-plane}" : "");
    }
    addVolume("hostPath", "");
    addClaim(firstNode.isEmpty() ? "" : "volume.kubernetes.io/selected-node: " + firstNode);
    if (!podNode.isEmpty()) {
      addPod(podNode, day);
    }

    assertThat(found()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas.longhorn.io                  | spec: {nodeID: w1}                       | Longhorn replicas
          replicas.longhorn.io                  | spec: {nodeID: w2}                       | ''
          replicas.longhorn.io                  | status: {ownerID: w1}                    | ''
          volumes.longhorn.io                   | spec: {nodeID: w1}                       | ''
          diskpools.openebs.io                  | spec: {node: w1}                         | a Mayastor pool
          logicalvolumes.topolvm.io             | spec: {nodeName: w1}                     | TopoLVM volumes
          resources.internal.linstor.linbit.com | spec: {node_name: W1, resource_flags: 0} | LINSTOR replicas
          resources.internal.linstor.linbit.com | spec: {node_name: W1, resource_flags: 4} | ''
          zfsvolumes.zfs.openebs.io             | spec: {ownerNodeID: w1}                  | objects of zfsvolumes.zfs.openebs.io
          directpvvolumes.directpv.min.io       | status: {nodeName: w1}                   | objects of directpvvolumes.directpv.min.io
          blockaffinities.crd.projectcalico.org | spec: {node: w1}                         | ''
          """)
  void storageSystemsNameTheNodeInTheirResources(String resource, String object, String expected) {
    add(resource, object);
    add(resource, object);

    assertThat(found()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          rook-ceph-osd            | w1 | /dev          | false | a Rook OSD
          rook-ceph-osd            | w2 | /var/lib/rook | false | ''
          rook-ceph-crashcollector | w1 | /var/lib/rook | false | ''
          db                       | w1 | /srv/db       | false | the directory /srv/db of shop/db
          db                       | w1 | /srv/db       | true  | ''
          agent                    | w1 | /var/log/pods | false | ''
          """)
  void aPinnedWorkloadOutlastsItsPods(
      String app, String node, String path, boolean readOnly, String expected) {
    add(
        "deployments",
        """
        metadata: {namespace: shop, name: db, labels: {app: %s}}
        spec:
          template:
            spec:
              nodeSelector: {kubernetes.io/hostname: %s}
              volumes: [{name: v, hostPath: {path: %s}}]
              containers: [{volumeMounts: [{name: v, readOnly: %s}]}]
        """
            .formatted(app, node, path, readOnly));

    assertThat(found()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ReplicaSet | w1 | /srv/db       | ''     | false | w1:/srv/db
          Job        | w1 | /srv/db       | ''     | false | w1:/srv/db
          ReplicaSet | w2 | /srv/db       | ''     | false | ''
          ReplicaSet | w1 | /srv/db       | ''     | true  | ''
          ReplicaSet | w1 | /var/log/pods | ''     | false | ''
          ReplicaSet | w1 | /srv/db.sock  | Socket | false | ''
          DaemonSet  | w1 | /srv/db       | ''     | false | ''
          Node       | w1 | /var/lib/etcd | ''     | false | ''
          """)
  void aWritableHostPathIsDataUnlessItsPodRunsOnEveryNode(
      String owner, String node, String path, String type, boolean readOnly, String expected) {
    add(
        "pods",
        """
        metadata:
          {namespace: shop, name: db-5f-x, generateName: db-5f-, labels: {pod-template-hash: 5f},
           ownerReferences: [{kind: %s, name: db-5f}]}
        spec:
          nodeName: %s
          volumes: [{name: v, hostPath: {path: %s, type: '%s'}}]
          containers: [{volumeMounts: [{name: v, readOnly: %s}]}]
        """
            .formatted(owner, node, path, type, readOnly));

    assertThat(find().stream().map(Loss::name).findFirst().orElse("")).isEqualTo(expected);
    assertThat(found()).isEqualTo(expected.isEmpty() ? "" : "the directory /srv/db of shop/db");
  }

  @ParameterizedTest
  @CsvSource({"Delete, w1, true", "Retain, w1, false", "Delete, w2, false"})
  void aDeletedClaimEndsWithItsPodEvenIfItsVolumeMoves(String policy, String node, boolean isLost) {
    add(
        "persistentvolumes",
        "{metadata: {name: pv1}, spec: {csi: {}, persistentVolumeReclaimPolicy: %s, claimRef: {namespace: shop, name: data}}}"
            .formatted(policy));
    add("persistentvolumeclaims", "metadata: {namespace: shop, name: data, deletionTimestamp: x}");
    add(
        "pods",
        "{metadata: {namespace: shop, name: db}, spec: {nodeName: %s, volumes: [{persistentVolumeClaim: {claimName: data}}]}}"
            .formatted(node));

    assertThat(
            new FindVolumeData(new RemoteScripts(hosts), Fixture.spec(2, 0).masters())
                .on(new KubernetesName("w1"), Set.of(ClaimName.parse("shop/data"))))
        .map(Loss::name)
        .isEqualTo(isLost ? List.of("shop/data") : List.of());
  }

  @Test
  void anyFailedQueryIsUnknown() {
    addVolume("hostPath", "");
    add("replicas.longhorn.io", "spec: {}");
    assertThat(find()).isEmpty();

    for (String resource :
        List.of(
            "nodes",
            "persistentvolumes",
            "persistentvolumeclaims",
            "pods",
            "deployments",
            "statefulsets",
            "customresourcedefinitions",
            "replicas")) {
      for (int status : List.of(0, 403, 404, 500)) {
        hosts.api.answer("GET .*/" + resource, status, "{\"items\": []}");
        assertThatThrownBy(this::find).as(resource).isInstanceOf(Failure.class);
      }
      for (String body : List.of("", "{}", "{\"it")) {
        hosts.api.answer("GET .*/" + resource, 200, body);
        assertThatThrownBy(this::find).as(resource).isInstanceOf(Failure.class);
      }
      hosts.api.answer("GET .*", this::list);
      assertThat(find()).isEmpty();
    }
    for (Output broken : List.of(new Output(1, "", "timeout"), new Output(0, "", ""))) {
      hosts.answer("api/read", broken);
      assertThatThrownBy(this::find).isInstanceOf(Failure.class);
    }
  }

  @Test
  void anotherMasterRespondsIfOneReportsAnError() {
    hosts.answer(
        "api/read",
        ran ->
            ran.node().equals("m1")
                ? new Output(0, "{}\n--500\n", "")
                : hosts.api.respond(ran.stdin()));
    add("replicas.longhorn.io", "spec: {nodeID: w1}");
    assertThat(found()).isEqualTo("Longhorn replicas");
  }
}
