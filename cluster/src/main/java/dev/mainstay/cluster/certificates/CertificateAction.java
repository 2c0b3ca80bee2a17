package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The actions that renew and repair certificates. */
public sealed interface CertificateAction extends RunnableAction {
  /**
   * Renews certificates of a master and makes its components load them.
   *
   * @param names the certificates to renew; empty if components only need to load the files on disk
   * @param forMoreNames whether to reissue the API server certificate with the names in the cluster
   *     file, because a renewal keeps the existing names
   * @param gate the other masters that must be healthy first
   */
  record RenewCertificates(
      NodeSpec node,
      List<KubeadmCertificate> names,
      boolean forMoreNames,
      Share share,
      List<NodeSpec> gate,
      Afterwards afterwards)
      implements CertificateAction {
    public RenewCertificates {
      names = List.copyOf(names);
      gate = List.copyOf(gate);
    }

    @Override
    public boolean renewsCertificates() {
      return true;
    }

    /**
     * Whether all or only some of the host's certificates are renewed. kubeadm is faster with all.
     */
    public enum Share {
      ALL,
      SOME
    }

    /** The state to expect after the renewal. */
    public enum Afterwards {
      /** Its etcd member is healthy and its API ready. */
      SERVES,
      /** It waits for others to make a quorum with, whose certificates ended too. */
      WAITS_FOR_QUORUM
    }
  }

  /**
   * Replaces damaged certificates, keys and kubeconfigs of a node, except those that the kubelet
   * keeps in its own directory.
   *
   * @param shared the node that has a complete copy of each CA or service account file to restore
   * @param reissued what to issue again, as {@code repair.sh} names it
   * @param stale the components that must restart afterwards
   */
  record Repair(
      NodeSpec node, Map<String, NodeSpec> shared, List<String> reissued, Set<String> stale)
      implements CertificateAction {
    public Repair {
      shared = Map.copyOf(shared);
      reissued = List.copyOf(reissued);
    }

    @Override
    public boolean renewsCertificates() {
      return true;
    }

    @Override
    public Set<String> restoredFiles() {
      return shared.keySet();
    }
  }

  /**
   * Restarts components of a master that cannot see its current keys.
   *
   * @param others the other masters that are reachable
   * @param members the size of etcd
   */
  record Restart(NodeSpec node, List<String> components, List<NodeSpec> others, int members)
      implements CertificateAction {}

  /**
   * Gives workers the tokens with which they replace an expired kubelet certificate.
   *
   * @param machineIds the machine ID of each worker's host
   */
  record IssueRecoveryTokens(Map<NodeSpec, String> machineIds) implements CertificateAction {
    public IssueRecoveryTokens {
      machineIds = Map.copyOf(machineIds);
    }
  }

  /**
   * Renews the certificates that a kubelet could not renew itself.
   *
   * @param signer the master that signs them, if any need signing
   */
  record RenewKubelet(NodeSpec node, Optional<NodeSpec> signer, List<KubeletCertificate> overdue)
      implements CertificateAction {
    public RenewKubelet {
      overdue = List.copyOf(overdue);
    }

    @Override
    public boolean renewsCertificates() {
      return true;
    }
  }

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    return run(context.spec(), context.remote(), progress);
  }

  /** Runs the action outside an apply. */
  default boolean run(ClusterSpec spec, RemoteScripts remote, Progress progress)
      throws InterruptedException {
    switch (this) {
      case RenewCertificates renewal -> new RenewMaster(spec, remote).renew(renewal, progress);
      case IssueRecoveryTokens issue -> new RecoveryTokens(spec, remote).issue(issue);
      case Restart restart -> new RenewMaster(spec, remote).restart(restart, progress);
      case Repair repair -> new RepairCertificates(spec, remote).repair(repair);
      case RenewKubelet renewal -> new KubeletRenewal(spec, remote).renew(renewal, progress);
    }
    return true;
  }
}
