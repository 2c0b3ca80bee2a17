package dev.mainstay.cluster.support;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;

/** The descriptions of hosts and of the API. They are not redacted yet. */
public record Reports(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofSeconds(90);

  public String host(NodeSpec node) throws InterruptedException {
    return new RemoteScripts(hosts)
        .read(node, "describing the host", "support/host", List.of(), DEADLINE);
  }

  public String api(NodeSpec master) throws InterruptedException {
    return new RemoteScripts(hosts)
        .read(master, "querying the API", "support/api", List.of(), DEADLINE);
  }
}
