package dev.mainstay.features.autopilot.replacement;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookError;
import dev.mainstay.cluster.logbook.LoggedSpec;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.Placement;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the configuration that autopilot plans with. The values come from the logbook. The cluster
 * file only supplies what the cluster does not store: SSH logins, local files and secrets.
 *
 * @param file the cluster file, which may be outdated or have pending edits
 */
public record AppliedSpec(Logbook logbook, ClusterSpec file) {
  /** What the logbook stores for {@code spec}. This reads the local files that it refers to. */
  public static Logbook.Applied of(ClusterSpec spec) {
    return new Logbook.Applied(ClusterFileText.of(spec), inputs(spec));
  }

  /** {@code logbook} with one more spare. The next apply by a person drops it. */
  public static Logbook withSpare(Logbook logbook, NodeSpec spare) {
    ClusterSpec spec = LoggedSpec.decode(logbook);
    NodeSpec plain = new NodeSpec(spare.name(), Role.WORKER, spare.address(), spare.ssh());
    return logbook.applying(
        ClusterFileText.of(
            spec.withSpares(Stream.concat(spec.spares().stream(), Stream.of(plain)).toList())));
  }

  /**
   * {@code logbook} after the servers in {@code joining} and the node in {@code changes} have
   * joined or left.
   */
  public static Logbook scaled(Logbook logbook, List<Change> changes, List<Member> joining) {
    // The numbers of the nodes that leave are never used again.
    ClusterSpec spec = LoggedSpec.decode(logbook);
    spec = spec.with(NodeGroups.KEY, NodeGroups.joined(spec));
    List<NodeSpec> nodes = new ArrayList<>(spec.nodes());
    nodes.removeIf(node -> changes.contains(Change.shrink(node.name())));
    for (Member member : joining) {
      if (spec.node(member.name()).isEmpty()) {
        nodes.add(member.in(spec));
      }
    }
    return logbook.applying(ClusterFileText.of(spec.withNodes(nodes)));
  }

  private static String inputs(ClusterSpec spec) {
    Stream<Path> ofHosts =
        spec.nodes().stream()
            .map(node -> spec.settingsOf(node).host())
            .distinct()
            .flatMap(host ->
                Stream.concat(
                    host.prepare().stream(),
                    host.files().values().stream().map(file -> file.source())));
    return HostFile.sha256(
        Stream.concat(
                spec.settings().apiServerFiles().values().stream(),
                Stream.concat(ofHosts, spec.network().manifests().stream())
                    .distinct()
                    .map(AppliedSpec::content))
            .map(content -> HostFile.sha256(content))
            .distinct()
            .sorted()
            .collect(Collectors.joining()));
  }

  private static String content(Path file) {
    try {
      return HostFile.sha256(Files.readAllBytes(file));
    } catch (IOException unreadable) {
      throw new Failure.InvalidFile(
          ClusterFileError.REFERENCED_FILE_UNUSABLE,
          file + " cannot be read: " + FileErrors.reason(unreadable),
          "Check the path and the permissions of the file.");
    }
  }

  /**
   * The applied configuration after {@code changes}, with working logins but without local files.
   */
  public ClusterSpec toObserve(List<Change> changes) {
    return withLogins(Change.apply(changes, LoggedSpec.decode(logbook)))
        .with(EffectiveSpec.AS_APPLIED, true);
  }

  /**
   * The same with its local files, and with what the provider has reported. Throws {@link
   * Failure.Refused} if a pending edit has made one unavailable.
   */
  public ClusterSpec toPlan(List<Change> changes) {
    ClusterSpec local = Change.apply(OutdatedFile.missing(file, logbook.takenOver()), file);
    ClusterSpec applied =
        new Merge(
                LoggedSpec.decode(logbook),
                LoggedSpec.decode(logbook.applied().file(), "-other"),
                local,
                LoggedSpec.decode(ClusterFileText.of(local), ""),
                logbook.resume().pending())
            .cluster();
    if (!inputs(applied).equals(logbook.applied().inputs())) {
      throw pendingEdit("a file of `apiServer`, `host` or `network`");
    }
    // The bundles come from the cluster file.
    if (!applied.delivery().upstream().versions().equals(file.delivery().upstream().versions())) {
      throw pendingEdit("the key `upstream.versions`");
    }
    return withLogins(
        Change.apply(
            changes,
            applied
                .with(EffectiveSpec.AS_APPLIED, true)
                .with(Placement.KEY, file.get(Placement.KEY))
                .with(LoadBalancer.KEY, file.get(LoadBalancer.KEY))));
  }

  private ClusterSpec withLogins(ClusterSpec spec) {
    return spec.withNodes(spec.nodes().stream().map(this::withLogin).toList())
        .withSpares(spec.spares().stream().map(this::withLogin).toList());
  }

