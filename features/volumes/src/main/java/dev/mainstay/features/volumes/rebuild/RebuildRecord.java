package dev.mainstay.features.volumes.rebuild;

import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.volumes.rebuild.ClaimData.Fate;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A rebuild that has not finished. The first master has it in a file from before its etcd starts,
 * so that no etcd backup contains it. It is a stored format.
 *
 * @param started in seconds since the epoch
 * @param nodes the nodes of the rebuilt cluster
 * @param survivors the Nodes whose machines have survived
 */
public record RebuildRecord(
    String clusterId,
    long started,
    List<String> nodes,
    List<String> survivors,
    List<ClaimData> claims,
    Stage stage) {
  static final String PATH = "/var/lib/mainstay/rebuild.json";
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /** How far the volumes are. */
  public enum Stage {
    /** The claims are as the etcd backup has them. */
    BEGUN,
    /** Other nodes may join. */
    RELEASED,
    /** Each claim has its data, or waits for a person. */
    FILLED
  }

  /** A record, and the master that has it. */
  public record Stored(NodeSpec master, RebuildRecord content) {}

  /** Empty if {@code master} has none. Throws {@link Failure.Failed} if that is unknown. */
  public static Optional<Stored> read(RemoteScripts remote, NodeSpec master) {
    String subject = "the record of the rebuild";
    String text =
        new Queries(remote)
            .require(List.of(master), subject, "volumes/rebuild/read", List.of(PATH), DEADLINE);
    try {
      return Optional.of(text)
          .filter(json -> !json.isBlank())
          .map(
              json -> new Stored(master, JsonMapper.shared().readValue(json, RebuildRecord.class)));
    } catch (JacksonException unreadable) {
      throw Queries.failed(
          subject,
          PATH
              + " on "
              + master.name()
              + " is damaged, or a newer version of Mainstay has written it");
    }
  }

  public void save(RemoteScripts remote, NodeSpec master) throws InterruptedException {
    remote.feed(
        master,
        "recording the rebuild",
        "volumes/rebuild/save",
        Secret.of(JsonMapper.shared().writeValueAsString(this)),
        List.of(PATH),
        DEADLINE);
  }

  static void delete(RemoteScripts remote, NodeSpec master) throws InterruptedException {
    remote.run(master, "finishing the rebuild", "volumes/rebuild/finish", List.of(PATH), DEADLINE);
  }

  /**
   * The record for another run, which repeats failed restores unless their loss is {@code
   * accepted}.
   */
  public RebuildRecord resumed(Set<String> accepted) {
    return with(claim -> claim.accepting(accepted));
  }

  RebuildRecord with(UnaryOperator<ClaimData> change) {
    return new RebuildRecord(
        clusterId, started, nodes, survivors, claims.stream().map(change).toList(), stage);
  }

  RebuildRecord at(Stage other) {
    return new RebuildRecord(clusterId, started, nodes, survivors, claims, other);
  }

  List<ClaimData> claims(Fate... fates) {
    return claims.stream().filter(claim -> List.of(fates).contains(claim.fate())).toList();
  }

  /** Whether an apply still has to give claims their data. */
  public boolean hasWork() {
    return stage != Stage.FILLED || claims.stream().anyMatch(ClaimData::isDue);
  }
}
