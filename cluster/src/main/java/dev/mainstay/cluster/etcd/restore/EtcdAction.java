package dev.mainstay.cluster.etcd.restore;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** The actions that restore and recover etcd. */
sealed interface EtcdAction extends Action {
  /** Saves a verified snapshot of the current data on the master. */
  record Keep(NodeSpec node, String id) implements EtcdAction {}

  /**
   * Restores the snapshot next to the data of a member, which keeps running.
   *
   * @param name the name of the member
   * @param cluster all members in etcd's format: {@code NAME=URL,NAME=URL}
   * @param bump how much to increase the revision
   */
  record Prepare(NodeSpec node, String id, String name, String cluster, long bump)
      implements EtcdAction {}

  /** Stops the kubelet and the control plane of a master. */
  record Stop(NodeSpec node, String id) implements EtcdAction {}

  /** Replaces the data of a stopped master with the restored data. */
  record Swap(NodeSpec node, String id) implements EtcdAction {}

  /** Starts a master on its restored data. */
  record Start(NodeSpec node, String id, List<String> before) implements EtcdAction {}

  /** Restores the endpoint in ConfigMaps that are from before the adoption. */
  record KeepEndpoint(NodeSpec node) implements EtcdAction {}

  /** Moves the old data of a master to the backup directory. */
  record Finish(NodeSpec node, String id) implements EtcdAction {}

  /**
   * Creates a single-member cluster from the data of a surviving master.
   *
   * @param unreached unreachable masters that may still be running; if one of them is running,
   *     nothing is changed
   */
  record Rebuild(NodeSpec node, String id, String name, long bump, List<NodeSpec> unreached)
      implements EtcdAction {}

  /**
   * Deletes Nodes by their full names.
   *
   * @param on the master that sends the request
   */
  record ForgetNodes(NodeSpec on, List<String> names) implements EtcdAction {}

  /** Moves the old data of a master away and resets the master, so that it can rejoin. */
  record SetAside(NodeSpec node, String id) implements EtcdAction {}

  /** Puts back the data that a master had before an interrupted restore or recovery. */
  record Undo(NodeSpec node, String id, List<String> before) implements EtcdAction {
    public Undo {
      before = List.copyOf(before);
    }
  }

  /** Waits until the API responds through the local proxy of a worker. */
  record Answer(NodeSpec node) implements EtcdAction {}
}
