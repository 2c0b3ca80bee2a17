package dev.mainstay.controller.workloads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.host.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PodRulesTest {
  private static final Settings SETTINGS = new Settings("", "", "", "", 800, 30_000, 0, 300);

  private static final String DEFAULTS =
      toleration("not-ready", "300") + "," + toleration("unreachable", "300");

  private static String toleration(String key, String seconds) {
    return "{'key':'node.kubernetes.io/%s','operator':'Exists','effect':'NoExecute','tolerationSeconds':%s}"
        .formatted(key, seconds);
  }

  private static <T> T read(String json, Class<T> type) {
    return GoJson.read(json.replace('\'', '"').getBytes(UTF_8), type);
  }

  private static Pod pod(String owner, String tolerations, String more) {
    String owners =
        owner.isEmpty()
            ? ""
            : "{'apiVersion':'%s','kind':'%s','controller':true}"
                .formatted((Object[]) owner.split(" ", 2));
    return read(
        "{'metadata':{'name':'a','ownerReferences':[%s]},'spec':{'tolerations':[%s]%s}}"
            .formatted(owners, tolerations, more),
        Pod.class);
  }

  private static Pod replica(String more) {
    return pod("apps/v1 ReplicaSet", DEFAULTS, more);
  }

  @ParameterizedTest
  @CsvSource({
    "apps/v1 ReplicaSet, true, false",
    "v1 ReplicationController, true, false",
    "batch/v1 Job, false, false",
    "longhorn.io/v1beta2 InstanceManager, false, false",
    "kubevirt.io/v1 VirtualMachineInstance, false, false",
    "example.com/v1 ReplicaSet, false, false",
    "apps/v1 DaemonSet, false, false",
    "'', false, false",
    "apps/v1 StatefulSet, false, true",
    "apps.kruise.io/v1beta1 StatefulSet, false, true"
  })
  void onlyReplicasAreEvicted(String owner, boolean isEvicted, boolean isStateful) {
    assertThat(PodRules.mayEvict(pod(owner, DEFAULTS, ""), SETTINGS)).isEqualTo(isEvicted);
    assertThat(PodRules.isStateful(pod(owner, DEFAULTS, ""))).isEqualTo(isStateful);
  }

  @ParameterizedTest
  @CsvSource({
    "emptyDir, true, false",
    "projected, true, false",
    "secret, true, false",
    "persistentVolumeClaim, false, true",
    "ephemeral, false, false",
    "csi, false, false",
    "nfs, false, true",
    "rbd, false, true",
    "aFutureType, false, true"
  })
  void aVolumeDecidesAboutEvictionAndFencing(String type, boolean isEvicted, boolean isStateful) {
    Pod pod = replica(",'volumes':[{'name':'data','" + type + "':{}}]");
    assertThat(PodRules.mayEvict(pod, SETTINGS)).isEqualTo(isEvicted);
    assertThat(PodRules.isStateful(pod)).isEqualTo(isStateful);
  }

  @Test
  void aHostPathMustBeReadOnlyInEveryContainer() {
    String reader =
        ",'volumes':[{'name':'data','hostPath':{'path':'/srv'}}],'containers':[{'volumeMounts':[{'name':'data','readOnly':true},{'name':'tmp'}]}]";
    assertThat(PodRules.mayEvict(replica(reader), SETTINGS)).isTrue();
    assertThat(
            PodRules.mayEvict(
                replica(reader + ",'initContainers':[{'volumeMounts':[{'name':'data'}]}]"),
                SETTINGS))
        .isFalse();
    assertThat(PodRules.mayEvict(replica(",'resourceClaims':[{'name':'gpu'}]"), SETTINGS))
        .isFalse();
  }

  @Test
  void aPodsOwnTolerationDecides() {
    String notReady = toleration("not-ready", "300");
    assertThat(
            PodRules.mayEvict(
                pod("batch/v1 Job", toleration("unreachable", "30") + "," + notReady, ""),
                SETTINGS))
        .isTrue();
    assertThat(
            List.of(
                toleration("unreachable", "31") + "," + notReady,
                toleration("unreachable", "300") + "," + notReady,
                toleration("unreachable", "null") + "," + notReady,
                "{'operator':'Exists'}",
                ""))
        .noneMatch(own -> PodRules.mayEvict(pod("apps/v1 ReplicaSet", own, ""), SETTINGS));
  }

  @Test
  void aPodFitsOnlyANodeThatCouldRunIt() {
    String node =
        "{'metadata':{'labels':{'disk':'ssd'}},'spec':{%s},'status':{'conditions':[{'type':'Ready','status':'True'}]}}";
    Pod pod = replica(",'nodeSelector':{'disk':'ssd'}");
    assertThat(PodRules.fits(pod, read(node.formatted(""), Node.class))).isTrue();
    assertThat(
            List.of(
                node.formatted("'unschedulable':true"),
                node.formatted(
                    "'taints':[{'key':'node-role.kubernetes.io/control-plane','effect':'NoSchedule'}]"),
                node.formatted("").replace("ssd", "hdd"),
                node.formatted("").replace("True", "Unknown")))
        .noneMatch(other -> PodRules.fits(pod, read(other, Node.class)));
  }

  @Test
  void aShortDefaultOfTheApiServerIsNoRequestForAnEviction() {
    Settings impatient = new Settings("", "", "", "", 800, 30_000, 0, 20);
    String defaults = toleration("not-ready", "20") + "," + toleration("unreachable", "20");
    assertThat(PodRules.mayEvict(pod("batch/v1 Job", defaults, ""), impatient)).isFalse();
    assertThat(PodRules.mayEvict(pod("apps/v1 ReplicaSet", defaults, ""), impatient)).isTrue();
    assertThat(PodRules.mayEvict(pod("batch/v1 Job", defaults, ""), SETTINGS)).isTrue();
  }
}
