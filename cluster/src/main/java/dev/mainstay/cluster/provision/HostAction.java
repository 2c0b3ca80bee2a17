package dev.mainstay.cluster.provision;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.bucket.BucketAccess;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The actions that prepare a host. */
public sealed interface HostAction extends Action.OfHosts {
  /**
   * Sends artifacts and installs archives and binaries. Images are only staged on the host.
   *
   * @param binariesWait whether Kubernetes' binaries are only staged too, and nothing is restarted.
   *     The node's upgrade installs them
   * @param hosts how many hosts get artifacts in this plan
   * @param relayed the hosts on which an interrupted delivery left artifacts, by the SHA-256 of
   *     each artifact
   */
  record Deliver(
      NodeSpec node,
      List<Artifact> artifacts,
      boolean binariesWait,
      int hosts,
      Map<String, NodeSpec> relayed)
      implements HostAction {}

  /**
   * Writes files and starts units.
   *
   * @param drift what to repair
   * @param hostsBefore the SHA-256 of /etc/hosts when it was inspected; the file must still match
   *     it
   */
  record Configure(NodeSpec node, HostDrift drift, String hostsBefore) implements HostAction {
    @Override
    public List<HostFile> writtenFiles() {
      return Stream.concat(drift.hosts().stream(), drift.files().stream()).toList();
    }
  }

  /**
   * Sends and imports images that a master's static pods need, and lets the kubelet start them.
   *
   * @param images the images, grouped by the bundle that contains them; a bundle may have a
   *     different version than the plan
   */
  record RestoreImages(NodeSpec node, Map<Bundle, List<Artifact>> images) implements HostAction {}

  /** Tests the backup bucket from a master, and installs its settings there. */
  record ConnectBucket(NodeSpec node, BucketAccess access) implements HostAction {
    @Override
    public List<HostFile> writtenFiles() {
      return List.of(
          new HostFile(
              BucketAccess.PATH,
              "600",
              new String(access.settings().reveal(), HostFile.BYTES),
              HostFile.BYTES));
    }
  }

  /** Imports staged images into containerd. */
  record ImportImages(NodeSpec node, List<Artifact> images) implements HostAction {}

  /** Lets the kubelet delete images of add-ons, which are given by their references. */
  record UnpinImages(NodeSpec node, List<String> images) implements HostAction {}
}
