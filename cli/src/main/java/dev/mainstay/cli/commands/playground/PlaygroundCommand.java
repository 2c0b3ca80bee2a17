package dev.mainstay.cli.commands.playground;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.CliError;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.DebianRelease;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundProgress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code playground} group of commands, which manage test hosts on this machine. */
public final class PlaygroundCommand {
  private PlaygroundCommand() {}

  public static CommandLine commands(Session session) {
    CommandLine line = new CommandLine(new Group());
    line.addSubcommand(new PlaygroundUpCommand(session));
    line.addSubcommand(new Down(session));
    line.addSubcommand(new ListHosts(session));
    line.addSubcommand(new Exec(session));
    line.addSubcommand(new Stop(session));
    line.addSubcommand(new Start(session));
    line.addSubcommand(new Cut(session));
    line.addSubcommand(new Heal(session));
    line.addSubcommand(new Move(session));
    line.addSubcommand(new Add(session));
    line.addSubcommand(new Remove(session));
    return line;
  }

  @Command(
      name = "playground",
      description =
          "Create and control a playground: a set of test hosts that run as containers on this"
              + " machine.",
      synopsisSubcommandLabel = "COMMAND")
  static final class Group {}

  /**
   * Mutable (filled by picocli): selects a playground in commands that do not have the global
   * options.
   */
  static final class AnyChoice extends Choice {
    @Option(names = "--playground", paramLabel = "NAME", description = "The same as --name.")
    void choose(String playground) {
      name = playground;
    }
  }

  /** Mutable (filled by picocli): selects a playground. */
  static class Choice {
    @Option(
        names = "--name",
        paramLabel = "NAME",
        description = "The name of the playground (default: demo).")
    String name = "demo";

    /** Where the command has the options of all others, too. */
    Playground playground(Session session, GlobalOptions options) {
      name = options.playground == null ? name : options.playground;
      return playground(session);
    }

    Playground playground(Session session) {
      if (!NodeName.isValid(name)) {
        throw Usage.error(
            "\"" + name + "\" is not a DNS label", "Use lower-case letters, digits and hyphens.");
      }
      return Playground.of(PlaygroundHome.ofUser(session.environment()), name);
    }

    /** The option that chooses it, with a space before it; empty for the default. */
    String named() {
      return name.equals("demo") ? "" : " --name " + name;
    }
  }

  private static NodeName node(String text) {
    if (!NodeName.isValid(text)) {
      throw Usage.error(
          "\"" + text + "\" is not a valid host name",
          Message.of(
              "Use lower-case letters, digits and hyphens, as in m4. Run %s to list the existing"
                  + " hosts.",
              mainstay("playground hosts")));
    }
    return new NodeName(text);
  }

  static PlaygroundProgress talk(Session session) {
    return new PlaygroundProgress() {
      @Override
      public void note(String line) {
        session.terminal().tell(line);
      }

      @Override
      public void note(Message message) {
        session.terminal().tell(message);
      }

      @Override
      public void done(String part, Duration elapsed) {
        session
            .terminal()
            .err()
            .println(String.format(Locale.ROOT, "%7.1f s  %s", elapsed.toMillis() / 1000.0, part));
      }
    };
  }

  @Command(
      name = "down",
      description =
          "Delete the playground with all of its hosts, its network bridge and its state.")
  static final class Down implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Option(
        names = "--yes",
        description = "Has no effect, because this command never asks for confirmation.")
    boolean yes;

    private final Session session;

