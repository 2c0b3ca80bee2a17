package dev.mainstay.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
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

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static StaticPodState state(Map<String, String> others, String... running) {
    return StaticPodState.parse(
        Map.of("kube-scheduler", SCHEDULER),
        others.entrySet().stream()
            .map(file -> encode(DIRECTORY + file.getKey()) + " " + encode(file.getValue()))
            .toList(),
        List.of(running));
  }

  private static String running(int manifestAge, String image, String flag) {
    return "kube-scheduler %d %s %s"
        .formatted(manifestAge, image, encode("kube-scheduler\0" + flag + "\0--name=m1\0"));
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
