package dev.mainstay.server.setup;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.stored.StoredError;
import dev.mainstay.features.adoption.AdoptError;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.ssh.SshError;

/**
 * Rewords problems for a user who has filled in a form, and has neither a cluster file nor a
 * command line.
 */
final class SetupAdvice {
  private SetupAdvice() {}

  static Problem reword(Problem problem) {
    return new Problem(
        problem.severity(),
        problem.code(),
        problem.where().startsWith(FileSet.CLUSTER_FILE) ? "" : problem.where(),
        problem.what(),
        Message.from(advice(problem)));
  }

  private static CharSequence advice(Problem problem) {
    return switch (problem.code()) {
      case SshError.SSH_KEY_REJECTED ->
          "Install the public key from the step \"SSH key\" on this host, or correct the SSH user"
              + " in the step \"Hosts\".";
      case SshError.SSH_CONNECTION_REFUSED,
          SshError.SSH_HOST_UNREACHABLE,
          SshError.SSH_HOST_UNRESOLVED,
          ClusterFileError.NODE_NAME_UNRESOLVED ->
          "Check the address and the SSH port in the step \"Hosts\". The host must run sshd, and"
              + " this console must be able to reach it.";
      case SshError.ROOT_ACCESS_REQUIRED, SshError.SUDO_PASSWORD_REJECTED ->
          "In the step \"Hosts\", enter root or a user who may use sudo, and any password that sudo"
              + " requires.";
      case ObservationError.HOSTS_UNREACHABLE ->
          "Correct these problems, then select \"Check again\".";
      case AdoptError.NOT_A_KUBEADM_NODE, StoredError.NOT_A_MASTER ->
          "In the step \"Hosts\", enter the address of one of the cluster's masters.";
      case AdoptError.ALREADY_MANAGED ->
          "It needs no adoption. Paste its cluster file on the page \"Add a cluster\".";
      default -> problem.remedy();
    };
  }
}
