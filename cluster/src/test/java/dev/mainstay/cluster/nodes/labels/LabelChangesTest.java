package dev.mainstay.cluster.nodes.labels;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LabelChangesTest {
  private static final String TAINT = "node-role.kubernetes.io/control-plane:NoSchedule";

  private static NodeMarks marks(Map<String, String> labels, String... taints) {
    return new NodeMarks(
        labels, Map.of(), taints.length == 0 ? Optional.empty() : Optional.of(List.of(taints)));
  }

  private static ClusterSpec spec(NodeMarks marks) {
    return Fixture.spec(
        List.of(
            new NodeSpec(
                new NodeName("m1"),
                Role.MASTER,
                Address.parse("10.77.0.11").orElseThrow(),
                SshSpec.DEFAULT,
                marks)),
        ComponentSettings.NONE);
  }

  private static ClusterFacts facts(NodeMarks has) {
    ClusterApi.KubeNode node =
        Samples.kubeNode("m1.demo.internal", true, "v1.36.3", "", "", "", false, has);
    return Fixture.facts(
        List.of(),
        Optional.of(
            Samples.clusterApi(
                List.of(node),
                List.of(),
                List.of(),
                Set.of(),
                "",
                Samples.dns("", List.of(), Set.of()))));
  }

  private static String changes(NodeMarks wanted, NodeMarks has, NodeMarks before) {
    return String.join(
        " ",
        LabelChanges.changes(
            spec(wanted),
            facts(has),
            spec(wanted).masters().getFirst(),
            Optional.of(spec(before))));
  }

  @Test
  void changesWhatDiffersAndTakesOffWhatTheFileNoLongerSays() {
    assertThat(
            changes(
                marks(Map.of("zone", "b", "disk", "fast")),
                marks(Map.of("zone", "a", "disk", "fast", "old", "x", "theirs", "y")),
                marks(Map.of("zone", "a", "old", "x", "gone", "z"))))
        .isEqualTo("label m1.demo.internal zone=b old- --");
    assertThat(changes(NodeMarks.NONE, marks(Map.of("theirs", "y"), "a:NoExecute"), NodeMarks.NONE))
        .isEmpty();
  }

  @Test
  void taintsOfTheFileStandInPlaceOfAMastersOwn() {
    NodeMarks none = new NodeMarks(Map.of(), Map.of(), Optional.of(List.of()));
    assertThat(changes(none, marks(Map.of(), TAINT, "theirs:NoExecute"), NodeMarks.NONE))
        .isEqualTo("taint m1.demo.internal " + TAINT + "- --");
    assertThat(changes(NodeMarks.NONE, none, none))
        .isEqualTo("taint m1.demo.internal " + TAINT + " --");
    assertThat(
            changes(
                marks(Map.of(), "gpu=b:NoSchedule"),
                marks(Map.of(), "gpu=a:NoSchedule"),
                marks(Map.of(), "gpu=a:NoSchedule")))
        .isEqualTo("taint m1.demo.internal gpu=b:NoSchedule --");
  }

  private static String changesWhereReplaced(NodeMarks wanted, NodeMarks has) {
    ClusterSpec spec = spec(wanted);
    ClusterFacts replaced =
        facts(has)
            .leaving(
                Map.of(),
                List.of(
                    new NodeRemoval(
                        spec.masters().getFirst(),
                        NodeRemoval.Cause.REPLACED,
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        Set.of())));
    return String.join(
        " ", LabelChanges.changes(spec, replaced, spec.masters().getFirst(), Optional.empty()));
  }

  @Test
  void whatOthersPutOnANodeMovesToTheMachineThatReplacesIt() {
    NodeMarks has =
        marks(
            Map.of(
                "zone",
                "a",
                "kubernetes.io/hostname",
                "m1",
                "node-role.kubernetes.io/control-plane",
                ""),
            "gpu=a:NoSchedule",
            "node.kubernetes.io/unreachable:NoExecute",
            TAINT);
    assertThat(changesWhereReplaced(marks(Map.of("disk", "fast")), has))
        .isEqualTo(
            "label m1.demo.internal disk=fast zone=a -- taint m1.demo.internal gpu=a:NoSchedule"
                + " --");
  }

  @Test
  void whatOthersPutOnANodeComesBackWhereSomebodyDeletedIt() {
    ClusterSpec spec = spec(NodeMarks.NONE);
    ClusterApi api =
        Samples.clusterApi(
            List.of(),
            List.of(),
            List.of(),
            Set.of(),
            "",
            ClusterApi.Stored.NONE,
            Samples.dns("", List.of(), Set.of()),
            Set.of(),
            0,
            Set.of(),
            false,
            Map.of(
                "m1.demo.internal",
                marks(
                    Map.of("zone", "a", "node-role.kubernetes.io/control-plane", ""),
                    TAINT,
                    "gpu=a:NoSchedule")));
    assertThat(
            LabelChanges.changes(
                spec,
                Fixture.facts(
                    List.of(new FakeHost(spec.masters().getFirst()).facts()), Optional.of(api)),
                spec.masters().getFirst(),
                Optional.of(spec)))
        .containsExactly(
            "label",
            "m1.demo.internal",
            "zone=a",
            "--",
            "taint",
            "m1.demo.internal",
            "gpu=a:NoSchedule",
            "--");
  }

  @Test
  void aMasterThatRanPodsGoesOnToOnAnotherMachine() {
    Map<String, String> master = Map.of("node-role.kubernetes.io/control-plane", "");
    assertThat(changesWhereReplaced(NodeMarks.NONE, marks(master)))
        .isEqualTo("taint m1.demo.internal " + TAINT + "- --");
    assertThat(changesWhereReplaced(NodeMarks.NONE, marks(master, TAINT))).isEmpty();
    assertThat(changesWhereReplaced(NodeMarks.NONE, marks(Map.of())))
        .as("one that registered itself and was not marked yet")
        .isEmpty();
  }

  @Test
  void aDeletedNodeGetsATaintThatWasAddedAfterItJoined(@TempDir Path directory) {
    ClusterSpec file =
        ClusterFile.decode(
                "{name: demo, kubernetes: 1.36.3, masters: {m1: {address: 10.77.0.11, taints:"
                    + " ['a=b:NoSchedule']}}}",
                directory.resolve("cluster.yaml"),
                directory)
            .spec()
            .orElseThrow();
    Bundle artifacts = Fixture.bundle(directory);
    FakeHost host = FakeHost.of(file, "m1").at(Stage.PROVISIONED, file, artifacts);
    ClusterApi api =
        Fixture.withNodes(Fixture.api(file, artifacts), List.of())
            .with(Map.of("m1.demo.internal", host.node.marks()));
    assertThat(
            LabelChanges.changes(
                file,
                Fixture.facts(List.of(host.facts()), Optional.of(api)),
                host.node,
                Optional.of(file)))
        .containsExactly("taint", "m1.demo.internal", "a=b:NoSchedule", "--");
  }
}
