package dev.mainstay.cluster.remote;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;

/** The advice for each {@link ScriptError}. */
final class Advice {
  private Advice() {}

  /** What to do about a script that failed with {@code code} on the host of {@code node}. */
  static Message on(ScriptError code, NodeName node) {
    return switch (code) {
      case SCRIPT_FAILED ->
          Message.of(
              "Check the logs in /var/lib/mainstay/log on %s, then run the same command again.",
              node);
      case KUBEADM_FAILED ->
          Message.of(
              "Read the full kubeadm output in /var/lib/mainstay/log on %s and fix the cause, then"
                  + " run the same command again.",
              node);
      case HOST_OUT_OF_SPACE ->
          Message.of("Free disk space on the host (see `df -h`), then run the same command again.");
      case HOST_PREPARATION_FAILED ->
          Message.of(
              "Correct the `host` settings or the script, then run the same command again. The full"
                  + " output of a script is in /var/lib/mainstay/log/prepare.log on %s.",
              node);
      case HOST_PREPARATION_STOPPED_NODE ->
          Message.of(
              "Repair %s and correct the `host` settings, then run the same command again.", node);
      case HOST_BUSY ->
          Message.of("Wait for the earlier run to finish, then run the same command again.");
      case HOST_CHANGED_DURING_RUN ->
          Message.of(
              "Run the same command again. Mainstay inspects the host again and makes a new plan.");
      case TRANSFER_INCOMPLETE ->
          Message.of(
              "The connection to the host was slow or was interrupted. Run the same command"
                  + " again.");
      case PEER_TRANSFER_STALLED ->
          Message.of(
              "Run the same command again. If the network drops large packets, %s reports the"
                  + " largest size that gets through.",
              mainstay("check"));
      case ARTIFACT_NOT_ON_HOST ->
          Message.of("Run the same command again to copy the missing data to the host.");
      case CONTAINERD_DROP_IN_INVALID ->
          Message.of("Correct or remove the drop-in file, then run the same command again.");
      case VOLUME_STILL_MOUNTED ->
          Message.of(
              "Unmount that path. If /etc/fstab has an entry for it, remove the entry. Then run the"
                  + " same command again.");
      case KUBELET_UNHEALTHY ->
          Message.of(
              "Run `journalctl -u kubelet -n 50` on the host and fix the cause, then run the same"
                  + " command again.");
      case KUBELET_SETTINGS_REJECTED ->
          Message.of(
              "Correct the `kubelet` section of the cluster file, then run the same command"
                  + " again.");
      case COMPONENT_SETTINGS_REJECTED ->
          Message.of("Correct the settings in the cluster file, then run the same command again.");
      case SETTINGS_ROLLBACK_UNHEALTHY ->
          Message.of(
              "Run %s to check the master. Correct the settings in the cluster file, then run the"
                  + " same command again.",
              mainstay("status"));
      case STATIC_POD_OVERRIDDEN ->
          Message.of(
              "Move the extra file out of /etc/kubernetes/manifests, then run the same command"
                  + " again.");
      case MIRROR_POD_MISSING ->
          Message.of(
              "Repair the admission webhook or policy that rejects the pod, or exempt the"
                  + " kube-system namespace from it. Then run the same command again.");
      case WEBHOOK_UNAVAILABLE ->
          Message.of(
              "Repair the webhook, or exempt the kube-system namespace from it. Then run the same"
                  + " command again.");
      case SECRETS_NOT_REWRITTEN ->
          Message.of(
              "All Secrets are still readable. Repair the admission webhook or policy that rejects"
                  + " the updates, then run the same command again.");
      case UPGRADE_ROLLED_BACK ->
          Message.of(
              "Run %s to check the node, and read the logs in /var/lib/mainstay/log on %s. Fix the"
                  + " cause, then run the same command again.",
              mainstay("status"), node);
      case UPGRADE_VERIFICATION_FAILED ->
          Message.of(
              "Check the certificates with %s. Then run %s, which repairs kubeconfigs, /etc/hosts"
                  + " and static pods before it continues.",
              mainstay("certs list"), mainstay("apply"));
      case ETCD_VERSION_INCOMPATIBLE ->
          Message.of(
              "Choose a Kubernetes version that ships the same or the next minor version of etcd.");
      case RENEWAL_VERIFICATION_FAILED ->
          Message.of(
              "The master still uses its old certificates. Check the host's clock and"
                  + " /var/lib/mainstay/log/renew.log on %s, then run the same command again.",
              node);
      case CERTIFICATE_NOT_VALID ->
          Message.of(
              "Run %s to find expired certificates and %s to renew them. If none has expired,"
                  + " compare the clocks of the hosts.",
              mainstay("certs list"), mainstay("certs renew"));
      case ETCD_MEMBER_DISCONNECTED ->
          Message.of(
              "An etcd member is disconnected. Run %s to find it, and repair that master first.",
              mainstay("status"));
      case ETCD_PEER_INACTIVE ->
          Message.of(
              "Restart etcd on this master: find its container with `crictl ps --name etcd` and"
                  + " stop it with `crictl stop ID`. After the kubelet has restarted etcd, run the"
                  + " same command again.");
      case ETCD_MEMBER_NOT_REMOVED ->
          Message.of(
              "This usually happens when other masters are down. Bring them back first. If one is"
                  + " permanently lost, remove it with %s.",
              mainstay("apply --remove NAME"));
      case UNKNOWN_ETCD_DATA ->
          Message.of(
              "If the data is no longer needed, move it out of /var/lib/etcd. Then run the same"
                  + " command again.");
      case ETCD_STILL_FULL ->
          Message.of(
              "Delete the objects that fill the database, or raise the quota: set `etcd: {flags:"
                  + " {quota-backend-bytes: 8589934592}}` in the cluster file and run %s.",
              mainstay("apply"));
      case SNAPSHOT_VERIFICATION_FAILED ->
          Message.of(
              "Take a new snapshot or use another backup. If that fails too, check the members with"
                  + " %s.",
              mainstay("etcd members"));
      case BACKUP_NEEDS_ENCRYPTION ->
          Message.of(
              "Nothing was restored. Set `secrets: {encrypt: true}` in the cluster file and run %s."
                  + " Then run the same command again.",
              mainstay("apply"));
      case BUCKET_REQUEST_FAILED ->
          Message.of(
              "Check `etcd.backup.s3` in the cluster file. The master must be able to connect to"
                  + " the server, and the credentials must have permission to list, read, write and"
                  + " delete objects. Then run the same command again.");
      case OTHER_RESTORE_UNFINISHED ->
          Message.of(
              "Finish that restore or recovery first. To do so, repeat the command that started"
                  + " it.");
      case MASTER_STILL_RUNNING ->
          Message.of(
              "Restore access to that master from the control machine, or power it off permanently"
                  + " and pass `--lost NAME`. If an earlier recovery stopped masters that you still"
                  + " need, run %s to restart them with their old data.",
              mainstay("etcd undo"));
    };
  }
}
