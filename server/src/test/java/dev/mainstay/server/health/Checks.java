package dev.mainstay.server.health;

import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Words;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Stores the results of checks of the cluster demo, whose first three nodes are masters. */
public final class Checks {
  private Checks() {}

  /** The nodes are n0, n1 and so on. The proxy of n7 has lost two of three masters. */
  public static void store(Database database, Instant at, int nodes, ProblemJson... problems) {
    Health health = problems.length == 0 ? Health.HEALTHY : Health.DEGRADED;
    StatusJson status =
        new StatusJson(
            null,
            null,
            "demo",
            "v1.36.3",
            List.of(),
            "",
            null,
            Words.of(health),
            new StatusJson.Etcd(3, 3, "n0", 1),
            IntStream.range(0, nodes).mapToObj(Checks::node).toList(),
            null,
            List.of(problems));
    new Observations(database, Optional.empty())
        .store(
            "demo",
            new Check(
                at,
                health,
                Optional.of(status),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty()),
            Optional.empty(),
            new Observations.Reported(health, false, Instant.EPOCH));
  }

  private static StatusJson.NodeJson node(int index) {
    return new StatusJson.NodeJson(
        "n" + index,
        index < 3 ? "master" : "worker",
        null,
        "192.0.2.1",
        true,
        true,
        "v1.36.3",
        new StatusJson.Proxy(
            true,
            IntStream.range(0, 3)
                .mapToObj(master -> new StatusJson.Backend("n" + master, index != 7 || master == 0))
                .toList()),
        "current",
        new StatusJson.Expiry(null, 300L),
        null);
  }
}
