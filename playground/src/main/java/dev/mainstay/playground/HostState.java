package dev.mainstay.playground;

import dev.mainstay.model.Worded;

/** Whether a host is running and connected to the network. */
public enum HostState implements Worded {
  RUNNING,
  /** Powered off, its disk kept. */
  STOPPED,
  /** Running, with no network. */
  CUT
}
