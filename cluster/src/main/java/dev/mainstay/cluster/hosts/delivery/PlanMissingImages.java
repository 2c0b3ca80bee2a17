package dev.mainstay.cluster.hosts.delivery;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Kind;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the import of images that the static pod manifests on a master name and that containerd no
 * longer has. It needs no API. After a rollback these images belong to a different version than the
 * one in the cluster file, so they may come from another bundle.
 */
public final class PlanMissingImages {
  private static final Pattern VERSION =
      Pattern.compile("registry[.]k8s[.]io/kube-[a-z-]+:(v[0-9.]+)");

  /** Finds the bundle of a version for a host. */
  public interface Bundles {
    Bundle of(KubernetesVersion version, HostFacts host) throws InterruptedException;
  }

  private PlanMissingImages() {}

  /**
   * One step for each master that is missing images. An image that no bundle has is left to the
   * kubelet to pull.
   *
   * @param problems receives a warning for each bundle that is needed and cannot be obtained
   */
  public static Phase<Action> plan(
      ClusterSpec spec, ClusterFacts facts, Bundles bundles, List<Problem> problems)
      throws InterruptedException {
    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec master : spec.masters()) {
      Optional<HostFacts> host = facts.host(master.name()).filter(HostFacts::isNode);
      Map<Bundle, List<Artifact>> images =
          host.isEmpty() ? Map.of() : find(spec, host.get(), bundles, problems);
      if (!images.isEmpty()) {
        steps.add(
            Steps.onNode(
                DeliveryAction.IMAGES + "/static-pods",
                master,
                StepReason.ARTIFACTS_MISSING,
                images.values().stream()
                    .flatMap(List::stream)
                    .map(Artifact::reference)
                    .collect(
                        Collectors.joining(
                            ", ",
                            "import ",
                            " for the static pods, and restart the kubelet if the API server is"
                                + " down")),
                Disruption.NONE,
                Set.of(),
                new DeliveryAction.RestoreImages(master, images)));
      }
    }
    return new Phase<>(DeliveryAction.IMAGES, "import missing static pod images", steps);
  }

  private static Map<Bundle, List<Artifact>> find(
      ClusterSpec spec, HostFacts host, Bundles bundles, List<Problem> problems)
      throws InterruptedException {
    Set<String> missing = new TreeSet<>(host.runtime().missingImages());
    missing.removeIf(image -> !image.startsWith("registry.k8s.io/"));
    Map<Bundle, List<Artifact>> found = new LinkedHashMap<>();
    for (KubernetesVersion version : versions(spec, host)) {
      if (missing.isEmpty()) {
        break;
      }
      try {
        Bundle bundle = bundles.of(version, host).on(host.architecture());
        List<Artifact> images =
            bundle.artifactsFor(Role.MASTER).stream()
                .filter(artifact ->
                    artifact.kind() == Kind.IMAGE && missing.contains(artifact.reference()))
                .toList();
        images.forEach(image -> missing.remove(image.reference()));
        if (!images.isEmpty()) {
          found.put(bundle, images);
        }
      } catch (Failure | BundleException unavailable) {
        problems.add(
            Problem.warning(
                ProvisionError.STATIC_POD_IMAGES_MISSING,
                host.node().value(),
                "the static pods need %s, but the bundle for Kubernetes %s is not available: %s"
                    .formatted(String.join(", ", missing), version, unavailable.getMessage()),
                Message.of("Run %s.", mainstay("bundle fetch --kubernetes " + version))));
      }
    }
    return found;
  }

  /** The versions whose bundles may have the images, the most likely first. */
  private static Set<KubernetesVersion> versions(ClusterSpec spec, HostFacts host) {
    Set<KubernetesVersion> versions = new LinkedHashSet<>();
    Stream.concat(
            host.runtime().missingImages().stream().sorted(),
            host.bindings().manifests().values().stream())
        .flatMap(text -> VERSION.matcher(text).results())
        .forEach(tag -> KubernetesVersion.parse(tag.group(1)).ifPresent(versions::add));
    // A master that was rolled back keeps the newer etcd if the data has been converted.
    versions.add(spec.kubernetes());
    return versions;
  }
}
