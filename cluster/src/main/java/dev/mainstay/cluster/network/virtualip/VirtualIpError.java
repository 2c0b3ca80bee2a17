package dev.mainstay.cluster.network.virtualip;

import dev.mainstay.model.ErrorCode;

/** Error codes for the virtual IP. */
public enum VirtualIpError implements ErrorCode {
  VIRTUAL_IP_IN_USE,
  VIRTUAL_IP_NOT_HELD,
  VIRTUAL_IP_OUTSIDE_SUBNET,
  VIRTUAL_IP_SERVICE_STOPPED,
  VIRTUAL_IP_SPLIT_BRAIN
}
