package dev.mainstay.cli.commands.playground;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.cli.options.BundleChoice;
import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.playground.IpFamilies;
import dev.mainstay.playground.MachinePreparation;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundProvider;
import dev.mainstay.playground.PlaygroundSpec;
import dev.mainstay.playground.PreparedDisks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "up",
    description = "Create hosts and install a cluster on them. A second run changes nothing.")
final class PlaygroundUpCommand extends ClusterCommand {
  @Mixin PlaygroundCommand.Choice choice = new PlaygroundCommand.Choice();

  @Option(
      names = "--masters",
      paramLabel = "N",
      description = "The number of masters (default: 3).")
  int masters = 3;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description = "The number of workers (default: 2).")
  int workers = 2;

  @Option(
      names = "--kubernetes",
      paramLabel = "VERSION",
      description = "The Kubernetes version (default: ${DEFAULT-VALUE}).")
  String version = KubernetesVersion.DEFAULT.toString();

  @Option(
      names = "--ip-family",
      paramLabel = "FAMILY",
      description =
          "The IP family of the cluster: ipv4, ipv6 or dual-stack (default: ${DEFAULT-VALUE}).")
  String family = IpFamilies.IPV4.word();

  @Option(
      names = "--hosts-only",
      description = "Create the hosts and the cluster file, but do not install the cluster.")
  boolean hostsOnly;

  @Option(
      names = "--addons",
      paramLabel = "all",
      description =
          "Install the built-in add-ons: metrics-server, local-storage,"
              + " load-balancer and ingress. This adds them to the cluster file, also for an"
              + " existing playground.")
  @Nullable String addons;

  @Option(
      names = "--provider",
      description =
          "Let the playground act as a provider. The cluster file has numbers of nodes, and apply"
              + " creates the hosts.")
  boolean provider;

  @Override
  public Integer call() throws Exception {
    Playground playground = choice.playground(session(), options);
    options.playground = choice.name;
    PlaygroundSpec asked = asked();
    if (provider && asked.families() == IpFamilies.IPV6) {
      throw Usage.conflict("--provider", "--ip-family ipv6");
    }
    if (addons != null && !addons.equals("all")) {
      throw Usage.error(
          "--addons: \"" + addons + "\" is not supported",
          "Use `--addons all`. To install only some add-ons, list them under `addons` in the"
              + " playground's cluster file.");
    }
    // not after the minutes that a bundle may take
    Playground.requireHosts();
    // what is wrong with it is said later, by who needs it
    Optional<ClusterSpec> present =
        Files.exists(playground.clusterFile())
            ? ClusterFile.read(playground.clusterFile(), session().home()).spec()
            : Optional.empty();
    if (playground.exists()) {
      ignored(asked, present, playground.hosts()).forEach(terminal()::tell);
      provideBundle(asked, present);
    } else {
      try (MachinePreparation machine =
          playground.prepare(asked, PlaygroundCommand.talk(session()))) {
        provideBundle(asked, present);
        machine.await();
      }
    }
    Optional<Path> disk = hostsOnly || playground.exists() ? Optional.empty() : preparedDisk(asked);
    if (provider && !playground.exists()) {
      new PlaygroundProvider(PlaygroundHome.ofUser(session().environment()), choice.name)
          .up(asked, disk, PlaygroundCommand.talk(session()));
    } else {
      playground.up(asked, disk, PlaygroundCommand.talk(session()));
    }
    if (addons != null) {
      playground.addBuiltInAddons(present.orElseGet(options::spec));
    }
    int code = ExitCode.DONE;
    if (!hostsOnly) {
      options.yes = true;
      ManagedCluster cluster = options.cluster();
      code = options.run(cluster, new ApplyOperation(cluster, ApplyRequest.PLAIN, "playground up"));
    }
    if (code == ExitCode.DONE && !options.json()) {
      show(
          hostsOnly
              ? Message.of(
                  provider
                      ? "The provider is ready. The cluster file is %s.\nNext, run %s."
                      : "The hosts are running. Their cluster file is %s.\nNext, run %s.",
                  playground.clusterFile(),
                  mainstay("plan"))
              : "The cluster file is %s.\nTry these commands:\n%s"
                  .formatted(playground.clusterFile(), suggestions(playground, present)));
    }
    return code;
  }

  private void provideBundle(PlaygroundSpec asked, Optional<ClusterSpec> present)
      throws InterruptedException {
    if (!hostsOnly) {
      present
          .map(options::bundles)
          .orElseGet(() -> BundleChoice.plainSupply(session()))
          .forPlayground(present.map(ClusterSpec::kubernetes).orElse(asked.kubernetes()));
    }
  }

  private Optional<Path> preparedDisk(PlaygroundSpec asked) throws InterruptedException {
    return new PreparedDisks(PlaygroundHome.ofUser(session().environment()))
        .provide(
            asked,
            BundleChoice.plainSupply(session()).forPlayground(asked.kubernetes()).digest(),
            this::installArtifacts,
            PlaygroundCommand.talk(session()));
  }

  private boolean installArtifacts(Path file) throws InterruptedException {
    ManagedCluster cluster =
        new ManagedCluster(
            file,
            ClusterFile.read(file, session().home()).spec().orElseThrow(),
            options::hosts,
            BundleChoice.plainSupply(session()).forPlans(),
            session().clock());
    RunResult result =
        new ApplyOperation(cluster, new ApplyRequest(RunOptions.NONE.onlyPhases(List.of("hosts"))))
            .run(Approval.AUTOMATIC, RunObserver.NONE, new StopSignal());
    return result.exitCode() == ExitCode.DONE;
  }

  PlaygroundSpec asked() {
    return PlaygroundSpec.DEFAULT
        .withMasters(masters)
        .withWorkers(workers)
        .withKubernetes(BundleChoice.parse(version))
        .withFamilies(
            IpFamilies.of(family)
                .orElseThrow(() ->
                    Usage.error(
                        "--ip-family: \"" + family + "\" is not an IP family",
                        "Use ipv4, ipv6 or dual-stack.")));
  }

  /**
   * Lines that say which options ask for something else than the playground has, which keeps what
   * it has, and what to do instead; empty where there are none.
   *
   * @param present what its cluster file says; empty where an earlier call did not come so far
   */
  List<Message> ignored(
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
    List<Message> instead = new ArrayList<>();
    if (isGiven("--masters") && hasMasters != masters) {
      ignored.add("--masters " + masters);
      if (hasMasters < masters) {
        instead.add(
            Message.of("    To add a master, run %s.", playgroundCommand("add", " --master NAME")));
      }
    }
    if (isGiven("--workers") && hasWorkers != workers) {
      ignored.add("--workers " + workers);
      if (hasWorkers < workers) {
        instead.add(
            Message.of("    To add a worker, run %s.", playgroundCommand("add", " --worker NAME")));
      }
    }
    if (isGiven("--kubernetes") && !has.equals(asked.kubernetes())) {
      ignored.add("--kubernetes " + asked.kubernetes());
      instead.add(
          Message.of(
              "    To change the version, edit the cluster file and run %s.", mainstay("apply")));
    }
    if (isGiven("--ip-family") && reached != asked.families()) {
      ignored.add("--ip-family " + family);
    }
    if (provider && present.flatMap(spec -> spec.get(ProviderAccess.KEY)).isEmpty()) {
      ignored.add("--provider");
    }
    if (ignored.isEmpty()) {
      return List.of();
    }
    instead.add(
        Message.of(
            "    To start over with these options, first run %s.", playgroundCommand("down", "")));
    instead.addFirst(
        Message.of(
            "Ignoring %s, because playground %s already exists (masters: %d, workers: %d,"
                + " Kubernetes %s, %s).",
            String.join(" ", ignored), choice.name, hasMasters, hasWorkers, has, reached.word()));
    return instead;
  }

  private SuggestedCommand playgroundCommand(String name, String arguments) {
    return mainstay("playground " + name + choice.named() + arguments);
  }

  private boolean isGiven(String option) {
    return commandSpec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private static IpFamilies families(ClusterSpec spec) {
    return spec.network().pods().of(true).isEmpty()
        ? IpFamilies.IPV4
        : spec.network().pods().of(false).isEmpty() ? IpFamilies.IPV6 : IpFamilies.DUAL_STACK;
  }

  private String suggestions(Playground playground, Optional<ClusterSpec> present) {
    ClusterSpec spec = options.cluster(present.orElseGet(options::spec)).spec();
    return suggestions(spec, playground.hosts(), pauseImage(spec.kubernetes()));
  }

  /**
   * Commands to try, one a line.
   *
   * @param hosts those of the playground, of which some may be no nodes
   * @param image one that is on every node and runs as it is
   */
  String suggestions(ClusterSpec spec, List<PlaygroundHost> hosts, Optional<String> image) {
    Function<SuggestedCommand, String> spell = terminal().suggestions()::spell;
    NodeName master = host(spec.masters().getFirst(), hosts);
    List<String> lines = new ArrayList<>();
    lines.add(
        spell.apply(mainstay("kubeconfig --playground " + choice.name))
            + " | "
            + spell.apply(
                playgroundCommand(
                    "exec",
                    " %s -- kubectl --kubeconfig /dev/stdin --context %s get nodes"
                        .formatted(host(spec.nodes().getLast(), hosts), choice.name))));
    lines.add(spell.apply(mainstay("status --playground " + choice.name)));
    if (!spec.workers().isEmpty() && image.isPresent()) {
      lines.add(
          spell.apply(
                  playgroundCommand(
                      "exec",
                      " %s -- kubectl create deployment hello --image %s"
                          .formatted(master, image.get())))
              + "   # the hosts have no internet access, but this image is preloaded");
    }
    if (spec.masters().size() > 2) {
      lines.add(
          spell.apply(playgroundCommand("stop", " " + master))
              + "   # then check the status again: the cluster stays available");
    }
    lines.add(spell.apply(playgroundCommand("down", "")) + "   # removes everything");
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
    return BundleChoice.plainSupply(session())
        .cache()
        .find(kubernetes, Architecture.here())
        .stream()
        .flatMap(bundle -> bundle.manifest().artifacts().stream())
        .filter(artifact -> artifact.name().endsWith("/pause"))
        .map(Artifact::reference)
        .findFirst();
  }
}
