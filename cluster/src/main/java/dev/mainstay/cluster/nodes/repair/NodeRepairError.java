package dev.mainstay.cluster.nodes.repair;

import dev.mainstay.model.ErrorCode;

/** Error codes for what people break on a node. */
public enum NodeRepairError implements ErrorCode {
  /** A static pod manifest or a file of the kubelet is missing or empty. */
  NODE_FILE_LOST,
  NODE_IDENTITY_LOST,
  /** The Node was deleted, and its kubelet has created a new one. */
  NODE_REGISTERED_AGAIN,
  NODE_WAS_RESET
}
