package dev.mainstay.cli.commands.playground;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.options.SessionCommand;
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
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code playground} group of commands, which manage test hosts on this machine. */
@Command(
    name = "playground",
    description =
        "Create and control a playground: a set of test hosts that run as containers on this"
            + " machine.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      PlaygroundUpCommand.class,
      PlaygroundCommand.Down.class,
      PlaygroundCommand.ListHosts.class,
      PlaygroundCommand.Exec.class,
      PlaygroundCommand.Stop.class,
      PlaygroundCommand.Start.class,
      PlaygroundCommand.Cut.class,
      PlaygroundCommand.Heal.class,
      PlaygroundCommand.Move.class,
      PlaygroundCommand.Add.class,
      PlaygroundCommand.Remove.class
    })
public final class PlaygroundCommand {

  /** A command without the global options. It also accepts --playground, as all others do. */
  abstract static class OnPlayground extends SessionCommand {
    @Mixin Choice choice = new Choice();

    @Option(names = "--playground", paramLabel = "NAME", description = "The same as --name.")
    void choose(String playground) {
      choice.name = playground;
    }

    Playground playground() {
      return choice.playground(session());
    }
  }

  /** Mutable (filled by picocli): selects a playground. */
  static final class Choice {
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
      public void note(CharSequence line) {
        session.terminal().tell(line);
      }

      @Override
      public void done(String part, Duration elapsed) {
        session
            .terminal()
            .tell(String.format(Locale.ROOT, "%7.1f s  %s", elapsed.toMillis() / 1000.0, part));
      }
    };
  }

  @Command(
      name = "down",
      description =
          "Delete the playground with all of its hosts, its network bridge and its state.")
  static final class Down extends OnPlayground {

    @Option(
        names = "--yes",
        description = "Has no effect, because this command never asks for confirmation.")
    boolean yes;

    @Override
    public Integer call() {
      Playground playground = playground();
      if (!playground.down(talk(session()))) {
        tell(playground.absence().report());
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

    @Override
    public Integer call() {
      Playground playground = choice.playground(session(), options);
      if (!playground.exists()) {
        tell(playground.absence().report());
      }
      List<PlaygroundHost> hosts = playground.hosts();
      if (options.json()) {
        terminal().showJson(hosts.stream().map(HostJson::of).toList());
        return ExitCode.DONE;
      }
      for (PlaygroundHost host : hosts) {
        terminal()
            .out()
            .printf("%-12s %-16s %s%n", host.name(), host.address(), host.state().word());
      }
      return ExitCode.DONE;
    }
  }

  @Command(name = "exec", description = "Run a command on a host as root.")
  static final class Exec extends OnPlayground {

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

    @Override
    public Integer call() {
      Playground playground = playground();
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
  abstract static class OnHost extends OnPlayground {
    @Parameters(paramLabel = "HOST", description = "The host.")
    String host = "";

    int act(BiConsumer<Playground, NodeName> action) {
      action.accept(playground(), node(host));
      return ExitCode.DONE;
    }
  }

  @Command(name = "stop", description = "Power off a host immediately. Its disk is kept.")
  static final class Stop extends OnHost {

    @Override
    public Integer call() {
      return act(Playground::stop);
    }
  }

  @Command(name = "start", description = "Power on a host.")
  static final class Start extends OnHost {

    @Override
    public Integer call() {
      return act(Playground::start);
    }
  }

  @Command(name = "cut", description = "Disconnect a host from the network.")
  static final class Cut extends OnHost {

    @Override
    public Integer call() {
      return act(Playground::cut);
    }
  }

  @Command(name = "heal", description = "Reconnect a host to the network.")
  static final class Heal extends OnHost {

    @Override
    public Integer call() {
      return act(Playground::heal);
    }
  }

  @Command(
      name = "move",
      description =
          "Change the addresses of hosts, all at the same moment. The cluster file is changed only"
              + " with --edit.")
  static final class Move extends OnPlayground {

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
      playground().move(to, edit);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "add",
      description =
          "Create an additional empty host, and print the line to add to the cluster file for that"
              + " host.")
  static final class Add extends OnPlayground {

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

    @Override
    public Integer call() {
      if (master && worker) {
        throw Usage.conflict("--master", "--worker");
      }
      NodeName host = node(String.valueOf(name));
      Playground playground = playground();
      playground.add(
          master ? Role.MASTER : Role.WORKER,
          host,
          HostOptions.DEFAULT
              .withDebian(DebianRelease.of(debian))
              .withSshPort(sshPort)
              .withPackages(packages.toArray(String[]::new)));
      terminal().out().println(playground.line(host));
      // standard output has the line alone, for scripts
      tell(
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
  static final class Remove extends OnHost {

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    @Override
    public Integer call() {
      Playground playground = playground();
      PlaygroundHost its = playground.host(node(host));
      if (playground.nodes().stream().anyMatch(node -> node.name().equals(its.name()))) {
        throw new Failure.Refused(
            CliError.PLAYGROUND_HOST_IN_USE,
            "%s was not removed, because %s has a node at that host's address, %s"
                .formatted(host, playground.clusterFile(), its.address()),
            Message.of(
                "First remove that node from the cluster file and run %s.", mainstay("apply")));
      }
      if (!yes
          && !(terminal().interactive()
              && terminal()
                  .confirm(
                      "This deletes the host %s (%s) and its disk. Continue?"
                          .formatted(host, its.address())))) {
        throw Terminal.notConfirmed("Answer yes when asked, or pass `--yes`.");
      }
      playground.remove(its.name());
      return ExitCode.DONE;
    }
  }
}
