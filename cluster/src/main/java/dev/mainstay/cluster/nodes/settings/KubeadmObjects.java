package dev.mainstay.cluster.nodes.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.objects.ConfigValues;
import dev.mainstay.cluster.objects.LiveObject;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/**
 * The ConfigMaps and permissions that nodes need. Those that only allow anonymous users to read
 * cluster-info are left out: Mainstay's joins work without them, and users remove them on purpose.
 */
public final class KubeadmObjects implements ObjectGroup {
  private static final List<KubeObject> OBJECTS =
      LiveObject.declaredIn(Scripts.resource("nodes/settings/kubeadm-objects.yaml"));

  /** The binding that lets the API server connect to kubelets. */
  public static final String KUBELET_CLIENT = "kubeadm:apiserver-kubelet-client";

  private static final String ROTATION = "kubeadm:node-autoapprove-certificate-rotation";
  private static final String CLUSTER_INFO = "cluster-info";

  @Override
  public String name() {
    return "kubeadm";
  }

  @Override
  public String harm(KubeObject object) {
    return switch (object.id().name()) {
      case KUBELET_CLIENT -> "the API server cannot fetch logs or run commands in pods";
      case "kubeadm-config", "kubelet-config" ->
          "joins and upgrades of nodes cannot use the cluster's settings";
      case ROTATION -> "kubelets cannot renew their client certificates";
      default -> "joins and upgrades of nodes fail";
    };
  }

  @Override
  public List<KubeObject> declared() {
    return OBJECTS;
  }

  @Override
  public List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    KubernetesVersion version = KubeadmGenerator.version(spec, facts);

    boolean hasKubeletBinding = hasKubeletBinding(version);
    // The owner of an adopted cluster may have removed permissions on purpose, for example to
    // approve certificates by hand.
    boolean joins = !facts.hostsOf(spec.nodes()).allMatch(HostFacts::isProvisioned);
    Predicate<String> isNeeded =
        name ->
            !facts.isAdopted(spec)
                || name.matches("kube(adm|let)-config")
                || (joins && !name.equals(KUBELET_CLIENT) && !name.equals(ROTATION));
    boolean isStored =
        facts.recorded().isPresent()
            && new PlanSettings(spec, facts, new PlanDraft()).hasSettingsStored();
    ConfigValues kubelet =
        ConfigValues.ofSettings("kubelet", isStored ? spec.settings().kubelet() : Map.of());
    ConfigValues cluster =
        new ConfigValues(
            "ClusterConfiguration",
            facts
                .recorded()
                .map(stored ->
                    Map.of(
                        "/controlPlaneEndpoint",
                        stored.endpoint(),
                        "/networking/podSubnet",
                        stored.network().pods().toString(),
                        "/networking/serviceSubnet",
                        stored.network().services().toString()))
                .orElse(Map.of()));
    return OBJECTS.stream()
        .map(kubelet::requireIn)
        .map(cluster::requireIn)
        .filter(object -> isNeeded.test(object.id().name()))
        .filter(object -> hasKubeletBinding || !object.id().name().equals(KUBELET_CLIENT))
        .toList();
  }

  /** Before these releases, the API server's client certificate was an administrator's. */
  static boolean hasKubeletBinding(KubernetesVersion version) {
    KubernetesVersion first =
        switch (version.minor()) {
          case 34 -> new KubernetesVersion(1, 34, 8);
          case 35 -> new KubernetesVersion(1, 35, 5);
          default -> new KubernetesVersion(1, 36, 1);
        };
    return version.compareTo(first) >= 0;
  }

  @Override
  public List<KubeObject> generate(StepContext context, List<KubeObject> lost)
      throws InterruptedException {
    List<KubeObject> objects = new ArrayList<>();
    List<KubeObject> settings = new ArrayList<>();
    for (KubeObject object : lost) {
      if (object.id().name().equals(CLUSTER_INFO)) {
        objects.add(clusterInfo(context, object));
      } else {
        (object.id().kind().equals("ConfigMap") ? settings : objects).add(object);
      }
    }
    if (!settings.isEmpty()) {
      // kubeadm crashes on a ConfigMap without any data. One that is missing returns 404 here.
      context
          .api("storing the cluster's settings")
          .write(
              settings.stream()
                  .map(map -> ApiRequest.merge(LiveObject.read(map).path(), map.tree()))
                  .toList());
      new KubeadmGenerator(context)
          .storeSettings(
              settings.stream().map(map -> map.id().name().replace("-config", "")).toList());
    }
    return objects;
  }

  /** kubeadm's own phase would also issue a token, and publish 127.0.0.1 as the endpoint. */
  private static KubeObject clusterInfo(StepContext context, KubeObject declared)
      throws InterruptedException {
    String ca =
        context
            .api("reading the cluster's CA certificate")
            .get(ApiRequest.get("/api/v1/namespaces/kube-public/configmaps/kube-root-ca.crt"))
            .at("/data/ca.crt")
            .asString();
    ObjectNode tree = (ObjectNode) declared.tree().deepCopy();
    tree.putObject("data")
        .put(
            "kubeconfig",
            """
            apiVersion: v1
            kind: Config
            clusters:
            - cluster:
                certificate-authority-data: %s
                server: https://%s
              name: ""
            """
                .formatted(
                    Base64.getEncoder().encodeToString(ca.getBytes(UTF_8)),
                    context.spec().endpoint()));
    return declared.with(tree);
  }
}
