package dev.mainstay.cluster.hosts.files;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes files and starts units.
 *
 * @param drift what to repair
 * @param hostsBefore the SHA-256 of /etc/hosts when it was inspected; the file must still match it
 */
public record ConfigureHost(NodeSpec node, HostDrift drift, String hostsBefore)
    implements RunnableAction {
  @Override
  public List<HostFile> writtenFiles() {
    return Stream.concat(drift.hosts().stream(), drift.files().stream()).toList();
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    boolean isFirstMaster =
        !context.facts().clusterExists() && node.equals(context.facts().founder(context.spec()));
    List<String> arguments =
        new ArrayList<>(
            List.of(
                hostsBefore,
                drift.proxyElsewhere().isPresent()
                    ? "reload-proxy"
                    : isFirstMaster ? "first-master" : "-"));
    arguments.addAll(drift.staleAddresses());
    Secret files = HostFile.input(writtenFiles());
    context.feed(node, "configuring the host", "hosts/files/configure", files, arguments);
    return true;
  }
}
