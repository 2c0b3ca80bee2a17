package dev.mainstay.operations.volumes;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.features.volumes.status.VolumeList;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.SharedHistory;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.function.Predicate;

/** Lists volumes, and creates and lists their backups. None of this takes the cluster lock. */
public record VolumeQueries(ManagedCluster cluster) {
  /** See {@link VolumeList#query}. */
  public VolumeList list(boolean measures) throws InterruptedException {
    return list(_ -> measures);
  }

  /** The same with the sizes of only the {@code measured} claims. */
  public VolumeList list(Predicate<ClaimName> measured) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return VolumeList.query(context(hosts), measured);
    }
  }

  /** See {@link VolumeBackups#create}. */
  public VolumeBackups.Result backUp(List<ClaimName> claims) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      VolumeBackups.Result result = new VolumeBackups(context(hosts)).create(claims);
      if (result.problems().isEmpty()) {
        new SharedHistory(cluster).recordSuccess(hosts, "volumes backup");
      }
      return result;
    }
  }

  /** See {@link VolumeBackups#list}. */
  public VolumeBackups.Result backups(List<ClaimName> claims) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return new VolumeBackups(context(hosts)).list(claims);
    }
  }

  private VolumeContext context(Hosts hosts) {
    return VolumeContext.of(cluster.spec(), new RemoteScripts(hosts), cluster.clock());
  }
}
