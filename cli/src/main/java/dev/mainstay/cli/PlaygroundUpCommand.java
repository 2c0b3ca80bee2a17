package dev.mainstay.cli;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.playground.IpFamilies;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundSpec;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "up",
    description = "Make hosts and a cluster on them. A second call changes nothing.")
final class PlaygroundUpCommand implements Callable<Integer> {
  @Mixin GlobalOptions options = new GlobalOptions();
  @Mixin PlaygroundCommand.Choice choice = new PlaygroundCommand.Choice();

  @Option(names = "--masters", paramLabel = "N", description = "How many masters (default: 3).")
  int masters = 3;

  @Option(names = "--workers", paramLabel = "N", description = "How many workers (default: 2).")
  int workers = 2;

  @Mixin BundleCommand.VersionOption version = new BundleCommand.VersionOption();

  @Option(
      names = "--ip-family",
      paramLabel = "FAMILY",
      description =
          "The addresses of the cluster: ipv4, ipv6 or dual-stack (default: ${DEFAULT-VALUE}).")
  String family = IpFamilies.IPV4.word();

  @Option(
      names = "--hosts-only",
      description = "Make the hosts and the cluster file, and no cluster.")
  boolean hostsOnly;

  @Spec @Nullable CommandSpec command;

  private final Session session;

  PlaygroundUpCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() throws Exception {
    Playground playground = choice.playground(session, options);
    options.playground = choice.name;
    PlaygroundSpec asked = asked();
    // not after the minutes that a bundle may take
    Playground.requireHosts();
    // what is wrong with it is said later, by who needs it
    Optional<ClusterSpec> present =
        Files.exists(playground.clusterFile())
            ? ClusterFile.read(playground.clusterFile(), session.home()).spec()
            : Optional.empty();
    if (playground.exists()) {
      ignored(asked, present, playground.hosts()).forEach(session.terminal().err()::println);
    }
    if (!hostsOnly) {
      present
          .map(spec -> BundleSupply.of(session, options, spec))
          .orElseGet(() -> new BundleSupply(session))
          .forPlayground(present.map(ClusterSpec::kubernetes).orElse(asked.kubernetes()));
    }
    playground.up(asked, PlaygroundCommand.talk(session));
    int code = ExitCode.DONE;
    if (!hostsOnly) {
      options.yes = true;
      code = new ApplyRun(session, options).run("playground up");
    }
    if (code == ExitCode.DONE && !options.json()) {
      String next =
          hostsOnly
              ? "hosts are up; their cluster file: %s%nnext: mainstay plan --playground %s%n"
                  .formatted(playground.clusterFile(), choice.name)
              : "the cluster file: %s%ntry:%n%s"
                  .formatted(playground.clusterFile(), suggestions(playground, present));
      session.terminal().out().println(session.suggested().in(next));
    }
    return code;
  }

  PlaygroundSpec asked() {
    return PlaygroundSpec.DEFAULT
        .withMasters(masters)
        .withWorkers(workers)
        .withKubernetes(version.version())
        .withFamilies(
            IpFamilies.of(family)
                .orElseThrow(() ->
                    new Failure.Usage(
                        "\"" + family + "\" is no IP family of a cluster",
                        "ipv4, ipv6 or dual-stack")));
  }

