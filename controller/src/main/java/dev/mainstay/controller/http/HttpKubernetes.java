package dev.mainstay.controller.http;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.ConfigMap;
import dev.mainstay.controller.api.EndpointSlice;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.api.Lease;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.PersistentVolume;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.http.Transport.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates the controller's operations into requests. */
public final class HttpKubernetes extends HttpNodeApi implements Kubernetes {
  public static final String FENCING = "/api/v1/namespaces/kube-system/configmaps/mainstay-fencing";
  private static final String SLICES = "/apis/discovery.k8s.io/v1/namespaces/%s/endpointslices/%s";
  private static final String API_SLICE = SLICES.formatted("default", "kubernetes");
  private static final String OPERATIONS = "json-patch+json";

  /** The object is gone, was replaced, or fails the test of a patch. */
  private static final Set<Integer> OBSOLETE =
      Set.of(ApiException.NOT_FOUND, ApiException.CONFLICT, 422);

  private final Transport transport;
  private final SliceCache slices;

  /** The EndpointSlice of the Service "kubernetes". */
  record ApiSlice(@Nullable List<Addresses> endpoints) {
    record Addresses(List<String> addresses) {}
  }

  /** A PersistentVolumeClaim. */
  record Claim(Spec spec) {
    record Spec(String volumeName) {}
  }

  public HttpKubernetes(Transport transport) {
    super(transport::send);
    this.transport = transport;
    this.slices = new SliceCache(transport);
  }

  @Override
  public List<Lease> leases() {
    return list("list the Leases", LEASES + "?limit=1000", Lease.class);
  }

  @Override
  public void annotateThrough(String host, String node, String copy, String key, String value) {
    String what = "change a Lease through " + host;
    String url = transport.urlOf(host) + LEASES + "/" + node;
    // This comes first, because the copy needs an existing map of annotations.
    transport.send(
        patch(what, url, MERGE, Map.of("metadata", Map.of("annotations", Map.of(key, value)))));
    String target = "/metadata/annotations/" + copy.replace("/", "~1");
    transport.send(
        patch(
            what,
            url,
            OPERATIONS,
            List.of(Map.of("op", "copy", "from", "/spec/renewTime", "path", target))));
  }

  @Override
  public List<Node> nodes() {
    return list("list the Nodes", NODES + "?limit=200", Node.class);
  }

  @Override
  public List<Pod> pods(String node) {
    return list(
        "list the pods of a node",
        "/api/v1/pods?fieldSelector=spec.nodeName%3D"
            + node
            + ",status.phase!%3DSucceeded,status.phase!%3DFailed",
        Pod.class);
  }

  @Override
  public boolean isLocalClaim(String namespace, String claim) {
    return find(
            "read a claim",
            "/api/v1/namespaces/" + namespace + "/persistentvolumeclaims/" + claim,
            Claim.class)
        .map(found -> found.spec().volumeName())
        .filter(name -> !name.isEmpty())
        .flatMap(name ->
            find("read a volume", "/api/v1/persistentvolumes/" + name, PersistentVolume.class))
        .filter(PersistentVolume::isLocal)
        .isPresent();
  }

  @Override
  public void setCondition(Pod.Ref pod, Condition condition) {
    unlessObsolete(
        patch(
            "change the status of a pod",
            pod.path() + "/status",
            STRATEGIC,
            status(pod.uid(), condition)));
  }

  @Override
  public void delete(Pod.Ref pod) {
    String options = Json.write(Map.of("preconditions", Map.of("uid", pod.uid())));
    unlessObsolete(new Request("delete a pod", "DELETE", pod.path(), "json", options));
  }

  @Override
  public void watchEndpointSlices(Runnable working) {
    slices.watch(working);
  }

  @Override
  public Collection<EndpointSlice> endpointSlices() {
    return slices.all();
  }

  @Override
  public void stopServing(EndpointSlice slice, List<Integer> positions) {
    List<Object> operations = new ArrayList<>();
    for (int position : positions) {
      String uid = slice.endpoints().get(position).targetRef().orElseThrow().uid();
      String path = "/endpoints/" + position;
      operations.add(Map.of("op", "test", "path", path + "/targetRef/uid", "value", uid));
      operations.add(
          Map.of(
              "op",
              "add",
              "path",
              path + "/conditions",
              "value",
              Map.of("ready", false, "serving", false)));
    }
    unlessObsolete(
        patch(
            "change an EndpointSlice",
            SLICES.formatted(slice.metadata().namespace(), slice.metadata().name()),
            OPERATIONS,
            operations));
  }

  @Override
  public List<String> apiServers() {
    return find("read an EndpointSlice", API_SLICE, ApiSlice.class)
        .map(ApiSlice::endpoints)
        .orElse(List.of())
        .stream()
        .map(endpoint -> endpoint.addresses().getFirst())
        .toList();
  }

  @Override
  public void removeApiServer(String address, int position) {
    String path = "/endpoints/" + position;
    unlessObsolete(
        patch(
            "change an EndpointSlice",
            API_SLICE,
            OPERATIONS,
            List.of(
                Map.of("op", "test", "path", path + "/addresses/0", "value", address),
                Map.of("op", "remove", "path", path))));
  }

  @Override
  public ConfigMap fencing() {
    String what = "read the ConfigMap mainstay-fencing";
    return find(what, FENCING, ConfigMap.class)
        .orElseGet(() -> {
          transport.repairRole();
          return GoJson.read(transport.send(Request.get(what, FENCING)), ConfigMap.class);
        });
  }

  @Override
  public ConfigMap change(ConfigMap fencing, Map<String, String> data) {
    Map<String, Object> change =
        Map.of(
            "metadata",
            Map.of("resourceVersion", fencing.metadata().resourceVersion()),
            "data",
            removingEmpty(data));
    return GoJson.read(
        transport.send(patch("change the ConfigMap mainstay-fencing", FENCING, MERGE, change)),
        ConfigMap.class);
  }

  private <T> List<T> list(String what, String path, Class<T> type) {
    List<T> items = new ArrayList<>();
    transport.list(what, path, type, page -> items.addAll(page.items()));
    return items;
  }

  private void unlessObsolete(Request request) {
    ignoring(OBSOLETE, request);
  }
}
