package dev.mainstay.cluster.network.pods;

import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.objects.ConfigValues;
import dev.mainstay.cluster.objects.LiveObject;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import java.util.List;
import java.util.stream.Collectors;

/** The objects of Mainstay's flannel. */
final class FlannelObjects implements ObjectGroup {
  private static final List<KubeObject> OBJECTS =
      LiveObject.declaredIn(Scripts.resource("network/pods/flannel.yaml"));

  @Override
  public String name() {
    return "flannel";
  }

  @Override
  public String harm(KubeObject object) {
    return "a node has no pod network after it joins or reboots";
  }

  @Override
  public List<KubeObject> declared() {
    return OBJECTS;
  }

  /** Before the first installation, the step that applies the manifests creates them. */
  @Override
  public List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    ClusterApi api = facts.api().orElseThrow();
    ConfigValues ranges =
        new ConfigValues(
            "net-conf.json",
            facts.recorded().stream()
                .flatMap(stored -> stored.network().pods().all().stream())
                .collect(
                    Collectors.toMap(
                        range -> range.isIpv6() ? "/IPv6Network" : "/Network", Cidr::toString)));
    return ClusterDescription.hasAnyNetwork(api.description()) || api.hasWorkload("kube-flannel-ds")
        ? LiveObject.inUse(OBJECTS, live).stream().map(ranges::requireIn).toList()
        : List.of();
  }

  @Override
  public List<KubeObject> generate(StepContext context, List<KubeObject> lost) {
    return Manifests.parse(NetworkManifests.of(context.spec(), context.bundle()).getFirst(), "");
  }
}
