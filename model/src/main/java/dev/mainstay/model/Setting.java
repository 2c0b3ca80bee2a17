package dev.mainstay.model;

/** A typed value of the cluster file, which {@link ClusterSpec#get} returns. */
public interface Setting<T> {
  /** The top-level key. */
  String name();

  /** The value if the cluster file omits the key. */
  T absent();
}
