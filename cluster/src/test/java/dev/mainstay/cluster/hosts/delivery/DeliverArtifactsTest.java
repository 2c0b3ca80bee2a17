package dev.mainstay.cluster.hosts.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.tools.ControllerProgram;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.DeliverySpec.Mode;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.ssh.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeliverArtifactsTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 0);

  /** What runs over a slow line, whether or not the others reach the first host. */
  private static final List<String> FROM_HOST_TO_HOST =
      List.of(
          "m1 receive",
          "m1 share",
          "m2 fetch",
          "m2 receive",
          "m3 fetch",
          "m3 receive",
          "m1 stop-sharing");

  private final FakeHosts hosts = new FakeHosts();
  private final AtomicLong clock = new AtomicLong();
  private final Map<String, String> arrived = new ConcurrentHashMap<>();
  private final Map<String, NodeSpec> relayed = new HashMap<>();
  private String silentAddress = "none";
  @TempDir private Path folder;
  private Bundle bundle;

  @BeforeEach
  void fillBundle() throws IOException {
    bundle = Fixture.filledBundle(folder);
    hosts.answer(
        "hosts/delivery/received",
        ran -> new Output(0, Objects.requireNonNullElse(arrived.get(ran.node()), ""), ""));
    hosts.answer(
        "hosts/delivery/receive",
        ran ->
            new Output(
                0,
                ran.arguments().contains("share") && ran.stdin().contains("gzip ")
                    ? "kept for others\n"
                    : "",
                ""));
    hosts.answer(
        "hosts/delivery/fetch",
        ran -> {
          if (ran.arguments().contains(silentAddress)) {
            return new Output(1, "", "TCP port 7446 does not answer");
          }
          arrived.merge(
              ran.node(),
              ran.stdin()
                  .lines()
                  .skip(1)
                  .map(line -> line.split(" ", 2)[0])
                  .collect(Collectors.joining("\n", "\n", "")),
              String::concat);
          return new Output(0, "", "");
        });
  }

  /** To all masters, over a line for which each look at the clock takes {@code nanos}. */
  private List<String> deliver(long nanos) throws InterruptedException {
    return deliver(DeliverySpec.DEFAULT, nanos);
  }

  private static DeliverySpec withMirror(Mode mode) {
    return new DeliverySpec(mode, Optional.of("https://mirror.example.com"), UpstreamSpec.DEFAULT);
  }

  private List<String> deliver(DeliverySpec delivery, long nanos) throws InterruptedException {
    DeliverArtifacts deliver =
        new DeliverArtifacts(
            delivery, bundle, new RemoteScripts(hosts), () -> clock.addAndGet(nanos));
    for (NodeSpec node : SPEC.masters()) {
      deliver.run(
          new DeliveryAction.Deliver(
              node, bundle.artifactsFor(Role.MASTER), false, SPEC.masters().size(), relayed, false),
          text -> {});
    }
    return hosts.scripts().stream()
        .filter(script -> !script.endsWith("/received"))
        .map(script -> script.replace("hosts/delivery/", ""))
        .toList();
  }

  private long sentTo(String node) {
    return hosts.ran.stream()
        .filter(ran -> ran.node().equals(node) && ran.script().equals("hosts/delivery/receive"))
        .flatMap(ran -> ran.stdin().lines())
        .filter(line -> line.startsWith("send "))
        .count();
  }

  @Test
  void overASlowLineTheOthersGetWhatTheFirstOneGot() throws InterruptedException {
    assertThat(deliver(1_000_000_000)).containsExactlyElementsOf(FROM_HOST_TO_HOST);
    assertThat(sentTo("m1")).isEqualTo(5);
    assertThat(sentTo("m2")).isZero();
  }

  @Test
  void whoCannotReachTheFirstOneIsSentTo() throws InterruptedException {
    hosts.answer("hosts/delivery/fetch", new Output(1, "", "TCP port 7446 does not answer"));
    assertThat(deliver(1_000_000_000)).containsExactlyElementsOf(FROM_HOST_TO_HOST);
    assertThat(sentTo("m2")).isEqualTo(5);
  }

  @Test
  void overAFastLineAllAreSentTo() throws InterruptedException {
    assertThat(deliver(1)).containsExactly("m1 receive", "m2 receive", "m3 receive");
    assertThat(sentTo("m3")).isEqualTo(5);
  }

  @Test
  void pushOpensNoPortThoughTheLineIsSlow() throws InterruptedException {
    assertThat(deliver(withMirror(Mode.PUSH), 1_000_000_000))
        .containsExactly("m1 receive", "m2 receive", "m3 receive");
  }

  @Test
  void relaySendsToOneHostThoughTheLineIsFast() throws InterruptedException {
    assertThat(deliver(withMirror(Mode.RELAY), 1)).containsExactlyElementsOf(FROM_HOST_TO_HOST);
  }

  @Test
  void onlyAHostThatDoesNotReachTheMirrorIsSentTo() throws InterruptedException {
    hosts.answer(
        "hosts/delivery/download", ran -> new Output(ran.node().equals("m2") ? 1 : 0, "", ""));
    assertThat(deliver(withMirror(Mode.AUTO), 1)).filteredOn("m2 download"::equals).hasSize(3);
    assertThat(List.of(sentTo("m1"), sentTo("m2"), sentTo("m3"))).containsExactly(0L, 5L, 0L);
  }

  @Test
  void pullSendsNothingThoughTheMirrorFails() {
    hosts.answer("hosts/delivery/download", new Output(1, "", "error: 404"));
    assertThatThrownBy(() -> deliver(withMirror(Mode.PULL), 1)).hasMessageContaining("error: 404");
    assertThat(sentTo("m1")).isZero();
  }

  @Test
  void pullToleratesAMirrorWithAnOlderController() throws InterruptedException {
    hosts.answer("hosts/delivery/download", new Output(1, "", "error: 404"));
    Artifact controller =
        new Artifact(
            ControllerProgram.NAME,
            "1",
            "amd64",
            "4".repeat(64),
            1,
            "",
            Kind.ARCHIVE,
            "file",
            0,
            ControllerProgram.DIRECTORY,
            Set.of(Role.MASTER));
    DownloadArtifacts download =
        new DownloadArtifacts(withMirror(Mode.PULL), bundle, new RemoteScripts(hosts));
    assertThat(download.run(SPEC.masters().getFirst(), List.of(controller), _ -> {})).isEmpty();
  }

  @Test
  void onlyWhatTheMirrorLacksIsSent() throws InterruptedException {
    hosts.answer(
        "hosts/delivery/download",
        ran -> new Output(ran.arguments().contains("kubeadm") ? 1 : 0, "", ""));
    deliver(withMirror(Mode.AUTO), 1);
    assertThat(sentTo("m1")).isEqualTo(1);
  }

  @Test
  void whatAnInterruptedRunSentToAnotherHostIsNotSentAgain() throws InterruptedException {
    for (Artifact artifact : bundle.artifactsFor(Role.MASTER).subList(0, 3)) {
      relayed.put(artifact.sha256(), SPEC.masters().get(1));
    }
    arrived.put("m2", String.join("\n", relayed.keySet()));
    assertThat(deliver(1_000_000_000))
        .startsWith("m2 share", "m1 fetch")
        .contains("m1 stop-sharing", "m2 stop-sharing");
    assertThat(List.of(sentTo("m1"), sentTo("m2"), sentTo("m3"))).containsExactly(2L, 0L, 0L);
  }

  @Test
  void whatAnInterruptedRunLeftAndIsGoneIsRelayedAnew() throws InterruptedException {
    NodeSpec holder = SPEC.masters().getLast();
    bundle.artifactsFor(Role.MASTER).forEach(artifact -> relayed.put(artifact.sha256(), holder));
    silentAddress = holder.address().value();
    deliver(1_000_000_000);
    assertThat(List.of(sentTo("m1"), sentTo("m2"), sentTo("m3"))).containsExactly(5L, 0L, 0L);
  }

  @Test
  void aDamagedImageIsNotStreamed() throws IOException {
    Artifact image =
        bundle.artifacts().stream()
            .filter(one -> one.kind() == Kind.IMAGE)
            .findFirst()
            .orElseThrow();
    Files.write(bundle.path(image), new byte[Math.toIntExact(image.size())]);
    hosts.answer("hosts/delivery/import-images", new Output(0, "absent " + image.sha256(), ""));
    assertThatThrownBy(() ->
            new ImageImport(bundle, new RemoteScripts(hosts))
                .run(SPEC.masters().getFirst(), List.of(image)))
        .hasMessageContaining("but the manifest specifies");
    assertThat(hosts.scripts()).containsExactly("m1 hosts/delivery/import-images");
  }
}
