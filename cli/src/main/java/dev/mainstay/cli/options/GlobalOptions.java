package dev.mainstay.cli.options;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.terminal.BundleView;
import dev.mainstay.cli.terminal.CliError;
import dev.mainstay.cli.terminal.OutputMode;
import dev.mainstay.cli.terminal.RunView;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.SshPrompts;
import dev.mainstay.cluster.pipeline.ControlMachine;
import dev.mainstay.features.autopilot.instance.Instance;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.BundleSupply;
import dev.mainstay.operations.autopilot.AutopilotControl;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.servers.LocateNodes;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundError;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import dev.mainstay.ssh.Passphrases;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.config.Destinations;
import dev.mainstay.ssh.config.SshConfig;
import dev.mainstay.ssh.mina.MinaHosts;
import dev.mainstay.ssh.mina.SshUser;
import dev.mainstay.ssh.names.NodeNames;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Mutable (filled by picocli): the options that every command has. */
public final class GlobalOptions {
  private static final String USUAL_FILE = "cluster.yaml";

  /** How a result is printed. */
  public enum Format {
    text,
    json
  }

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      defaultValue = USUAL_FILE,
      description = "The cluster file (default: cluster.yaml).")
  Path file = Path.of(USUAL_FILE);

  @Option(
      names = "--playground",
      paramLabel = "NAME",
      description =
          "Act on the playground NAME, a test cluster on this machine. Its cluster file is used"
              + " instead of -f.")
  public @Nullable String playground;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "text",
      description = "Output format: text or json (default: text).")
  public Format format = Format.text;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  public boolean yes;

  @Option(names = "--no-color", description = "Do not use colors or redraw lines.")
  boolean noColor;

  @Option(
      names = "-v",
      description = "Verbose: list every node and problem, and show when each step starts.")
  public boolean verbose;

  @Option(
      names = "--accept-new-host-keys",
      description = "Trust and record the SSH key of an unknown host without asking.")
  boolean acceptNewHostKeys;

  @Option(
      names = "--ask-sudo-password",
      description = "Ask for the sudo password. Alternatively, set MAINSTAY_SUDO_PASSWORD.")
  boolean askSudoPassword;

  @Option(
      names = "--master-address",
      paramLabel = "ADDRESS",
      description =
          "With a provider: find the nodes through the master at ADDRESS. Use it once in a new"
              + " checkout while the provider is down.")
  @Nullable String masterAddress;

  @Spec(Spec.Target.MIXEE)
  CommandSpec command = CommandSpec.create();

  private @Nullable SshUser user;
  private final List<Secret> loginSecrets = new CopyOnWriteArrayList<>();

  private Session session() {
    return SessionCommand.sessionOf(command);
  }

  public boolean json() {
    return format == Format.json;
  }

  /**
   * The cluster file that is meant.
   *
   * @throws Failure.InvalidFile if it is that of a playground which does not exist
   */
  public Path clusterFile() {
    return playground == null ? file : fileOfPlayground(session(), playground);
  }

  /** The cluster file of a playground, which must exist. */
  public static Path fileOfPlayground(Session session, String playground) {
    Path its =
        Playground.of(PlaygroundHome.ofUser(session.environment()), playground).clusterFile();
    if (!Files.exists(its)) {
      throw new Failure.InvalidFile(
          PlaygroundError.PLAYGROUND_NOT_FOUND,
          "there is no playground named " + playground,
          Message.of("Run %s to create it.", mainstay("playground up --name " + playground)));
    }
    return its;
  }

  /**
   * The cluster that the file describes; warnings go to standard error.
   *
   * @throws Failure.InvalidFile with every problem
   */
  public ClusterSpec spec() {
    if (playground != null && !file.equals(Path.of(USUAL_FILE))) {
      session()
          .terminal()
          .tell(
              "Ignoring -f %s, because --playground %s has its own cluster file."
                  .formatted(file, playground));
    }
    ClusterFile.Decoded decoded = read();
    ClusterSpec spec = validSpec(decoded);
    session().terminal().report(decoded.problems());
    return spec;
  }

  /** Throws {@link Failure.InvalidFile} with every problem if the file has errors. */
  static ClusterSpec validSpec(ClusterFile.Decoded decoded) {
    return decoded
        .spec()
        .orElseThrow(() ->
            new Failure.InvalidFile(
                CliError.INVALID_CLUSTER_FILE,
                Message.join("\n", decoded.problems().stream().map(Problem::report).toList()),
                "Correct the cluster file, then run the same command again.",
                decoded.problems()));
  }

  /** Reads the cluster file and resolves the names of its nodes, which may need a login. */
  public ClusterFile.Decoded read() {
    Path path = clusterFile();
    Optional<Instance> instance = Instance.of(file);
    if (instance.isPresent()) {
      return ClusterFile.read(path, instance.get(), instance.get()::resolve);
    }
    return ClusterFile.read(
        path,
        session().home(),
        (cluster, queries) ->
            new NodeNames(
                    path,
                    user().destinations(),
                    Optional.of(home -> {
                      home.keepOutOfGit();
                      return hosts(new KnownHosts(home.knownHosts()));
                    }))
                .resolve(cluster, queries));
  }

  /** The same without contacting a host. A name that cannot be resolved is only a warning. */
  public ClusterFile.Decoded validate() {
    Path path = clusterFile();
    return ClusterFile.validate(
        path,
        session().home(),
        (cluster, queries) ->
            new NodeNames(path, SshPrompts.destinations(session()), Optional.empty())
                .resolve(cluster, queries));
  }

  /**
   * The cluster that the cluster file describes, with a warning if that is outdated; throws as
   * {@link #spec} does.
   */
  public ManagedCluster cluster() {
    ManagedCluster cluster = cluster(spec());
    new AutopilotControl(cluster)
        .outdatedFile()
        .ifPresent(warning -> session().terminal().tell(warning.report()));
    return cluster;
  }

  public ManagedCluster cluster(ClusterSpec spec) {
    return LocateNodes.of(withoutServers(spec), Duration.ZERO);
  }

  /** The cluster before the servers of its groups are known. */
  public ManagedCluster withoutServers(ClusterSpec spec) {
    ManagedCluster cluster =
        new ManagedCluster(
            clusterFile(),
            spec,
            this::hosts,
            bundles(spec).forPlans(this::controlMachine),
            session().clock());
    Instance.of(file).ifPresent(instance -> LocateNodes.startFrom(cluster, instance));
    if (masterAddress != null) {
      LocateNodes.through(cluster, masterAddress);
      masterAddress = null;
    }
    return cluster;
  }

  private ControlMachine controlMachine() {
    return new ControlMachine(
        clusterFile(),
        session().home(),
        session().environment(),
        user().sudoPassword(),
        Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1))
            .map(Path::of)
            .toList());
  }

  /** Bundles as the cluster file and its lock file specify them. */
  public BundleSupply bundles(ClusterSpec spec) {
    return BundleSupply.of(clusterFile(), spec, session().environment(), new BundleView(session()));
  }

  public OutputMode mode() {
    return new OutputMode(json(), verbose, session().terminal().colour() && !noColor && !json());
  }

  /**
   * Runs {@code operation} and returns its exit code. On a terminal it asks first, unless --yes was
   * given.
   */
  public int run(ManagedCluster cluster, Operation operation) throws InterruptedException {
    return view(cluster).run(operation, !yes && session().terminal().interactive());
  }

  /** As {@link #run}, for an operation that destroys data: without a terminal it requires --yes. */
  public int runDestructive(ManagedCluster cluster, Operation operation)
      throws InterruptedException {
    return view(cluster).run(operation, !yes);
  }

  /** Runs an operation on the cluster of the cluster file. */
  public int run(Function<ManagedCluster, Operation> operation) throws InterruptedException {
    ManagedCluster cluster = cluster();
    return run(cluster, operation.apply(cluster));
  }

  /** Runs a destructive operation on the cluster of the cluster file. */
  public int runDestructive(Function<ManagedCluster, Operation> operation)
      throws InterruptedException {
    ManagedCluster cluster = cluster();
    return runDestructive(cluster, operation.apply(cluster));
  }

  public RunView view(ManagedCluster cluster) {
    return new RunView(
        session().terminal(), mode(), cluster, yes ? Approval.AUTOMATIC : Approval.UNATTENDED);
  }

  /** Connections that verify the {@code known} host keys and ask about unknown ones. */
  public Hosts hosts(KnownHosts known) {
    Hosts transport = new MinaHosts(known, user());
    return Instance.of(file).map(instance -> instance.connect(transport)).orElse(transport);
  }

  /** The sudo password and the passphrases that logins have used so far. */
  public List<Secret> loginSecrets() {
    return List.copyOf(loginSecrets);
  }

  /** Created once, so that a command asks for each password once. */
  private SshUser user() {
    if (user == null && Instance.of(file).isPresent()) {
      user =
          new SshUser(
              new Destinations(SshConfig.isolated()),
              (_, _) -> false,
              Passphrases.NONE,
              Instance.of(file).flatMap(Instance::sudoPassword));
    } else if (user == null) {
      SshPrompts prompts = new SshPrompts(session(), yes);
      user =
          new SshUser(
              SshPrompts.destinations(session()),
              acceptNewHostKeys ? prompts.acceptNewHostKeys() : prompts::trustsHostKey,
              key -> remember(prompts.passphrase(key)),
              remember(prompts.sudoPassword(askSudoPassword)));
    }
    return user;
  }

  private Optional<Secret> remember(Optional<Secret> secret) {
    secret.ifPresent(loginSecrets::add);
    return secret;
  }

  /** Returns only if the user types the name of the cluster or has passed --yes. */
  public void confirmByName(ClusterSpec spec, String danger) {
    if (!yes) {
      session().terminal().confirmByName(spec.name(), danger);
    }
  }
}
