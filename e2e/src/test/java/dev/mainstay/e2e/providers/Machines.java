package dev.mainstay.e2e.providers;

import java.io.IOException;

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
}
