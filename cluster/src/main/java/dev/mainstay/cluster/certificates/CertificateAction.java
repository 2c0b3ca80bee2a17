package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a step does by which certificates are renewed. */
public sealed interface CertificateAction extends Action.OfCertificates {
  /**
   * Renews certificates of a master and lets its components take them.
   *
   * @param names those to renew; empty where components only have to take what lies on disk
   * @param forMoreNames whether the apiserver's is made anew for the names of the file: a renewal
   *     keeps those that it has
   * @param gate the other masters that must serve before it is this one's turn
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

    /** How many of the host's certificates the names are; kubeadm is faster with all at once. */
    public enum Share {
      ALL,
      SOME
    }

    /** What holds once the master has new certificates. */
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
   */
  record Repair(NodeSpec node, Map<String, NodeSpec> shared, List<String> reissued)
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
   * Approves the requests of the cluster's own kubelets for serving certificates.
   *
   * @param requests decides which requests are genuine
   * @param awaited the nodes that must have a certificate for their address afterwards
   */
  record ApproveRequests(ServingRequests requests, List<NodeSpec> awaited)
      implements CertificateAction {
    public ApproveRequests {
      awaited = List.copyOf(awaited);
    }
  }

  /**
   * Renews what a kubelet could not renew itself.
   *
   * @param signer the master that signs, where anything has to be signed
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
}
