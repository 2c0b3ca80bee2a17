package dev.mainstay.cli;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.DebianRelease;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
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

/** Hosts on this very machine. */
final class PlaygroundCommand {
  private PlaygroundCommand() {}

  static CommandLine commands(Session session) {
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
      description = "Hosts on this very machine, to try everything on.",
      synopsisSubcommandLabel = "COMMAND")
  static final class Group {}

  /** Mutable (filled by picocli): the same, where --playground is not that of other commands. */
  static final class AnyChoice extends Choice {
    @Option(
        names = "--playground",
        paramLabel = "NAME",
        description = "Which playground, as other commands have it.")
    void choose(String playground) {
      name = playground;
    }
  }

  /** Mutable (filled by picocli): what every playground command takes. */
  static class Choice {
    @Option(
        names = "--name",
        paramLabel = "NAME",
        description = "Which playground (default: demo).")
    String name = "demo";

    /** Where the command has the options of all others, too. */
    Playground playground(Session session, GlobalOptions options) {
      name = options.playground == null ? name : options.playground;
      return playground(session);
    }

    Playground playground(Session session) {
      if (!NodeName.isValid(name)) {
        throw new Failure.Usage(
            "\"" + name + "\" is not a DNS label", "use lower-case letters, digits and hyphens");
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
      throw new Failure.Usage(
          "\"" + text + "\" is not a host's name",
          "lower-case letters, digits and inner hyphens, as in m4; mainstay playground hosts lists"
              + " those that are there");
    }
    return new NodeName(text);
  }

  static PlaygroundProgress talk(Session session) {
    return new PlaygroundProgress() {
      @Override
      public void note(String line) {
        session.terminal().err().println(line);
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

  @Command(name = "down", description = "Remove hosts, bridge and state; nothing stays behind.")
  static final class Down implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Option(names = "--yes", description = "Ask nothing; it never does.")
    boolean yes;

    private final Session session;

    Down(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      Playground playground = choice.playground(session);
      if (!playground.down(talk(session))) {
        session.terminal().err().println(playground.absence());
      }
      return ExitCode.DONE;
    }
  }

  static List<Map<String, Object>> document(List<PlaygroundHost> hosts) {
    List<Map<String, Object>> list = new ArrayList<>();
    for (PlaygroundHost host : hosts) {
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("name", host.name().value());
      one.put("address", host.address().value());
      one.put("ipv6Address", host.ipv6().value());
      one.put("state", host.state().word());
      list.add(one);
    }
    return list;
  }

  @Command(name = "hosts", description = "List the hosts.")
  static final class ListHosts implements Callable<Integer> {
    @Mixin GlobalOptions options = new GlobalOptions();
    @Mixin Choice choice = new Choice();
    private final Session session;

    ListHosts(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      Playground playground = choice.playground(session, options);
      if (!playground.exists()) {
        session.terminal().err().println(playground.absence());
      }
      List<PlaygroundHost> hosts = playground.hosts();
      if (options.json()) {
        session.terminal().out().println(Json.text(document(hosts)));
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
            "The command. Write -- before it: else its own options are taken for Mainstay's.")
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

  /** One host, and something done to it. */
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

  @Command(name = "stop", description = "Power a host off at once; its disk is kept.")
  static final class Stop extends OnHost {
    Stop(Session session) {
      super(session);
    }

    @Override
    void act(Playground playground, NodeName name) {
      playground.stop(name);
    }
  }

  @Command(name = "start", description = "Power a host on.")
  static final class Start extends OnHost {
    Start(Session session) {
      super(session);
    }

    @Override
    void act(Playground playground, NodeName name) {
      playground.start(name);
    }
  }

  @Command(name = "cut", description = "Make a host's network go black.")
  static final class Cut extends OnHost {
    Cut(Session session) {
      super(session);
    }

    @Override
    void act(Playground playground, NodeName name) {
      playground.cut(name);
    }
  }

  @Command(name = "heal", description = "Bring a host's network back.")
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
      description = "Give hosts new addresses at the same moment, on the machine's side only.")
  static final class Move implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Parameters(
        arity = "1..*",
        paramLabel = "HOST=ADDRESS",
        description = "Which host gets which address.")
    Map<String, String> addresses = Map.of();

    @Option(names = "--edit", description = "Write the new addresses into cluster.yaml as well.")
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
                      new Failure.Usage(
                          "\"" + address + "\" is not an IPv4 address",
                          "for example m1=10.77.0.31; its IPv6 address gets the same numbers"))));
      choice.playground(session).move(to, edit);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "add",
      description = "Make one more empty host and print its line for cluster.yaml.")
  static final class Add implements Callable<Integer> {
    @Mixin AnyChoice choice = new AnyChoice();

    @Option(names = "--master", description = "It is meant to be a master.")
    boolean master;

    @Option(names = "--worker", description = "It is meant to be a worker (default).")
    boolean worker;

    @Option(
        names = "--debian",
        paramLabel = "RELEASE",
        description = "11, 12, 13, testing or unstable (default: 12).")
    String debian = "12";

    @Option(
        names = "--ssh-port",
        paramLabel = "PORT",
        description = "Where sshd listens (default: 22).")
    int sshPort = 22;

    @Option(
        names = "--package",
        paramLabel = "NAME",
        description = "A Debian package to have from the start.")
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
        throw new Failure.Usage("--master and --worker exclude each other", "");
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
      PrintStream err = session.terminal().err();
      err.println(
          "    a new node: write this line under %s: in %s, then run mainstay apply --playground %s"
              .formatted(master ? "masters" : "workers", playground.clusterFile(), choice.name));
      err.println(
          "    a dead node's new machine: write the address at that node's name there, then run"
              + " mainstay apply --replace NAME --playground "
              + choice.name);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "remove",
      description = "Power off and delete a host that cluster.yaml does not name, with its disk.")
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
            "%s is not removed: %s has a node at its address %s"
                .formatted(host, playground.clusterFile(), its.address()),
            "take that line out and run mainstay apply --playground %s first"
                .formatted(choice.name));
      }
      Terminal terminal = session.terminal();
      if (!yes
          && !(terminal.interactive()
              && terminal.confirm(
                  "This deletes the host %s (%s) and its disk. Go on?"
                      .formatted(host, its.address())))) {
        throw new Failure.Usage("not confirmed; nothing was changed", "answer yes, or pass --yes");
      }
      playground.remove(its.name());
      return ExitCode.DONE;
    }
  }
}