  /**
   * The name and the SSH address in the file apply only if it has the machine at the same address.
   */
  private NodeSpec withLogin(NodeSpec machine) {
    Optional<NodeSpec> local = file.machine(machine.name());
    SshSpec login = local.orElse(file.masters().getFirst()).ssh();
    if (local.filter(own -> own.address().equals(machine.address())).isEmpty()) {
      boolean isNamed = local.flatMap(own -> own.ssh().name()).isPresent();
      login = login.ofAnotherHost().withAddress(machine.ssh().address().filter(_ -> !isNamed));
    }
    return machine.at(machine.address(), login.withHostKey(machine.ssh().hostKey()));
  }

  /** The failure if an edit of the cluster file has taken away {@code what} autopilot needs. */
  public static Failure pendingEdit(String what) {
    return new Failure.Refused(
        LogbookError.AUTOPILOT_PENDING_EDIT,
        what + " differs from what was applied, and the cluster has no copy of its local files",
        "Autopilot cannot repair the cluster now. Apply or revert the edit. If autopilot has its"
            + " own copy of the files, update that copy.");
  }

  /**
   * Chooses the source of each part.
   *
   * @param otherStored differs from {@code stored} only in its references to files and secrets
   * @param localAsStored what {@code stored} would be after an apply of {@code local}
   */
  private record Merge(
      ClusterSpec stored,
      ClusterSpec otherStored,
      ClusterSpec local,
      ClusterSpec localAsStored,
      List<Change> unfinished) {
    private <T> T part(String key, Function<ClusterSpec, T> part) {
      if (part.apply(stored).equals(part.apply(localAsStored))) {
        return part.apply(local);
      }
      if (!part.apply(stored).equals(part.apply(otherStored))) {
        throw pendingEdit("the key `" + key + "`");
      }
      return part.apply(stored);
    }

    private <T> Map<String, T> entries(String prefix, Function<ClusterSpec, Map<String, T>> map) {
      return map.apply(stored).keySet().stream()
          .collect(
              Collectors.toMap(
                  name -> name,
                  name ->
                      part(prefix + name, spec -> Optional.ofNullable(map.apply(spec).get(name)))
                          .orElseThrow()));
    }

    ClusterSpec cluster() {
      ComponentSettings settings = stored.settings();
      return new ClusterSpec(
          stored.name(),
          stored.domain(),
          stored.kubernetes(),
          stored.nodes().stream().map(this::node).toList(),
          part("network", ClusterSpec::network),
          new ComponentSettings(
              part("kubelet", spec -> spec.settings().kubelet()),
              settings.apiServer(),
              local.settings().apiServerFiles(),
              part("kubeProxy", spec -> spec.settings().kubeProxy()),
              part("containerd", spec -> spec.settings().containerd()),
              settings.etcd(),
              settings.controllers(),
              settings.apiServerVolumes(),
              settings.staticPods()),
          stored.certificates(),
          part("etcd.backup", ClusterSpec::etcdBackup),
          stored.upgrade(),
          part("upstream", ClusterSpec::delivery),
          stored.security(),
          stored.addons().stream().map(this::addon).toList(),
          part("host", ClusterSpec::host),
          entries("pools.", ClusterSpec::pools),
          stored.endpoints(),
          stored.nodeNames(),
          Optional.empty(),
          entries("", this::features));
    }

    /**
     * No plan needs the URLs of the alerts, so a new one must not keep autopilot from repairing.
     */
    private Map<String, Object> features(ClusterSpec spec) {
      return spec.with(AutopilotKeys.AUTOPILOT, stored.get(AutopilotKeys.AUTOPILOT)).features();
    }

    /** Autopilot changes no add-on, so it does not need the files of an edited one. */
    private AddonSpec addon(AddonSpec addon) {
      int index = localAsStored.addons().indexOf(addon);
      return index < 0 ? addon : local.addons().get(index);
    }

    private NodeSpec node(NodeSpec node) {
      return node.with(
          new NodeSettings(
              setting(node, NodeSettings::kubelet),
              setting(node, NodeSettings::containerd),
              setting(node, NodeSettings::host)));
    }

    /** The cluster file may already have the entry under the name of the node's successor. */
    private <T> T setting(NodeSpec node, Function<NodeSettings, T> setting) {
      Optional<NodeName> successor =
          unfinished.stream()
              .filter(change ->
                  change.kind() == Change.Kind.REPLACE && change.nodeName().equals(node.name()))
              .map(change -> new NodeName(change.to()))
              .findFirst();
      return part(
              node.name().value(),
              spec ->
                  spec.node(node.name())
                      .or(() -> successor.flatMap(spec::node))
                      .map(NodeSpec::settings)
                      .map(setting))
          .orElseThrow();
    }
  }
}
