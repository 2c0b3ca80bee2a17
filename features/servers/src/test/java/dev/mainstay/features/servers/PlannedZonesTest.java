package dev.mainstay.features.servers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.nodes.labels.LabelsFeature;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.features.servers.ServerPlan.Creation;
import dev.mainstay.features.servers.ServerPlan.Replacement;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.Placement;
import dev.mainstay.ssh.GeneratedKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PlannedZonesTest {
  private final List<Server> servers = new ArrayList<>();
  private ClusterSpec file = file("a, b, c");

  private static ClusterSpec file(String locations) {
    return ClusterFile.decode(
            "{name: demo, kubernetes: 1.36.8, masters: 3, provider: {command: p, machine: {type: t, locations: [%s], image: i}}}"
                .formatted(locations),
            Path.of("/c.yaml"),
            Path.of("/"))
        .spec()
        .orElseThrow();
  }

  private void running(String... locations) {
    for (String location : locations) {
      String name = "m" + (servers.size() + 1);
      Map<String, String> labels =
          Map.of(
              Labels.NODE, name, Labels.HOST_KEY, Labels.encode(GeneratedKey.create().publicKey()));
      servers.add(
          new Server(
              name, name, labels, "t", location, "10.0.0.1" + servers.size(), "", "running", name));
    }
  }

  private Inventory inventory() {
    return new Inventory(
        "id",
        true,
        Inventory.State.RUNNING,
        servers.stream().map(Member::of).toList(),
        Map.of(),
        servers,
        Set.of(),
        "");
  }

  private Creation order(String name, String location) {
    return new Creation(
        new NodeName(name),
        file.get(NodeGroups.KEY).groups().getFirst(),
        Optional.empty(),
        List.of(new Offer("t", location, Optional.empty(), "", true, true)),
        false);
  }

  private List<Problem> plan(List<Creation> creations, List<Replacement> replacements) {
    return PlannedZones.warnings(
        file,
        inventory(),
        new ServerPlan(
            inventory().members(), creations, List.of(), replacements, Optional.empty(), false));
  }

  private List<Problem> replacingM3In(String location) {
    return plan(
        List.of(),
        List.of(
            new Replacement(Departure.stray(servers.getLast(), List.of()), order("m4", location))));
  }

  private List<Problem> status() {
    ClusterSpec spec = inventory().current(file);
    return new LabelsFeature()
        .assess(new ClusterState(spec, spec, Fixture.facts(List.of(), Optional.empty())));
  }

  @Test
  void warnsBeforeASuccessorSharesALocation() {
    running("a", "b", "c");
    assertThat(status()).isEmpty();
    assertThat(replacingM3In("c")).isEmpty();
    assertThat(replacingM3In("a")).singleElement().asString().contains("zone a", "(m1, m4)");
  }

  @Test
  void warnsUntilThePlanSpreadsTheMastersAgain() {
    running("a", "b", "a");
    assertThat(status()).hasSize(1).isEqualTo(plan(List.of(), List.of()));
    assertThat(replacingM3In("c")).isEmpty();
  }

  @Test
  void aSingleLocationIsMentionedOnlyWhenAMasterIsCreated() {
    file = file("a");
    running("a", "a");
    assertThat(plan(List.of(order("m3", "a")), List.of())).hasSize(1);
    running("a");
    assertThat(plan(List.of(), List.of())).isEmpty();
    assertThat(status()).isEmpty();
  }

  @Test
  void aCloneMakesThePlacementUnknown() {
    running("a");
    Server m1 = servers.getFirst();
    assertThat(PlannedZones.placements(servers).values())
        .containsExactly(new Placement("a", "m1", m1.id()));
    servers.add(new Server("copy", "copy", m1.labels(), "t", "b", "", "", "off", "copy"));
    assertThat(PlannedZones.placements(servers).values())
        .containsExactly(new Placement("", "", ""));
  }
}
