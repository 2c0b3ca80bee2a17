package dev.mainstay.model;

/** A typed value of the cluster file, which {@link ClusterSpec#get} returns. */
public interface Setting<T> {
  /** The name of its key, which no other setting has. */
  String name();

  /** The value if the cluster file omits the key. */
  T absent();
}
