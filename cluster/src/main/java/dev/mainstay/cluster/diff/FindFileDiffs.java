package dev.mainstay.cluster.diff;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.diff.FileDiff.Change;
import dev.mainstay.cluster.diff.FileDiff.Content;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;

/**
 * Reads the files that a plan writes from their hosts, and compares them. Changes nothing. The
 * content of a secret file never leaves its host.
 */
public record FindFileDiffs(Hosts hosts, ClusterSpec spec, ClusterFacts facts, Bundle bundle) {
  private static final int WINDOW = 32;
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /**
   * The changes of {@code plan}, sorted by path. A change that several hosts share is listed once.
   */
  public List<FileDiff> find(Plan<Action> plan) throws InterruptedException {
    Map<String, List<Step<Action>>> steps =
        plan.steps().stream().collect(Collectors.groupingBy(Step::node));
    List<NodeSpec> nodes =
        facts.reachable(spec.nodes()).stream()
            .filter(node -> steps.containsKey(node.name().value()))
            .toList();
    return FileDiff.merge(
        FanOut.map(
                nodes,
                WINDOW,
                node ->
                    find(
                        node,
                        PlannedFiles.of(
                            spec,
                            facts,
                            bundle,
                            node,
                            steps.getOrDefault(node.name().value(), List.of()))))
            .stream()
            .flatMap(List::stream)
            .toList());
  }

  private List<FileDiff> find(NodeSpec node, PlannedFiles planned) {
    Map<String, HostFile> written = new TreeMap<>(planned.written());
    if (planned.configuresKubelet()) {
      // the record of the settings is shown only if kubeadm cannot generate the real file
      kubeletConfig(node, written)
          .ifPresent(config -> {
            written.remove(HostPaths.KUBELET_SETTINGS);
            written.put(config.path(), config);
          });
    }
    Map<String, FileVersion> seen = read(node, written.values());
    List<FileDiff> diffs = new ArrayList<>();
    for (HostFile file : written.values()) {
      String path = file.path();
      FileVersion before = seen.get("current " + path);
      if (before == null) {
        diffs.add(
            FileDiff.withoutLines(
                path,
                node.name(),
                file.isAbsent() ? Change.DELETED : Change.MODIFIED,
                Content.UNREADABLE));
        continue;
      }
      FileVersion after =
          file.isAbsent()
              ? seen.getOrDefault("original " + path, FileVersion.of(file))
              : FileVersion.of(file);
      boolean keepsMode = path.equals(PlannedFiles.KUBELET_CONFIG) && before.exists();
      CompareFiles.of(
              path,
              node.name(),
              before,
              keepsMode ? after.withMode(before.mode()) : after,
              planned.estimated().contains(path) ? Content.ESTIMATED : Content.SHOWN)
          .ifPresent(diffs::add);
    }
    Change change = facts.stage(node) == Stage.PROVISIONED ? Change.MODIFIED : Change.CREATED;
    planned.generated().stream()
        .filter(path -> !written.containsKey(path))
        .forEach(
            path -> diffs.add(FileDiff.withoutLines(path, node.name(), change, Content.GENERATED)));
    return diffs;
  }

  /** The files on the host, by {@code current PATH} and {@code original PATH}. */
  private Map<String, FileVersion> read(NodeSpec node, Collection<HostFile> files) {
    HostFacts host = facts.host(node.name()).orElseThrow();
    Map<String, FileVersion> seen = new HashMap<>();
    List<String> arguments = new ArrayList<>(List.of(String.valueOf(FileVersion.MAX_BYTES)));
    for (HostFile file : files) {
      boolean isHosts = file.path().equals(PlannedFiles.HOSTS);
      if (isHosts && host.settings().hostsReadable()) {
        // its text is among the facts, and it is long in a large cluster
        seen.put(
            "current " + file.path(),
            FileVersion.of(HostFile.hosts(host.network().hostsFile().text())));
        continue;
      }
      boolean isShown = isHosts || FileSecrets.isShownInAnyMode(file.path());
      arguments.add(
          (isShown ? "always:" : FileSecrets.isPrivate(file) ? "never:" : "public:") + file.path());
    }
    if (arguments.size() > 1) {
      new Queries(hosts)
          .run(node, "diff/read-files", arguments, DEADLINE)
          .orElse("")
          .lines()
          .map(line -> List.of(line.split(" ", -1)))
          .filter(words -> words.size() == 5)
          .forEach(words ->
              seen.put(words.get(0) + " " + words.get(1), FileVersion.parse(words.subList(1, 5))));
    }
    return seen;
  }

  /** What kubeadm generates on the host in a dry run; empty if that fails. */
  private Optional<HostFile> kubeletConfig(NodeSpec node, Map<String, HostFile> written) {
    StringBuilder input =
        new StringBuilder(
            new HostFile(
                    "kubeadm.yaml",
                    "600",
                    KubeadmConfig.ofKubelet(spec, node, KubeadmConfig.HostTraits.of(facts)))
                .line());
    Optional.ofNullable(written.get(KubeadmConfig.KUBELET_PATCH))
        .ifPresent(patch ->
            input.append(
                new HostFile(
                        patch.path().replace(KubeadmConfig.PATCHES, "patches"),
                        patch.mode(),
                        patch.content())
                    .line()));
    try {
      String config =
          new RemoteScripts(hosts)
              .feed(
                  node,
                  "generating the kubelet configuration",
                  "diff/kubelet-config",
                  Secret.of(input.toString()),
                  List.of(),
                  DEADLINE);
      return Optional.of(new HostFile(PlannedFiles.KUBELET_CONFIG, "644", config));
    } catch (Failure failed) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    }
  }
}
