package dev.mainstay.cluster.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Reports;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StaticPodStateTest {
  private static final String DIRECTORY = "/etc/kubernetes/manifests/";
  private static final String SCHEDULER =
      """
      metadata: {name: kube-scheduler, namespace: kube-system}
      spec:
        containers:
        - image: scheduler:v2
          command: [kube-scheduler, --v=2, "--name=$(NODE_NAME)"]
      """;

  private static StaticPodState state(Map<String, String> others, String... running) {
    StringBuilder report =
        new StringBuilder(
            String.join("", running) + Reports.text(DIRECTORY + "kube-scheduler.yaml", SCHEDULER));
    others.forEach((name, text) -> report.append(Reports.text(DIRECTORY + name, text)));
    return StaticPodState.parse(HostReport.parse(report.toString()));
  }

  private static String running(int manifestAge, String image, String flag) {
    return "clock %d000\nstat 600 root:root 1 0 0 %skube-scheduler.yaml\nprocess kube-scheduler %s\n"
            .formatted(manifestAge, DIRECTORY, image.replace("-", ""))
        + Reports.text("command kube-scheduler", "kube-scheduler\0" + flag + "\0--name=m1\0");
  }

  @Test
  void findsACopyUnderAnyNameAndInJson() {
    String json =
        "{\n\t\"metadata\": {\"name\": \"kube-scheduler\", \"namespace\": \"kube-system\"}}";
    assertThat(state(Map.of("a copy~", SCHEDULER, "old.json", json)).duplicates())
        .containsExactly(
            new StaticPodState.Duplicate(
                DIRECTORY + "a copy~", DIRECTORY + "kube-scheduler.yaml", "kube-scheduler"),
            new StaticPodState.Duplicate(
                DIRECTORY + "old.json", DIRECTORY + "kube-scheduler.yaml", "kube-scheduler"));
  }

  @Test
  void findsACopyOfTheOwnersPodAndIgnoresOtherFiles() {
    String vip = "metadata: {name: vip}";
    assertThat(
            state(
                    Map.of(
                        "vip.yaml",
                        vip,
                        "vip.yaml.bak",
                        vip,
                        "notes",
                        "{[",
                        "empty",
                        "",
                        "other.yaml",
                        SCHEDULER.replace("kube-system", "mine")))
                .duplicates())
        .extracting(StaticPodState.Duplicate::file)
        .containsExactly(DIRECTORY + "vip.yaml.bak");
  }

  @Test
  void comparesTheRunningImageAndFlagsWithTheManifest() {
    assertThat(state(Map.of(), running(600, "scheduler:v2", "--v=2")).stale()).isEmpty();
    assertThat(
            state(Map.of(), running(600, "scheduler:v1", "--v=2")).stale().getFirst().difference())
        .contains("runs the image scheduler:v1", "specifies scheduler:v2");
    assertThat(state(Map.of(), running(600, "-", "--v=4")).stale().getFirst().difference())
        .endsWith("specifies: --v");
  }

  @Test
  void givesTheKubeletTimeToReplaceAPodUnlessThereIsACopy() {
    assertThat(state(Map.of(), running(5, "scheduler:v1", "--v=2")).stale()).isEmpty();
    assertThat(state(Map.of("copy", SCHEDULER), running(5, "scheduler:v1", "--v=2")).stale())
        .hasSize(1);
  }
}
