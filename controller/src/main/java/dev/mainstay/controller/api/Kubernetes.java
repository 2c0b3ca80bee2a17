package dev.mainstay.controller.api;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The API server of this master. Each method blocks for a limited time, and throws {@link
 * ApiException} if it fails. Nodes have their Kubernetes names.
 *
 * <p>A method that takes an object fails with a conflict if the object has changed since it was
 * read. In its maps, an empty value removes the key.
 */
public interface Kubernetes extends NodeApi {
  /** The Leases of all nodes. This read needs a quorum of etcd. */
  List<Lease> leases();

  /**
   * Uses the API server on {@code host} to copy the renewal time of a Lease into the annotation
   * {@code copy}, and to set the annotation {@code key}.
   */
  void annotateThrough(String host, String node, String copy, String key, String value);

  List<Node> nodes();

  /** The pods of a node that have not finished. */
  List<Pod> pods(String node);

  /** Whether the claim is bound to a volume that only one node can use. */
  boolean isLocalClaim(String namespace, String claim);

  /** Does nothing if the pod is gone. */
  void setCondition(Pod.Ref pod, Condition condition);

  /** Does nothing if the pod is gone. */
  void delete(Pod.Ref pod);

  /** Keeps {@link #endpointSlices} current for some minutes. Calls {@code working} once it does. */
  void watchEndpointSlices(Runnable working);

  /** The slices that Kubernetes manages. This method sends no request. */
  Collection<EndpointSlice> endpointSlices();

  /** Marks endpoints as not ready. Does nothing if their positions have changed. */
  void stopServing(EndpointSlice slice, List<Integer> positions);

  /** The addresses of the Service "kubernetes". */
  List<String> apiServers();

  /** Does nothing if the address is not at that position of {@link #apiServers} any more. */
  void removeApiServer(String address, int position);

  /** The ConfigMap that limits fencing. */
  ConfigMap fencing();

  ConfigMap change(ConfigMap fencing, Map<String, String> data);
}
