package dev.mainstay.cli.commands;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cli.text.Counts;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.HostNames;
import dev.mainstay.model.Message;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.operations.InitOperation;
import dev.mainstay.operations.json.InitJson;
import dev.mainstay.operations.json.Json;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "init",
    description =
        "Write a commented template for a cluster file, or recreate the cluster file of a running"
            + " cluster. An existing file is never overwritten.")
public final class InitCommand implements Callable<Integer> {
  /** An IPv6 address with a port is in brackets. */
  private static final Pattern JUMP =
      Pattern.compile(
          "((?<user>[^@:]+)@)?((?<address>[^@:]+|\\[[^]]+])(:(?<port>[1-9][0-9]{0,4}))?|(?<ipv6>[0-9a-fA-F:]+))");

  private static final int SSH_PORT = 22;

  @Mixin GlobalOptions options = new GlobalOptions();

  @Option(
      names = "--from-cluster",
      paramLabel = "ADDRESS",
      description =
          "Recreate the cluster file from the configuration that is stored in a running cluster."
              + " ADDRESS is the address of one of its masters.")
  @Nullable String fromCluster;

  @Option(
      names = "--ssh-user",
      paramLabel = "USER",
      description = "The SSH user for ADDRESS (default: root).")
  @Nullable String sshUser;

  @Option(
      names = "--ssh-port",
      paramLabel = "PORT",
      description = "The SSH port of ADDRESS (default: 22).")
  @Nullable Integer sshPort;

  @Option(
      names = "--ssh-key",
      paramLabel = "FILE",
      description = "The SSH private key (default: the keys in the agent and in ~/.ssh).")
  @Nullable Path sshKey;

  @Option(
      names = "--ssh-jump",
      paramLabel = "[USER@]ADDRESS[:PORT]",
      description =
          "The jump host through which to reach the master given with --from-cluster. Mainstay uses"
              + " the same SSH key for the jump host and the master.")
  @Nullable String sshJump;

  private final Session session;

  public InitCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() throws InterruptedException {
    Path file = options.clusterFile(session);
    InitOperation init = new InitOperation(file);
    if (fromCluster != null) {
      show(
          file,
          init.writeFromCluster(
              fromCluster,
              ssh(fromCluster),
              known -> options.hosts(session, known),
              session.home()));
      return ExitCode.DONE;
    }
    if (sshUser != null || sshPort != null || sshKey != null || sshJump != null) {
      throw Usage.error(
          "the --ssh-* options require --from-cluster",
          "For a new cluster, set `ssh` in the cluster file instead.");
    }
    init.writeTemplate();
    session
        .terminal()
        .show(
            options.json()
                ? Json.text(InitJson.of(file))
                : Message.of(
                    "Wrote %s.\n    Enter the addresses of your hosts. Then run %s, %s and %s.",
                    file, mainstay("check"), mainstay("plan"), mainstay("apply")));
    return ExitCode.DONE;
  }

  private void show(Path file, InitOperation.Recovered recovered) {
    ClusterSpec spec = recovered.spec();
    Terminal terminal = session.terminal();
    if (options.json()) {
      terminal.showJson(InitJson.of(file, spec));
      return;
    }
    terminal.show(
        "Wrote %s for cluster %s with %s and %s."
            .formatted(
                file,
                spec.name(),
                Counts.of(spec.masters().size(), "master"),
                Counts.of(spec.workers().size(), "worker")));
    if (!recovered.missingFiles().isEmpty()) {
      terminal.show(
          "    The stored configuration does not include these files: %s. Put them beside the cluster file. You can copy the files that the API server uses from %s on a master."
              .formatted(String.join(", ", recovered.missingFiles()), ApiServerFlags.FOLDER));
    }
    terminal.show(
        Message.of(
            "    Next, run %s. It asks you to confirm the SSH host keys of the other hosts, and"
                + " should report no changes.",
            mainstay("plan")));
  }

  private SshSpec ssh(String address) {
    if (host(address).isEmpty()) {
      throw Usage.error(
          "--from-cluster: \"" + address + "\" is not an IP address or a host name",
          "Give the address of one of the masters.");
    }
    Optional<Path> key = Optional.ofNullable(sshKey).map(path -> path.toAbsolutePath().normalize());
    return new SshSpec(
            user(), key, sshPort == null ? SSH_PORT : sshPort, jump(key), Optional.empty())
        .with(new SshSpec.Defaults(sshUser == null, sshPort == null));
  }

  private String user() {
    return sshUser == null ? "root" : sshUser;
  }

  private Optional<SshSpec.Jump> jump(Optional<Path> key) {
    String given = sshJump;
    if (given == null) {
      return Optional.empty();
    }
    Matcher parts = JUMP.matcher(given);
    Optional<String> address =
        parts.matches()
            ? host(
                Objects.requireNonNullElseGet(parts.group("ipv6"), () -> parts.group("address"))
                    .replaceAll("[\\[\\]]", ""))
            : Optional.empty();
    if (address.isEmpty()) {
      throw Usage.error(
          "--ssh-jump: \"" + given + "\" is not [USER@]ADDRESS[:PORT]",
          "Use a value such as ops@192.0.2.1:22.");
    }
    return Optional.of(
        new SshSpec.Jump(
            address.get(),
            Optional.ofNullable(parts.group("user")).orElse(user()),
            Optional.ofNullable(parts.group("port")).map(Integer::parseInt).orElse(SSH_PORT),
            key,
            new SshSpec.Defaults(
                parts.group("user") == null && sshUser == null, parts.group("port") == null)));
  }

  /** An IP address in its canonical form, a DNS name or an ssh_config alias. */
  private static Optional<String> host(String text) {
    return Address.parse(text)
        .map(Address::value)
        .or(() -> Optional.of(text).filter(HostNames::isNameOrAlias));
  }
}
