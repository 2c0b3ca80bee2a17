package dev.mainstay.model;

/** The role of a node. A master is a control plane node. */
public enum Role implements Worded {
  MASTER,
  WORKER
}
