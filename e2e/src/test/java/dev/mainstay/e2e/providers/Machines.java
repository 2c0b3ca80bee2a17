package dev.mainstay.e2e.providers;

import java.io.IOException;
import java.util.List;

/** What the servers of a stand-in run on. */
public interface Machines {
  /**
   * Boots a new machine, and returns its address. {@code address} is empty unless the client has
   * chosen one.
   */
  String boot(String name, String userData, String address) throws IOException;

  /** The CD drive of a running machine is empty from now on. */
  default void eject(String name) throws IOException {}

  void stop(String name);

  void delete(String name);

  /** Starts a load balancer, and returns its address. */
  default String startBalancer(List<Integer> ports, int healthPort, String healthPath) {
    return "10.0.0.250";
  }

  default void addTarget(String name) {}

  /** What the load balancer reports for the machine {@code name}. */
  default String health(String name) {
    return "unknown";
  }

  default void deleteBalancer() {}
}
