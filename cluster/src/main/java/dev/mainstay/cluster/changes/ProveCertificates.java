package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.certificates.serving.ServingRequests;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.nodes.join.JoinAction;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares every certificate and key of the existing nodes before and after a run. Only a renewal
 * that was in the plan may change one.
 */
public record ProveCertificates(Hosts hosts) {
  private static final Duration SHORT = Duration.ofSeconds(30);
  // kubelet renews these by itself, whenever it likes; the second where serverTLSBootstrap is set
  private static final List<String> KUBELETS_OWN =
      List.of(
          "/var/lib/kubelet/pki/kubelet-client-",
          "/var/lib/kubelet/pki/kubelet-server-",
          // automatic renewal deletes it when the kubelet has recovered
          "/etc/kubernetes/bootstrap-kubelet.conf");

  /**
   * The SHA-256 digests of one file before and after the run, in lower-case hexadecimal.
   *
   * @param after empty if the file no longer exists
   * @param expected whether the run or the kubelet was allowed to change the file
   */
  public record Fingerprint(
      String node, String file, String before, String after, boolean expected) {
    private Fingerprint followedBy(Fingerprint next) {
      return new Fingerprint(
          node,
          file,
          before,
          next.after,
          (expected || next.expected) && !isViolation() && !next.isViolation());
    }

    private boolean isViolation() {
      return !isUnchanged() && !expected;
    }

    public boolean isUnchanged() {
      return before.equals(after);
    }
  }

  /**
   * All compared files, sorted by node and file.
   *
   * @param silent the nodes that could not be inspected after the run, sorted
   */
  public record Proof(List<Fingerprint> fingerprints, List<String> silent) {
    public Proof {
      fingerprints = List.copyOf(fingerprints);
      silent = List.copyOf(silent);
    }

    /** The comparison from before this plan to after the {@code next} one. */
    public Proof followedBy(Proof next) {
      Map<String, Fingerprint> merged = new TreeMap<>();
      Stream.concat(fingerprints.stream(), next.fingerprints.stream())
          .forEach(
              one -> merged.merge(one.node() + " " + one.file(), one, Fingerprint::followedBy));
      return new Proof(
          List.copyOf(merged.values()),
          Stream.concat(silent.stream(), next.silent.stream()).distinct().sorted().toList());
    }

    /** The files that changed though nothing should have changed them. */
    public List<Fingerprint> violations() {
      return fingerprints.stream().filter(Fingerprint::isViolation).toList();
    }
  }

  /** The proof for a run of {@code changes} that is over; empty where there was nothing to keep. */
  public Optional<Proof> prove(Changes changes) throws InterruptedException {
    List<NodeSpec> kept =
        changes.spec().nodes().stream().filter(node -> isKept(changes, node.name())).toList();
    if (kept.isEmpty()) {
      return Optional.empty();
    }
    Set<NodeName> renewed = new HashSet<>();
    changes.plan().steps().stream()
        .filter(step -> step.action().renewsCertificates())
        .forEach(step -> renewed.add(new NodeName(step.node())));
    Set<String> restored = new HashSet<>();
    for (Step<Action> step : changes.plan().steps()) {
      step.action().restoredFiles().forEach(file -> restored.add(step.node() + file));
    }
    RemoteScripts remote = new RemoteScripts(hosts);
    List<Fingerprint> all = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    List<Map<String, String>> afterwards = FanOut.map(kept, node -> look(remote, node));
    for (int i = 0; i < kept.size(); i++) {
      NodeName node = kept.get(i).name();
      Map<String, String> after = afterwards.get(i);
      if (after.isEmpty()) {
        silent.add(node.value());
        continue;
      }
      new TreeMap<>(before(changes, node))
          .forEach((file, was) ->
              all.add(
                  new Fingerprint(
                      node.value(),
                      file,
                      was,
                      after.getOrDefault(file, ""),
                      KUBELETS_OWN.stream().anyMatch(file::startsWith)
                          || restored.contains(node.value() + file)
                          // a certificate from the cluster CA replaces the self-signed one
                          || (file.startsWith("/var/lib/kubelet/pki/kubelet.")
                              && ServingRequests.areEnabled(changes.spec()))
                          || (renewed.contains(node) && !isAuthority(file)))));
    }
    return Optional.of(new Proof(all, silent));
  }

  /** Whether the node was one, and was not made anew by the run, as after a join that broke off. */
  private static boolean isKept(Changes changes, NodeName node) {
    return changes.facts().host(node).filter(HostFacts::isNode).isPresent()
        && !before(changes, node).isEmpty()
        && changes.plan().steps().stream()
            .noneMatch(step ->
                step.action() instanceof JoinAction.CleanUp(NodeSpec reset)
                    && reset.name().equals(node));
  }

  private static Map<String, String> before(Changes changes, NodeName node) {
    return changes.facts().host(node).orElseThrow().bindings().fingerprints();
  }

  /** Certificate authorities and the key that signs service accounts are never renewed. */
  private static boolean isAuthority(String file) {
    String name = file.substring(file.lastIndexOf('/') + 1);
    return name.startsWith("ca.") || name.startsWith("front-proxy-ca.") || name.startsWith("sa.");
  }

  private static Map<String, String> look(RemoteScripts remote, NodeSpec node)
      throws InterruptedException {
    try {
      Output output = remote.look(node, "changes/fingerprints", List.of(), SHORT);
      return output.isSuccess() ? HostFacts.fingerprints(output.stdout()) : Map.of();
    } catch (Failure lost) {
      return Map.of();
    }
  }
}
