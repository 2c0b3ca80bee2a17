package dev.mainstay.cluster.rotation;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.model.NodeSpec;
import java.util.Optional;

/** The actions of a CA rotation. A generation is {@code old} or {@code new}. */
sealed interface RotationAction extends Action {
  /** Generates the new CAs on a master. */
  record Generate(NodeSpec master, boolean serviceAccountKey) implements RotationAction {}

  /** Copies the CA files from the master {@code source}. */
  record Prepare(NodeSpec node, NodeSpec source) implements RotationAction {}

  /** Changes what a master trusts or signs with, once the other masters are healthy. */
  record ChangeMaster(NodeSpec master, NodeRotation.Aspect aspect, String state)
      implements RotationAction {}

  /** Changes what a worker trusts. */
  record ChangeWorker(NodeSpec worker, String state) implements RotationAction {}

  /**
   * Replaces the certificates of a kubelet.
   *
   * @param server its current serving certificate as PEM in base64, if the cluster signed that
   */
  record ReissueKubelet(NodeSpec node, String generation, Optional<String> server)
      implements RotationAction {}

  /** Reissues the tokens in Secrets, and gives pods time to load their new tokens. */
  record RefreshTokens() implements RotationAction {}

  /** Updates the ConfigMaps that publish the CAs. */
  record Publish() implements RotationAction {}

  /** Uploads a backup, because those in the bucket contain the dropped CAs. */
  record UploadBackup() implements RotationAction {}

  /** Deletes the files of the rotation from a node. */
  record Finish(NodeSpec node) implements RotationAction {}
}
