package dev.mainstay.model;

/** A typed value of the cluster file, which {@link ClusterSpec#get} returns. */
public interface Setting<T> {
  /** The name of its key, which no other setting has. */
  String name();

  /** The value if the cluster file omits the key. */
  T absent();

  /** A setting that is not declared as a key. */
  static <T> Setting<T> of(String name, T absent) {
    record Plain<V>(String name, V absent) implements Setting<V> {}
    return new Plain<>(name, absent);
  }
}
