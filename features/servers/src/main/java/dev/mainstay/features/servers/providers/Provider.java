package dev.mainstay.features.servers.providers;

import dev.mainstay.model.MachineSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One account at a provider. Its methods are called in parallel, and fail with a {@link
 * ProviderError}. The caller proves that it owns whatever it changes.
 */
public interface Provider {
  /** The label that has the name of the cluster. */
  String CLUSTER = "mainstay-cluster";

  /** The label that has the ID of the cluster. */
  String ID = "mainstay-id";

  /** What can be ordered, and what is sold out. An empty {@code machine} asks for suggestions. */
  List<Offer> offers(MachineSpec machine) throws InterruptedException;

  /**
   * Fails if the account is missing an image, a storage, a bridge or a privilege that an order for
   * {@code machine} needs. It changes nothing.
   */
  default void verify(MachineSpec machine) throws InterruptedException {}

  /** All servers whose label {@link #CLUSTER} is {@code cluster}. The result may lag. */
  List<Server> servers(String cluster) throws InterruptedException;

  /**
   * The servers whose label {@link #ID} is {@code id}, although their cluster may have another name
   * than {@code cluster}.
   */
  List<Server> serversWithId(String cluster, String id) throws InterruptedException;

  /** The current state; empty only if the provider says that there is no such server. */
  Optional<Server> get(String id) throws InterruptedException;

  /**
   * Creates a server together with its labels, and refuses a name that is taken. It sends the order
   * only once.
   */
  Server create(ServerOrder order) throws InterruptedException;

  /** Completes a creation, also one that another process has begun, and powers the server on. */
  void start(Server server) throws InterruptedException;

  /** Whether it bills each hour that a server has begun. */
  default boolean billsHourly() {
    return false;
  }

  /** Whether a new server reads its user data from a medium that {@link #ejectSeed} removes. */
  default boolean usesSeed() {
    return false;
  }

  /** Removes and deletes that medium, if it is still there. cloud-init must be disabled first. */
  default void ejectSeed(Server server) throws InterruptedException {}

  /** Replaces all labels. */
  void label(Server server, Map<String, String> labels) throws InterruptedException;

  /** Cuts the power. */
  void powerOff(Server server) throws InterruptedException;

  void delete(Server server) throws InterruptedException;

  /**
   * A phrase for each disk that a user has added to the server and that {@link #delete} destroys,
   * such as {@code the added disk scsi1}.
   */
  default List<String> addedDisks(Server server) throws InterruptedException {
    return List.of();
  }

  /** Creates or updates what the servers share, and returns a phrase for each change. */
  List<String> prepare(SharedSettings settings, boolean isDryRun) throws InterruptedException;

  /** Empty if the provider has no such product. */
  default Optional<LoadBalancers> loadBalancers() {
    return Optional.empty();
  }

  /**
   * Everything else that Mainstay has created for clusters of this name, in the order of deletion.
   */
  List<Resource> resources(String cluster) throws InterruptedException;

  void deleteResource(Resource resource) throws InterruptedException;

  /** Phrases for the things in the account that cost money and that Mainstay does not delete. */
  default List<String> otherCosts() throws InterruptedException {
    return List.of();
  }
}
