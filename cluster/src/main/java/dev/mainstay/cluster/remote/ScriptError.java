package dev.mainstay.cluster.remote;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.util.function.Function;

/** Error codes for scripts that fail on a host. */
public enum ScriptError implements ErrorCode {
  ARTIFACT_NOT_ON_HOST(
      _ -> Message.of("Run the same command again to copy the missing data to the host.")),
  BACKUP_NEEDS_ENCRYPTION(_ ->
      Message.of(
          "Nothing was restored. Set `secrets: {encrypt: true}` in the cluster file and run %s."
              + " Then run the same command again.",
          mainstay("apply"))),
  BUCKET_REQUEST_FAILED(_ ->
      Message.of(
          "Check `etcd.backup.s3` in the cluster file. The master must be able to connect to"
              + " the server, and the credentials must have permission to list, read, write and"
              + " delete objects. Then run the same command again.")),
  /** A program on the host rejected a certificate as expired or not yet valid. */
  CERTIFICATE_NOT_VALID(_ ->
      Message.of(
          "Run %s to find expired certificates and %s to renew them. If none has expired,"
              + " compare the clocks of the hosts.",
          mainstay("certs list"), mainstay("certs renew"))),
  COMPONENT_SETTINGS_REJECTED(_ ->
      Message.of("Correct the settings in the cluster file, then run the same command again.")),
  CONTAINERD_DROP_IN_INVALID(
      _ -> Message.of("Correct or remove the drop-in file, then run the same command again.")),
  /** etcd refused a change of its members. */
  ETCD_MEMBER_DISCONNECTED(_ ->
      Message.of(
          "An etcd member is disconnected. Run %s to find it, and repair that master first.",
          mainstay("status"))),
  ETCD_MEMBER_NOT_REMOVED(_ ->
      Message.of(
          "This usually happens when other masters are down. Bring them back first. If one is"
              + " permanently lost, remove it with %s.",
          mainstay("apply --remove NAME"))),
  ETCD_PEER_INACTIVE(_ ->
      Message.of(
          "Restart etcd on this master: find its container with `crictl ps --name etcd` and"
              + " stop it with `crictl stop ID`. After the kubelet has restarted etcd, run the"
              + " same command again.")),
  ETCD_STILL_FULL(_ ->
      Message.of(
          "Delete the objects that fill the database, or raise the quota: set `etcd: {flags:"
              + " {quota-backend-bytes: 8589934592}}` in the cluster file and run %s.",
          mainstay("apply"))),
  /** The etcd of the new Kubernetes version cannot read the existing data. */
  ETCD_VERSION_INCOMPATIBLE(_ ->
      Message.of(
          "Choose a Kubernetes version that ships the same or the next minor version of etcd.")),
  VOLUME_BACKUPS_NOT_INSTALLED(_ -> Message.of("Run %s first.", mainstay("apply"))),
  VOLUME_DIRECTORY_CHANGED(_ ->
      Message.of(
          "Check that the disk of the volume is mounted. To stop the move instead, run %s.",
          mainstay("volumes undo NAMESPACE/CLAIM"))),
  HOST_BUSY(
      _ -> Message.of("Wait for the earlier run to finish, then run the same command again.")),
  HOST_CHANGED_DURING_RUN(_ ->
      Message.of(
          "Run the same command again. Mainstay inspects the host again and makes a new plan.")),
  HOST_OUT_OF_SPACE(_ ->
      Message.of("Free disk space on the host (see `df -h`), then run the same command again.")),
  HOST_PREPARATION_FAILED(node ->
      Message.of(
          "Correct the `host` settings or the script, then run the same command again. The full"
              + " output of a script is in /var/lib/mainstay/log/prepare.log on %s.",
          node)),
  HOST_PREPARATION_STOPPED_NODE(node ->
      Message.of(
          "Repair %s and correct the `host` settings, then run the same command again.", node)),
  /** kubeadm failed. If a component keeps exiting, the message shows its log. */
  KUBEADM_FAILED(node ->
      Message.of(
          "Read the full kubeadm output in /var/lib/mainstay/log on %s and fix the cause, then"
              + " run the same command again.",
          node)),
  KUBELET_SETTINGS_REJECTED(_ ->
      Message.of(
          "Correct the `kubelet` section of the cluster file, then run the same command"
              + " again.")),
  /** kubeadm started the kubelet, but its health endpoint did not respond. */
  KUBELET_UNHEALTHY(_ ->
      Message.of(
          "Run `journalctl -u kubelet -n 50` on the host and fix the cause, then run the same"
              + " command again.")),
  MASTER_STILL_RUNNING(_ ->
      Message.of(
          "Restore access to that master from the control machine, or power it off permanently"
              + " and pass `--lost NAME`. If an earlier recovery stopped masters that you still"
              + " need, run %s to restart them with their old data.",
          mainstay("etcd undo"))),
  MIRROR_POD_MISSING(_ ->
      Message.of(
          "Repair the admission webhook or policy that rejects the pod, or exempt the"
              + " kube-system namespace from it. Then run the same command again.")),
  OS_UPDATE_FAILED(node ->
      Message.of(
          "Read /var/lib/mainstay/log/os-update.log on %s, and repair the repositories or packages."
              + " Then run the same command again.",
          node)),
  OTHER_RESTORE_UNFINISHED(_ ->
      Message.of(
          "Finish that restore or recovery first. To do so, repeat the command that started"
              + " it.")),
  NODE_CONTROLLER_DOES_NOT_START(node ->
      Message.of(
          "Check that %s has free memory, and that it may run programs from"
              + " /usr/local/lib/mainstay. To continue without fast failover, set `failover: {fast:"
              + " false}`.",
          node)),
  PACKAGE_MANAGER_BUSY(node ->
      Message.of(
          "The host was not rebooted, because that could leave packages half-installed. Let the"
              + " package manager on %s finish, then run the same command again.",
          node)),
  PEER_TRANSFER_STALLED(_ ->
      Message.of(
          "Run the same command again. If the network drops large packets, %s reports the"
              + " largest size that gets through.",
          mainstay("check"))),
  RENEWAL_VERIFICATION_FAILED(node ->
      Message.of(
          "The master still uses its old certificates. Check the host's clock and"
              + " /var/lib/mainstay/log/renew.log on %s, then run the same command again.",
          node)),
  /** A step failed on a host, and no more specific code applies. */
  SCRIPT_FAILED(node ->
      Message.of(
          "Check the logs in /var/lib/mainstay/log on %s, then run the same command again.", node)),
  SECRETS_NOT_REWRITTEN(_ ->
      Message.of(
          "All Secrets are still readable. Repair the admission webhook or policy that rejects"
              + " the updates, then run the same command again.")),
  /** A master is still unhealthy after its old settings were restored. */
  SETTINGS_ROLLBACK_UNHEALTHY(_ ->
      Message.of(
          "Run %s to check the master. Correct the settings in the cluster file, then run the"
              + " same command again.",
          mainstay("status"))),
  SNAPSHOT_VERIFICATION_FAILED(_ ->
      Message.of(
          "Take a new snapshot or use another backup. If that fails too, check the members with"
              + " %s.",
          mainstay("etcd members"))),
  STATIC_POD_OVERRIDDEN(_ ->
      Message.of(
          "Move the extra file out of /etc/kubernetes/manifests, then run the same command"
              + " again.")),
  TRANSFER_INCOMPLETE(_ ->
      Message.of(
          "The connection to the host was slow or was interrupted. Run the same command"
              + " again.")),
  UNKNOWN_ETCD_DATA(_ ->
      Message.of(
          "If the data is no longer needed, move it out of /var/lib/etcd. Then run the same"
              + " command again.")),
  UPGRADE_ROLLED_BACK(node ->
      Message.of(
          "Run %s to check the node, and read the logs in /var/lib/mainstay/log on %s. Fix the"
              + " cause, then run the same command again.",
          mainstay("status"), node)),
  UPGRADE_VERIFICATION_FAILED(_ ->
      Message.of(
          "Check the certificates with %s. Then run %s, which repairs kubeconfigs, /etc/hosts"
              + " and static pods before it continues.",
          mainstay("certs list"), mainstay("apply"))),
  VOLUME_STILL_MOUNTED(_ ->
      Message.of(
          "Unmount that path. If /etc/fstab has an entry for it, remove the entry. Then run the"
              + " same command again.")),
  WEBHOOK_UNAVAILABLE(_ ->
      Message.of(
          "Repair the webhook, or exempt the kube-system namespace from it. Then run the same"
              + " command again."));

  @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
  private final Function<NodeName, Message> advice;

  ScriptError(Function<NodeName, Message> advice) {
    this.advice = advice;
  }

  /** What to do about a script that failed with this code on {@code node}. */
  Message advice(NodeName node) {
    return advice.apply(node);
  }
}
