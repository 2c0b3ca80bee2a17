package dev.mainstay.cluster.nodes.labels;

import dev.mainstay.model.ErrorCode;

/** Error codes for the placement of nodes in zones. */
public enum ZoneError implements ErrorCode {
  QUORUM_DEPENDS_ON_ZONE
}
