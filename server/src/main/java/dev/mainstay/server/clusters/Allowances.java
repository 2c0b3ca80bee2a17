package dev.mainstay.server.clusters;

import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Mutable: the exceptions to the confinement of cluster files that the server's owner has made.
 *
 * <p>Mainstay runs Helm and kubeadm on the control machine, and a mirror can replace both. A
 * cluster file may therefore use only the mirrors that are allowed here. It also must not name the
 * server's own machine as a node, because an SSH key of the cluster may be authorized there.
 */
public final class Allowances {
  private final Set<String> mirrors = ConcurrentHashMap.newKeySet();
  private final Set<String> providers = ConcurrentHashMap.newKeySet();
  private final Set<String> ownHostKeys;

  /**
   * Creates the exceptions.
   *
   * @param mirrors each in the form HOST=URL
   * @param sshDirectory has the public host keys of this machine; empty if the machine may be a
   *     node
   */
  public Allowances(List<String> mirrors, Optional<Path> sshDirectory) {
    mirrors.forEach(mirror -> this.mirrors.add(mirror.replaceFirst("/+$", "")));
    this.ownHostKeys = sshDirectory.map(Allowances::fingerprints).orElse(Set.of());
  }

  private static Set<String> fingerprints(Path directory) {
    Set<String> found = new HashSet<>();
    for (String type : List.of("ed25519", "ecdsa", "rsa")) {
      try {
        String[] words =
            Files.readString(directory.resolve("ssh_host_" + type + "_key.pub"))
                .strip()
                .split("\\s+", -1);
        found.add(StateFiles.fingerprint(words[Math.min(1, words.length - 1)]));
      } catch (IOException missing) {
        // This machine has no key of that type.
      }
    }
    return found;
  }

  /** Allows the mirrors of a cluster file that the owner has imported. */
  void allowMirrorsOf(ClusterSpec spec) {
    mirrors.addAll(mirrorsOf(spec));
  }

  /** Allows provider programs by their absolute paths, and provider APIs by their URLs. */
  public Allowances allowProviders(List<String> targets) {
    providers.addAll(targets);
    return this;
  }

  /** A program runs as the server, and a URL receives a token before anyone has approved a plan. */
  Optional<Problem> providerProblem(ClusterSpec spec) {
    return ProviderTypes.problem(spec)
        .or(() ->
            spec.get(ProviderAccess.KEY)
                .flatMap(ProviderAccess::target)
                .filter(target -> !providers.contains(target) || !target.matches("(/|https?://).*"))
                .map(target ->
                    Problem.error(
                        RevisionError.PROVIDER_NOT_ALLOWED,
                        FileSet.CLUSTER_FILE,
                        "provider: the console may not use " + target,
                        "Ask the owner of the console to pass it to `--allow-provider`. A program"
                            + " needs an absolute path.")));
  }

  /** An error for each mirror of {@code spec} that is not allowed. */
  List<Problem> problems(ClusterSpec spec) {
    return mirrorsOf(spec).stream()
        .filter(mirror -> !mirrors.contains(mirror))
        .map(mirror ->
            Problem.error(
                RevisionError.MIRROR_NOT_ALLOWED,
                FileSet.CLUSTER_FILE,
                "upstream.mirrors: the console does not download from this mirror",
                "Ask the owner of the console to start it with `--allow-mirror " + mirror + "`."))
        .toList();
  }

  private static List<String> mirrorsOf(ClusterSpec spec) {
    return spec.delivery().upstream().mirrors().entrySet().stream()
        .map(mirror ->
            mirror.getKey() + "=" + mirror.getValue().url().toString().replaceFirst("/+$", ""))
        .sorted()
        .toList();
  }

  /** {@code hosts} without this machine, which is recognized by its host key under any address. */
  Hosts withoutOwnMachine(Hosts hosts) {
    return new ForwardingHosts(hosts) {
      @Override
      public Host login(NodeSpec node) throws InterruptedException {
        Host host = hosts.login(node);
        if (ownHostKeys.contains(host.fingerprint())) {
          throw new Failure.Unreachable(
              RevisionError.NODE_IS_THE_SERVER,
              node.label(),
              "this is the machine that the console runs on",
              "To let the operators of every cluster manage this machine, start the console with"
                  + " `--allow-own-machine`.",
              false);
        }
        return host;
      }
    };
  }
}
