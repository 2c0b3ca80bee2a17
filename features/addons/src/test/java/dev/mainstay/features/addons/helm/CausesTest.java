package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CausesTest {
  private static final List<KubeObject> RELEASE =
      Manifests.parse("{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}", "shop");

  private static String pod(String replicaSet, String status) {
    return "---\n{apiVersion: v1, kind: Pod, spec: {}, metadata: {name: p, uid: u1, ownerReferences: [{kind: ReplicaSet, name: %s}]}, status: %s}\n"
        .formatted(replicaSet, status);
  }

  private static String event(String subject, String time, String message) {
    return "---\n{apiVersion: v1, kind: Event, metadata: {name: e}, involvedObject: %s, lastTimestamp: '%s', reason: Failed, message: %s}\n"
        .formatted(subject, time, message);
  }

  private static List<String> causes(String objects) {
    return Causes.of(RELEASE, Manifests.parse(objects, "shop"));
  }

  @Test
  void namesTheContainerThatCrashes() {
    assertThat(
            causes(
                pod(
                    "web-abc",
                    "{containerStatuses: [{name: app, state: {waiting: {reason: CrashLoopBackOff}},"
                        + " lastState: {terminated: {exitCode: 137, reason: OOMKilled}}}]}")))
        .containsExactly("pod shop/p: container app exited with status 137 (OOMKilled)");
  }

  @Test
  void explainsAPodThatIsNotScheduled() {
    assertThat(
            causes(
                pod(
                    "web-abc",
                    "{conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable,"
                        + " message: Insufficient cpu}]}")))
        .containsExactly("pod shop/p: Unschedulable: Insufficient cpu");
  }

  @Test
  void usesTheLatestEventOfAPodThatSaysNothingItself() {
    assertThat(
            causes(
                pod("web-abc", "{phase: Running}")
                    + event("{uid: u1}", "2", "probe refused")
                    + event("{uid: u1}", "1", "old")
                    + event("{uid: u2}", "3", "other")))
        .containsExactly("pod shop/p: Failed: probe refused");
  }

  @Test
  void ignoresThePodsOfOthersAndFindsTheEventOfAReplicaSet() {
    assertThat(
            causes(
                pod("web-admin-abc", "{phase: Pending}")
                    + event(
                        "{kind: ReplicaSet, namespace: shop, name: web-abc}",
                        "1",
                        "exceeded quota")))
        .containsExactly("ReplicaSet shop/web-abc: Failed: exceeded quota");
  }
}
