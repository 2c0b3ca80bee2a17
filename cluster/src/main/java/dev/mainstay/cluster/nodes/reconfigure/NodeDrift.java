package dev.mainstay.cluster.nodes.reconfigure;

import dev.mainstay.cluster.facts.Bindings;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.StaticPodState;
import dev.mainstay.cluster.health.NodeStartup;
import dev.mainstay.cluster.kubeadm.ApiServerSettings;
import dev.mainstay.cluster.kubeadm.ComponentFlags;
import dev.mainstay.cluster.kubeadm.PodPatch;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.stored.StoredSettings;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Controller;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.components.EncryptionFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The changes that a node needs, apart from its files and units, to match its name, address and
 * settings. A pure function of the observed facts.
 *
 * @param move the change of address since the node was last provisioned, if any
 * @param manifests the desired static pod manifests that differ, preceded by the files that they
 *     read
 * @param containers the static pod containers to restart
 * @param kubeconfigs the kubeconfigs that point to the wrong server, by name without {@code .conf}
 * @param differs one phrase for each difference other than the address
 * @param canWait whether the differences are harmless for now, and so not worth an etcd restart
 *     while a master is missing
 * @param isInManifests whether only static pods' manifests differ
 */
public record NodeDrift(
    Optional<Move> move,
    List<HostFile> manifests,
    Set<String> containers,
    List<String> kubeconfigs,
    List<String> differs,
    boolean canWait,
    boolean isInManifests) {
  /** An address that changed. */
  public record Move(String from, String to) {
    @Override
    public String toString() {
      return "the address changed from %s to %s".formatted(from, to);
    }
  }

  /** Kubeconfigs of a master that lead to its own apiserver; the others lead to the endpoint. */
  private static final Set<String> OWN = Set.of("kubelet", "controller-manager", "scheduler");

  private static final Set<String> ADMINISTRATORS = Set.of("admin", "super-admin");

  private static final String FOUNDS =
      "the etcd manifest is missing --initial-cluster-state=existing";

  private static final String ADOPTED =
      "the static pods of this adopted master still depend on its IP address";

  /**
   * Whether {@code host} is an adopted master whose static pods are still those of plain kubeadm.
   */
  public static boolean awaitsFirstRestart(HostFacts host) {
    return host.isProvisioned() && StaticPod.bindsEtcdToAddress(host.bindings().manifest("etcd"));
  }

  /** What differs on {@code host}, which is a node already: joined or finished. */
  public static NodeDrift of(
      ClusterSpec spec, NodeSpec node, HostFacts host, Optional<ClusterApi> api) {
    return of(spec, node, host, api, false);
  }

  /**
   * The same by the settings that the cluster has recorded, for a node whose version may not know
   * those of {@code spec}. What is in files that flags name is not recorded.
   */
  static NodeDrift asRecorded(
      ClusterSpec spec, NodeSpec node, HostFacts host, Optional<ClusterApi> api) {
    return api.flatMap(ClusterApi::recorded)
        .map(before -> spec.with(before.settings()))
        // an interrupted run may have encrypted Secrets without storing its cluster file
        .map(before ->
            host.runtime().encryption().isConfigured()
                ? before.withDefaults(EncryptionFile.SETTINGS)
                : before)
        .map(before -> of(before, node, host, api, true))
        .orElseGet(() -> of(spec, node, host, api));
  }

  private static NodeDrift of(
      ClusterSpec spec,
      NodeSpec node,
      HostFacts host,
      Optional<ClusterApi> api,
      boolean keepsFiles) {
    Bindings bindings = host.bindings();
    List<String> differs = new ArrayList<>();
    Optional<Move> move =
        movedFrom(spec, node, host, api).map(from -> new Move(from, node.address().value()));
    List<HostFile> manifests = new ArrayList<>();
    Set<String> containers = new TreeSet<>(bindings.amending());
    boolean isAdopted = awaitsFirstRestart(host);
    if (node.isMaster()) {
      ComponentSettings before =
          api.flatMap(ClusterApi::recorded)
              .map(ClusterSpec::settings)
              .orElse(ComponentSettings.NONE);
      ManifestChanges changes =
          new ManifestChanges(spec, node, bindings, before, manifests, containers, differs);
      changes.apiServer(keepsFiles, isAdopted, move.isPresent());
      changes.controllers();
      changes.etcd();
      for (PodPatch patch : PodPatch.all(spec)) {
        if (apply(patch, bindings, manifests)) {
          containers.add(patch.component());
          differs.add(otherSettings(patch.component(), List.of("staticPods")));
        }
      }
      if (bindings.etcdSeesOtherHosts()) {
        containers.add("etcd");
        differs.add(
            "the etcd pod still mounts an old copy of /etc/hosts, because another program replaced"
                + " the file");
      }
      for (StaticPodState.Stale stale : host.staleComponents()) {
        containers.add(stale.component());
        differs.add(stale.difference());
      }
      if (containers.contains("etcd")) {
        // without its etcd the apiserver answers nobody and refuses nobody: kubelet would wait for
        // it for two minutes before it starts etcd
        containers.add("kube-apiserver");
      }
      if (isAdopted
          && api.flatMap(ClusterApi::recorded)
              .filter(recorded -> StoredSettings.of(recorded).equals(StoredSettings.of(spec)))
              .isPresent()) {
        differs.clear();
        differs.add(ADOPTED);
      }
      if (!bindings.amending().isEmpty()) {
        differs.add("an earlier run was interrupted");
      }
    }
    return new NodeDrift(
        move,
        manifests,
        containers,
        host.isProvisioned() ? astray(spec, node, bindings) : List.of(),
        differs,
        move.isEmpty() && (differs.equals(List.of(FOUNDS)) || differs.equals(List.of(ADOPTED))),
        move.isEmpty() && bindings.amending().isEmpty() && !bindings.etcdSeesOtherHosts());
  }

  /**
   * Applies {@code patch} on top of the changes in {@code manifests}; false if it has no effect.
   */
  private static boolean apply(PodPatch patch, Bindings bindings, List<HostFile> manifests) {
    String path = StaticPod.path(patch.component());
    Optional<HostFile> changed =
        manifests.stream().filter(file -> file.path().equals(path)).findFirst();
    Optional<String> patched =
        patch.applyTo(changed.map(HostFile::content).orElse(bindings.manifest(patch.component())));
    patched.ifPresent(text -> {
      changed.ifPresent(manifests::remove);
      manifests.add(new HostFile(path, "600", text));
    });
    return patched.isPresent();
  }

  private static String otherSettings(String component, List<String> flags) {
    return component
        + " has settings that differ from the cluster file: "
        + String.join(", ", flags);
  }

  /**
   * The address at which the node was, where it is another than the file's. What Mainstay wrote
   * when it finished the node goes first; the apiserver's manifest, kubelet's own report and the
   * block stand in for it.
   */
  private static Optional<String> movedFrom(
      ClusterSpec spec, NodeSpec node, HostFacts host, Optional<ClusterApi> api) {
    String now = node.address().value();
    Bindings bindings = host.bindings();
    List<String> known = new ArrayList<>();
    known.add(bindings.settled());
    known.add(bindings.advertises());
    if (bindings.local().contains(now)) {
      // behind address translation kubelet reports an address that nobody logs in to
      api.flatMap(seen -> seen.node(spec.kubernetesName(node)))
          .ifPresent(seen -> {
            // flannel reports its address only when its pod starts
            Stream.of(seen.internalIp(), seen.flannelIp())
                .filter(address -> !NodeStartup.mayReport(spec, host, address))
                .forEach(known::add);
          });
    }
    if (bindings.settled().isEmpty()) {
      known.add(host.network().hostsFile().addresses().getOrDefault(node.name().value(), now));
    }
    return known.stream().filter(address -> !address.isEmpty() && !address.equals(now)).findFirst();
  }

  private static List<String> astray(ClusterSpec spec, NodeSpec node, Bindings bindings) {
    List<String> astray = new ArrayList<>();
    for (Map.Entry<String, String> kubeconfig : bindings.kubeconfigs().entrySet()) {
      String wanted =
          node.isMaster() && OWN.contains(kubeconfig.getKey())
              ? "https://127.0.0.1:6443"
              : "https://" + spec.endpoint();
      // other files in that directory belong to the host's owner
      boolean isOfKubeadm =
          OWN.contains(kubeconfig.getKey())
              || (node.isMaster() && ADMINISTRATORS.contains(kubeconfig.getKey()));
      if (isOfKubeadm && !kubeconfig.getValue().equals(wanted)) {
        astray.add(kubeconfig.getKey());
      }
    }
    astray.sort(null);
    return astray;
  }

  /** The same without what can wait. */
  NodeDrift ofNow() {
    return canWait ? withoutManifests() : this;
  }

  /** The same without what an upgrade of the node repairs. */
  NodeDrift withUpgrade() {
    return isInManifests ? withoutManifests() : this;
  }

  private NodeDrift withoutManifests() {
    return new NodeDrift(move, List.of(), Set.of(), kubeconfigs, List.of(), false, false);
  }

  boolean isMoved() {
    return move.isPresent();
  }

  /** Whether static pods, kubelet or the pods of the host's network have to begin anew. */
  boolean isNeeded() {
    return isMoved() || !containers.isEmpty();
  }

  /** Whether its apiserver goes on meanwhile. */
  boolean leavesApiUp() {
    return !isMoved() && !containers.contains("kube-apiserver");
  }

  /** The address that the node had before it moved. */
  Optional<String> from() {
    return move.map(Move::from);
  }

  /** Why static pods and kubelet begin anew, a phrase each. */
  List<String> why() {
    return Stream.concat(move.map(Move::toString).stream(), differs.stream()).toList();
  }

  /** Everything that differs beside the address, for a status. */
  public List<String> phrases() {
    return Stream.concat(differs.stream(), phrasesOfKubeconfigs().stream()).toList();
  }

  List<String> phrasesOfKubeconfigs() {
    return kubeconfigs.stream().map(name -> name + ".conf points to the wrong server").toList();
  }

  /**
   * Collects the new manifests of a master, the containers to restart, and a phrase for each
   * difference.
   */
  private record ManifestChanges(
      ClusterSpec spec,
      NodeSpec node,
      Bindings bindings,
      ComponentSettings before,
      List<HostFile> manifests,
      Set<String> containers,
      List<String> differs) {
    void apiServer(boolean keepsFiles, boolean isAdopted, boolean hasMoved) {
      String apiserver = bindings.manifest("kube-apiserver");
      ApiServerSettings wanted = ApiServerSettings.of(spec, before.apiServer().keySet());
      ApiServerSettings settings =
          keepsFiles ? wanted.withFiles(StaticPod.filesOf(apiserver)) : wanted;
      StaticPod.apiserver(
              apiserver, node.address(), isAdopted ? settings.withShutdownDelay() : settings)
          .ifPresent(text -> {
            boolean hasOtherFiles = !StaticPod.filesOf(apiserver).equals(settings.digest());
            if (hasOtherFiles) {
              manifests.addAll(ApiServerSettings.files(spec));
            }
            manifests.add(new HostFile(StaticPod.path("kube-apiserver"), "600", text));
            containers.add("kube-apiserver");
            List<String> flags = StaticPod.changedFlags(apiserver, text);
            if (!hasMoved) {
              differs.add(
                  !flags.isEmpty()
                      ? otherSettings("kube-apiserver", flags)
                      : hasOtherFiles
                          ? "a file that kube-apiserver reads has changed"
                          : "the kube-apiserver manifest has an outdated address, or outdated"
                              + " probes or volumes");
            }
          });
    }

    void controllers() {
      for (Controller controller : Controller.values()) {
        String component = controller.component();
        String manifest = bindings.manifest(component);
        StaticPod.controller(
                manifest, ComponentFlags.of(controller, spec, before.of(controller).keySet()))
            .ifPresent(text -> {
              manifests.add(new HostFile(StaticPod.path(component), "600", text));
              containers.add(component);
              differs.add(otherSettings(component, StaticPod.changedFlags(manifest, text)));
            });
      }
    }

    void etcd() {
      String etcd = bindings.manifest("etcd");
      Optional<String> unbound = StaticPod.etcdByName(etcd, spec.dnsName(node));
      Optional<String> named =
          StaticPod.etcd(
                  unbound.orElse(etcd),
                  spec.dnsName(node),
                  ComponentFlags.ofEtcd(spec, before.etcd().keySet()))
              .or(() -> unbound);
      named.ifPresent(text -> {
        List<String> flags = StaticPod.changedFlags(etcd, text);
        differs.add(
            flags.isEmpty()
                ? "the etcd manifest is missing the /etc/hosts mount or the node name"
                : otherSettings("etcd", flags));
      });
      Optional<String> joining = StaticPod.etcdThatFoundsNothing(named.orElse(etcd));
      joining.ifPresent(_ -> differs.add(FOUNDS));
      joining
          .or(() -> named)
          .ifPresent(text -> {
            manifests.add(new HostFile(StaticPod.path("etcd"), "600", text));
            containers.add("etcd");
          });
    }
  }
}