  /**
   * Lines that say which options ask for something else than the playground has, which keeps what
   * it has, and what to do instead; empty where there are none.
   *
   * @param present what its cluster file says; empty where an earlier call did not come so far
   */
  List<String> ignored(
      PlaygroundSpec asked, Optional<ClusterSpec> present, List<PlaygroundHost> hosts) {
    List<Role> roles =
        present
            .map(spec -> spec.nodes().stream().map(NodeSpec::role).toList())
            .orElseGet(() -> hosts.stream().map(PlaygroundHost::role).toList());
    long hasMasters = roles.stream().filter(role -> role == Role.MASTER).count();
    long hasWorkers = roles.size() - hasMasters;
    KubernetesVersion has = present.map(ClusterSpec::kubernetes).orElse(asked.kubernetes());
    IpFamilies reached = present.map(PlaygroundUpCommand::families).orElse(asked.families());
    List<String> ignored = new ArrayList<>();
    List<String> instead = new ArrayList<>();
    if (isGiven("--masters") && hasMasters != masters) {
      ignored.add("--masters " + masters);
      if (hasMasters < masters) {
        instead.add("for one more master: mainstay playground add%s --master NAME");
      }
    }
    if (isGiven("--workers") && hasWorkers != workers) {
      ignored.add("--workers " + workers);
      if (hasWorkers < workers) {
        instead.add("for one more worker: mainstay playground add%s --worker NAME");
      }
    }
    if (isGiven("--kubernetes") && !has.equals(asked.kubernetes())) {
      ignored.add("--kubernetes " + asked.kubernetes());
      instead.add(
          "for another version: write it into the cluster file, then run mainstay apply"
              + " --playground "
              + choice.name);
    }
    if (isGiven("--ip-family") && reached != asked.families()) {
      ignored.add("--ip-family " + family);
    }
    if (ignored.isEmpty()) {
      return List.of();
    }
    instead.add("for a new playground with these options: mainstay playground down%s first");
    List<String> lines = new ArrayList<>();
    lines.add(
        "the playground %s keeps what it has (masters: %d, workers: %d, Kubernetes %s, %s); ignored: %s"
            .formatted(
                choice.name,
                hasMasters,
                hasWorkers,
                has,
                reached.word(),
                String.join(" ", ignored)));
    instead.forEach(line -> lines.add("    " + line.formatted(choice.named())));
    return lines;
  }

  private boolean isGiven(String option) {
    return Objects.requireNonNull(command).commandLine().getParseResult().hasMatchedOption(option);
  }

  private static IpFamilies families(ClusterSpec spec) {
    return spec.network().pods().of(true).isEmpty()
        ? IpFamilies.IPV4
        : spec.network().pods().of(false).isEmpty() ? IpFamilies.IPV6 : IpFamilies.DUAL_STACK;
  }

  private String suggestions(Playground playground, Optional<ClusterSpec> present) {
    ClusterSpec spec = present.orElseGet(() -> options.spec(session));
    return suggestions(spec, playground.hosts(), pauseImage(spec.kubernetes()));
  }

  /**
   * Commands to try, one a line.
   *
   * @param hosts those of the playground, of which some may be no nodes
   * @param image one that is on every node and runs as it is
   */
  String suggestions(ClusterSpec spec, List<PlaygroundHost> hosts, Optional<String> image) {
    String named = choice.named();
    NodeName master = host(spec.masters().getFirst(), hosts);
    List<String> lines = new ArrayList<>();
    lines.add(
        "mainstay kubeconfig --playground %s | mainstay playground exec%s %s -- kubectl --kubeconfig /dev/stdin --context %s get nodes"
            .formatted(choice.name, named, host(spec.nodes().getLast(), hosts), choice.name));
    lines.add("mainstay status --playground " + choice.name);
    if (!spec.workers().isEmpty()) {
      image.ifPresent(its ->
          lines.add(
              "mainstay playground exec%s %s -- kubectl create deployment hello --image %s   # an image that is on the hosts, which reach no registry"
                  .formatted(named, master, its)));
    }
    if (spec.masters().size() > 2) {
      lines.add(
          "mainstay playground stop%s %s   # and then status again: the cluster goes on"
              .formatted(named, master));
    }
    lines.add("mainstay playground down%s   # removes everything".formatted(named));
    return "  " + String.join("\n  ", lines);
  }

  /** The host that is the node, which has another name where it replaced one. */
  private static NodeName host(NodeSpec node, List<PlaygroundHost> hosts) {
    return hosts.stream()
        .filter(host -> host.isAt(node.address()))
        .map(PlaygroundHost::name)
        .findFirst()
        .orElse(node.name());
  }

  private Optional<String> pauseImage(KubernetesVersion kubernetes) {
    return new BundleSupply(session)
        .cache().find(kubernetes, Architecture.here()).stream()
            .flatMap(bundle -> bundle.manifest().artifacts().stream())
            .filter(artifact -> artifact.name().endsWith("/pause"))
            .map(Artifact::reference)
            .findFirst();
  }
}