    Down(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      Playground playground = choice.playground(session);
      if (!playground.down(talk(session))) {
        session.terminal().tell(playground.absence().report());
      }
      return ExitCode.DONE;
    }
  }

  /** A host in the output of {@code playground hosts}. */
  public record HostJson(String name, String address, String ipv6Address, String state) {
    public static HostJson of(PlaygroundHost host) {
      return new HostJson(
          host.name().value(), host.address().value(), host.ipv6().value(), host.state().word());
    }
  }

  @Command(name = "hosts", description = "List the hosts.")
  static final class ListHosts extends ClusterCommand {
    @Mixin Choice choice = new Choice();

    ListHosts(Session session) {
      super(session);
    }

    @Override
    public Integer call() {
      Playground playground = choice.playground(session, options);
      if (!playground.exists()) {
        session.terminal().tell(playground.absence().report());
      }
      List<PlaygroundHost> hosts = playground.hosts();
      if (options.json()) {
        session.terminal().showJson(hosts.stream().map(HostJson::of).toList());
        return ExitCode.DONE;
      }
      for (PlaygroundHost host : hosts) {
        session
            .terminal()
            .out()
            .printf("%-12s %-16s %s%n", host.name(), host.address(), host.state().word());
      }
      return ExitCode.DONE;
    }
  }

  @Command(name = "exec", description = "Run a command on a host as root.")
  static final class Exec implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Parameters(index = "0", paramLabel = "HOST", description = "The host.")
    String host = "";

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "-- COMMAND",
        description =
            "The command to run. Put -- before it, so that Mainstay does not interpret the"
                + " command's options.")
    List<String> command = List.of();

    private final Session session;

    Exec(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      Playground playground = choice.playground(session);
      NodeName name = node(host);
      return playground.exec(name, withKubeconfig(command, path -> playground.hasFile(name, path)));
    }

    /** kubectl on a master works as its administrator, unless the host has a kubeconfig for it. */
    static List<String> withKubeconfig(List<String> command, Predicate<String> isThere) {
      String administrator = "/etc/kubernetes/admin.conf";
      return isThere.test(administrator) && !isThere.test("/root/.kube/config")
          ? Stream.concat(Stream.of("env", "KUBECONFIG=" + administrator), command.stream())
              .toList()
          : command;
    }
  }

  /** A command that acts on one host. */
  abstract static class OnHost implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Parameters(paramLabel = "HOST", description = "The host.")
    String host = "";

    private final Session session;

    OnHost(Session session) {
      this.session = session;
    }

    abstract void act(Playground playground, NodeName name);

    @Override
    public Integer call() {
      act(choice.playground(session), node(host));
      return ExitCode.DONE;
    }
  }

  @Command(name = "stop", description = "Power off a host immediately. Its disk is kept.")
  static final class Stop extends OnHost {
    Stop(Session session) {
      super(session);
    }

    @Override
    void act(Playground playground, NodeName name) {
      playground.stop(name);
    }
  }

  @Command(name = "start", description = "Power on a host.")
  static final class Start extends OnHost {
    Start(Session session) {
      super(session);
    }

    @Override
    void act(Playground playground, NodeName name) {
      playground.start(name);
    }
  }

  @Command(name = "cut", description = "Disconnect a host from the network.")
  static final class Cut extends OnHost {
    Cut(Session session) {
      super(session);
    }

    @Override
    void act(Playground playground, NodeName name) {
      playground.cut(name);
    }
  }

  @Command(name = "heal", description = "Reconnect a host to the network.")
  static final class Heal extends OnHost {
    Heal(Session session) {
      super(session);
    }

    @Override
    void act(Playground playground, NodeName name) {
      playground.heal(name);
    }
  }

  @Command(
      name = "move",
      description =
          "Change the addresses of hosts, all at the same moment. The cluster file is changed only"
              + " with --edit.")
  static final class Move implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Parameters(
        arity = "1..*",
        paramLabel = "HOST=ADDRESS",
        description = "The new address of each host.")
    Map<String, String> addresses = Map.of();

    @Option(
        names = "--edit",
        description =
            "Also write the new addresses to the cluster file. If the nodes leave their subnet, the"
                + " addresses of the load balancer add-on move with them.")
    boolean edit;

    private final Session session;

    Move(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      Map<NodeName, Address> to = new LinkedHashMap<>();
      addresses.forEach((host, address) ->
          to.put(
              node(host),
              Address.parse(address)
                  .filter(its -> !its.isIpv6())
                  .orElseThrow(() ->
                      Usage.error(
                          "\"" + address + "\" is not an IPv4 address",
                          "Use a value such as m1=10.77.0.31. The IPv6 address of the host is"
                              + " derived from it."))));
      choice.playground(session).move(to, edit);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "add",
      description =
          "Create an additional empty host, and print the line to add to the cluster file for that"
              + " host.")
  static final class Add implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Option(names = "--master", description = "Create the host for a master.")
    boolean master;

    @Option(names = "--worker", description = "Create the host for a worker (default).")
    boolean worker;

    @Option(
        names = "--debian",
        paramLabel = "RELEASE",
        description = "The Debian release: 11, 12, 13, testing or unstable (default: 12).")
    String debian = "12";

    @Option(names = "--ssh-port", paramLabel = "PORT", description = "The SSH port (default: 22).")
    int sshPort = 22;

    @Option(
        names = "--package",
        paramLabel = "NAME",
        description = "A Debian package to preinstall. Can be repeated.")
    List<String> packages = List.of();

    @Parameters(paramLabel = "NAME", description = "The new host's name.")
    @Nullable String name;

    private final Session session;

    Add(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      if (master && worker) {
        throw Usage.conflict("--master", "--worker");
      }
      NodeName host = node(String.valueOf(name));
      Playground playground = choice.playground(session);
      playground.add(
          master ? Role.MASTER : Role.WORKER,
          host,
          HostOptions.DEFAULT
              .withDebian(DebianRelease.of(debian))
              .withSshPort(sshPort)
              .withPackages(packages.toArray(String[]::new)));
      session.terminal().out().println(playground.line(host));
      // standard output has the line alone, for scripts
      session
          .terminal()
          .tell(
              Message.of(
                  """
                      To add a node, put this line under `%s` in %s and run %s.
                      To replace a failed node, set that node's address to the address of the new host and run %s.\
                  """,
                  master ? "masters" : "workers",
                  playground.clusterFile(),
                  mainstay("apply"),
                  mainstay("apply --replace NAME")));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "remove",
      description =
          "Power off and delete a host, including its disk. The host must not be in the cluster"
              + " file.")
  static final class Remove implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Parameters(paramLabel = "HOST", description = "The host.")
    String host = "";

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    private final Session session;

    Remove(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      Playground playground = choice.playground(session);
      PlaygroundHost its = playground.host(node(host));
      if (playground.nodes().stream().anyMatch(node -> node.name().equals(its.name()))) {
        throw new Failure.Refused(
            CliError.PLAYGROUND_HOST_IN_USE,
            "%s was not removed, because %s has a node at that host's address, %s"
                .formatted(host, playground.clusterFile(), its.address()),
            Message.of(
                "First remove that node from the cluster file and run %s.", mainstay("apply")));
      }
      Terminal terminal = session.terminal();
      if (!yes
          && !(terminal.interactive()
              && terminal.confirm(
                  "This deletes the host %s (%s) and its disk. Continue?"
                      .formatted(host, its.address())))) {
        throw Terminal.notConfirmed("Answer yes when asked, or pass `--yes`.");
      }
      playground.remove(its.name());
      return ExitCode.DONE;
    }
  }
}
