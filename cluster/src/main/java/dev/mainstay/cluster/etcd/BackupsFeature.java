package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.etcd.bucket.BucketAccess;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import java.util.ArrayList;
import java.util.List;

/** The {@code etcd.backup} key: scheduled backups on the masters. */
public final class BackupsFeature implements Feature {
  @Override
  public NodeFiles files(ClusterSpec spec) {
    return (node, host) -> {
      if (!node.isMaster()) {
        return List.of();
      }
      List<HostFile> files = new ArrayList<>(EtcdBackupFiles.of(spec.etcdBackup()));
      // With a bucket, a step of its own tests and writes this file.
      if (spec.etcdBackup().uploadsTo().isEmpty() && host.installed().hasFile(BucketAccess.PATH)) {
        files.add(HostFile.absent(BucketAccess.PATH));
      }
      return files;
    };
  }

  @Override
  public void observe(Observation observation) {
    observation
        .input()
        .spec()
        .etcdBackup()
        .uploadsTo()
        .map(BucketAccess::new)
        .ifPresent(observation::record);
  }
}
