package dev.mainstay.cluster.network.dns;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.nodes.settings.KubeadmGenerator;
import dev.mainstay.cluster.objects.LiveObject;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** The objects of kubeadm's CoreDNS. */
final class DnsObjects implements ObjectGroup {
  static final String NAME = "coredns";

  private static final List<KubeObject> OBJECTS =
      LiveObject.declaredIn(Scripts.resource("network/dns/objects.yaml"));
  private static final ApiRequest DEPLOYMENT =
      LiveObject.read(LiveObject.workloadOf(OBJECTS).orElseThrow());
  private static final ApiRequest ENDPOINTS =
      ApiRequest.get("/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices")
          .with("labelSelector", "kubernetes.io/service-name=kube-dns");

  /** kubeadm gives the Service this address of the first service range. */
  private static final int ADDRESS = 10;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String harm(KubeObject object) {
    return object.id().kind().matches("Service|Deployment")
        ? "pods cannot resolve names"
        : "CoreDNS misses changes, or fails at its next start";
  }

  @Override
  public List<KubeObject> declared() {
    return OBJECTS;
  }

  @Override
  public List<ApiRequest> evidence() {
    return List.of(ENDPOINTS);
  }

  @Override
  public List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    boolean isForeign =
        live.object(DEPLOYMENT)
            .filter(
                deployment -> deployment.at("/metadata/labels").has("app.kubernetes.io/managed-by"))
            .isPresent();
    return isForeign
        ? List.of()
        : LiveObject.inUse(OBJECTS, live).stream()
            .map(object ->
                object.id().kind().equals("Service") ? service(object, spec, facts, live) : object)
            .toList();
  }

  /** The user may have pointed the kubelets to another address, or the Service to other pods. */
  private static KubeObject service(
      KubeObject declared, ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    ObjectNode tree = (ObjectNode) declared.tree().deepCopy();
    String address = spec.network().services().first().address(ADDRESS).value();
    if (addressOfKubelets(facts).equals(Optional.of(address))) {
      tree.withObjectProperty("spec").put("clusterIP", address);
    }
    // A user who has turned CoreDNS off needs their own selector again when their pods return.
    boolean isOff =
        live.object(DEPLOYMENT).filter(dns -> dns.at("/spec/replicas").asInt(1) == 0).isPresent();
    if (isOff || !selectsNothing(live)) {
      tree.withObjectProperty("spec").remove("selector");
    }
    return declared.with(tree);
  }

  @Override
  public List<KubeObject> generate(StepContext context, List<KubeObject> lost)
      throws InterruptedException {
    List<KubeObject> objects = new KubeadmGenerator(context).addon(NAME);
    Optional<Address> address =
        addressOfKubelets(context.facts())
            .flatMap(Address::parse)
            .filter(context.spec().network().services().first()::contains);
    // The kubelets may also use a Service of the user.
    if (address.isPresent()
        && context
            .api("checking the address of the DNS Service")
            .find(ApiRequest.get("/apis/networking.k8s.io/v1/ipaddresses/" + address.get()))
            .isEmpty()) {
      objects.stream()
          .filter(object -> object.id().kind().equals("Service"))
          .forEach(service ->
              service.tree().withObjectProperty("spec").put("clusterIP", address.get().value()));
    }
    return objects;
  }

  /** Empty unless all kubelets use the same one. */
  private static Optional<String> addressOfKubelets(ClusterFacts facts) {
    Set<String> inUse =
        facts.hosts().values().stream()
            .flatMap(host -> host.runtime().setup().clusterDns().stream())
            .collect(Collectors.toSet());
    return inUse.stream().findFirst().filter(_ -> inUse.size() == 1);
  }

  /** Whether the Service is known to have no endpoints. */
  static boolean selectsNothing(ApiResponses live) {
    return live.object(ENDPOINTS)
        .filter(slices ->
            slices.path("items").valueStream().allMatch(slice -> slice.path("endpoints").isEmpty()))
        .isPresent();
  }
}
