package dev.mainstay.model;

import java.util.List;

/**
 * The control plane components that run on every master but are active only on the one that holds
 * their leader lease.
 */
public enum Controller {
  MANAGER("controllerManager", "kube-controller-manager"),
  SCHEDULER("scheduler", "kube-scheduler");

  /** The addresses that it may listen on: all masters have them, and loopback is among them. */
  public static final List<String> BIND_ADDRESSES = List.of("127.0.0.1", "0.0.0.0", "::");

  private final String key;
  private final String component;

  Controller(String key, String component) {
    this.key = key;
    this.component = component;
  }

  /** What its settings are called, in a cluster file and in kubeadm's configuration. */
  public String key() {
    return key;
  }

  /** What its program and its static pod are called. */
  public String component() {
    return component;
  }
}
