package dev.mainstay.operations.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RememberedServersTest {
  /** As release 0.2.0 wrote it. */
  private static final String SERVERS =
      """
      {"inventory":{"id":"ours","isProven":true,"state":"RUNNING","members":[{"name":{"value":"m1"},
      "address":{"value":"10.77.0.2"},"sshAddress":"","hostKey":"ssh-ed25519 AAAA"}],"last":{"m":1},"servers":[{"id":"1",
      "name":"m1.demo.internal","labels":{},"type":"small","location":"a","address":"10.77.0.2","sshAddress":"",
      "state":"running"}],"unreachable":[],"doubt":""},"prices":{"offers":[]},"at":1}
      """;

  @Test
  void theFileOfAnEarlierReleaseStillHasTheMembersAndTheProof(@TempDir Path directory)
      throws Exception {
    World world = new World();
    world.fault = World.Fault.DOWN;
    ManagedCluster cluster =
        new Checkout(directory, world, Fixture.bundle(directory))
            .cluster(ClusterText.of(1, 0).with(""));
    Files.createDirectories(cluster.home().directory());
    Files.writeString(cluster.home().servers(), SERVERS);
    Inventory inventory =
        new ProvidedCluster(cluster, new SimulatedProvider(world)).inventory(Set.of());
    assertThat(inventory.members())
        .extracting(member -> member.address().value())
        .containsExactly("10.77.0.2");
    assertThat(inventory.unproven(cluster.spec())).isEmpty();
  }
}
