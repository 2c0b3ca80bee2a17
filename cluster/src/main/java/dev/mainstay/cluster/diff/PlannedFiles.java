package dev.mainstay.cluster.diff;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.nodes.join.JoinAction;
import dev.mainstay.cluster.nodes.reconfigure.NodeDrift;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * The files that a plan writes on one host. A pure function of the plan and the observed facts.
 *
 * @param written by path, as they are after the last step that writes them
 * @param estimated the paths among those whose content the kubeadm of another version decides
 * @param generated the paths that kubeadm writes when the node joins or is upgraded
 * @param configuresKubelet whether kubeadm generates the kubelet's configuration from new settings
 */
record PlannedFiles(
    Map<String, HostFile> written,
    Set<String> estimated,
    List<String> generated,
    boolean configuresKubelet) {
  static final String HOSTS = "/etc/hosts";
  static final String KUBELET_CONFIG = "/var/lib/kubelet/config.yaml";

  private static final List<String> COMPONENTS =
      List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler");

  /** {@code steps} are those of {@code node}, in the order of the plan. */
  static PlannedFiles of(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      NodeSpec node,
      List<Step<Action>> steps) {
    Map<String, HostFile> written = new TreeMap<>();
    Set<String> estimated = new HashSet<>();
    List<String> generated = new ArrayList<>();
    steps.forEach(
        step -> step.action().writtenFiles().forEach(file -> written.put(file.path(), file)));
    Predicate<String> hasStep =
        phase -> steps.stream().anyMatch(step -> step.id().equals(PlanDraft.id(phase, node)));
    boolean joins =
        steps.stream()
            .map(Step::action)
            .anyMatch(action ->
                action instanceof JoinAction.Initialise
                    || action instanceof JoinAction.JoinMaster
                    || action instanceof JoinAction.JoinWorker);
    if (joins) {
      generated.add(KUBELET_CONFIG);
      COMPONENTS.stream().filter(_ -> node.isMaster()).map(StaticPod::path).forEach(generated::add);
      if (node.isMaster()) {
        // the configuration that the master has during the join is temporary
        HostFile proxy =
            ProxyConfig.render(
                spec, node, ProxyConfig.Mode.SELF, ProxyTimeouts.forNode(facts, node));
        written.put(proxy.path(), proxy);
      }
    } else if (hasStep.test(PlanUpgrade.MASTERS) || hasStep.test(PlanUpgrade.WORKERS)) {
      generated.add(KUBELET_CONFIG);
    }
    if (hasStep.test(PlanUpgrade.MASTERS)) {
      HostFacts host = facts.host(node.name()).orElseThrow();
      NodeDrift.of(spec, node, host, facts.api())
          .manifests()
          .forEach(file -> written.put(file.path(), file));
      for (String component : COMPONENTS) {
        String path = StaticPod.path(component);
        String manifest =
            Optional.ofNullable(written.get(path))
                .map(HostFile::content)
                .orElse(host.bindings().manifest(component));
        written.put(path, new HostFile(path, "600", withImage(manifest, component, bundle)));
        estimated.add(path);
      }
    }
    if (joins
        || Stream.of(PlanUpgrade.KUBELETS, PlanUpgrade.MASTERS, PlanUpgrade.WORKERS)
            .anyMatch(hasStep)) {
      written.put(HostPaths.KUBELET_SETTINGS, KubeletSettings.file(spec, node.name()));
    }
    return new PlannedFiles(written, estimated, generated, hasStep.test(PlanUpgrade.KUBELETS));
  }

  private static String withImage(String manifest, String component, Bundle bundle) {
    return bundle.manifest().artifacts().stream()
        .filter(
            artifact -> artifact.kind() == Kind.IMAGE && artifact.name().endsWith("/" + component))
        .findFirst()
        .map(image ->
            manifest.replaceFirst(
                "(?m)^([ -]*image: ).*$", "$1" + Matcher.quoteReplacement(image.reference())))
        .orElse(manifest);
  }
}
