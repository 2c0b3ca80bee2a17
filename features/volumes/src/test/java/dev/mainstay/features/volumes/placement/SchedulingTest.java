package dev.mainstay.features.volumes.placement;

import static dev.mainstay.features.volumes.VolumeObjects.CLAIM;
import static dev.mainstay.features.volumes.VolumeObjects.claim;
import static dev.mainstay.features.volumes.VolumeObjects.node;
import static dev.mainstay.features.volumes.VolumeObjects.pod;
import static dev.mainstay.features.volumes.VolumeObjects.volume;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.VolumeObjects;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pod db-0 moves from w1 to w2. Its neighbor db-1 runs on w2, which shares a zone with w3. */
final class SchedulingTest {
  private static final String TERMS = "requiredDuringSchedulingIgnoredDuringExecution";

  private static String objection(String spec, String neighbor, String node) {
    return new Scheduling(
            List.of(
                node("w1", "zone: a", ""),
                node("w2", "zone: b, cores: '8'", node),
                node("w3", "zone: b", "")),
            List.of(
                pod("db-0", "w1", "data", spec.replace("TERMS", TERMS)),
                pod("db-1", "w2", "other", neighbor.replace("TERMS", TERMS))),
            List.of(),
            ClusterVolumes.of(
                List.of(volume("w1", "/data/a")),
                List.of(claim("")),
                List.of(),
                List.of(),
                List.of()))
        .objection(List.of(CLAIM), "w2")
        .orElse("none");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                      | ''  | ''                                         | none
          ''                                      | ''  | unschedulable: true                        | cordoned
          ''                                      | ''  | taints: [{key: gpu, effect: NoSchedule}]   | taint gpu
          ''                                      | ''  | taints: [{key: a, effect: PreferNoSchedule}] | none
          tolerations: [{key: gpu, operator: Exists}] | '' | taints: [{key: gpu, effect: NoExecute}] | none
          nodeSelector: {zone: a}                 | ''  | ''                                         | node selector
          nodeSelector: {zone: b}                 | ''  | ''                                         | none
          affinity: {nodeAffinity: {TERMS: {nodeSelectorTerms: [{matchExpressions: [{key: cores, operator: Gt, values: ["4"]}]}]}}} | '' | '' | none
          affinity: {nodeAffinity: {TERMS: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [w1]}]}]}}} | '' | '' | node affinity
          containers: [{resources: {requests: {cpu: 1500m}}}] | containers: [{resources: {requests: {cpu: 500m}}}] | '' | none
          containers: [{resources: {requests: {cpu: 1501m}}}] | containers: [{resources: {requests: {cpu: 500m}}}] | '' | more cpu
          initContainers: [{resources: {requests: {memory: "5e9"}}}] | '' | ''                         | more memory
          containers: [{resources: {requests: {example.com/gpu: "1"}}}] | '' | ''                    | more example.com/gpu
          containers: [{ports: [{hostPort: 80}]}] | containers: [{ports: [{hostPort: 80}]}] | ''     | host port 80
          affinity: {podAntiAffinity: {TERMS: [{topologyKey: zone, labelSelector: {matchLabels: {app: db}}}]}} | '' | '' | anti-affinity with shop/db-1
          affinity: {podAntiAffinity: {TERMS: [{topologyKey: zone, namespaces: [x], labelSelector: {}}]}} | '' | '' | none
          '' | affinity: {podAntiAffinity: {TERMS: [{topologyKey: zone, labelSelector: {}}]}} | ''    | anti-affinity
          affinity: {podAffinity: {TERMS: [{topologyKey: zone, labelSelector: {matchLabels: {app: db}}}]}} | '' | '' | none
          affinity: {podAffinity: {TERMS: [{topologyKey: zone, labelSelector: {matchLabels: {app: web}}}]}} | '' | '' | an affinity
          topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: db}}}] | '' | '' | spread constraint
          topologySpreadConstraints: [{topologyKey: zone, maxSkew: 2, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: db}}}] | '' | '' | none
          containers: [{ports: [{hostPort: 80, hostIP: 192.0.2.1}]}] | containers: [{ports: [{hostPort: 80}]}] | '' | host port 80
          initContainers: [{restartPolicy: Always, resources: {requests: {cpu: "1"}}}, {resources: {requests: {cpu: 1001m}}}] | '' | '' | more cpu
          """)
  void predictsTheFiltersOfTheScheduler(
      String spec, String neighbor, String node, String expected) {
    assertThat(objection(spec, neighbor, node)).contains(expected);
  }

  @Test
  void claimsThatPodsConnectAreOneGroup() {
    List<ClaimName> claims =
        Stream.of("a", "b", "c", "d").map(name -> new ClaimName("shop", name)).toList();
    String two =
        "{metadata: {namespace: shop}, spec: {volumes: [{persistentVolumeClaim: {claimName: %s}},"
            + " {persistentVolumeClaim: {claimName: %s}}]}}";

    assertThat(
            Pods.groups(
                    claims,
                    GoJson.each(
                        List.of(
                            VolumeObjects.yaml(two, "a", "d"), VolumeObjects.yaml(two, "d", "c")),
                        Pod.class))
                .stream()
                .map(ClaimName::join))
        .containsExactly("shop/a, shop/c, shop/d", "shop/b");
  }
}
