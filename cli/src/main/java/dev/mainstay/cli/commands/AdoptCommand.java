package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.SshOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.text.AdoptText;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Domain;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.AdoptOperation;
import dev.mainstay.operations.json.AdoptJson;
import dev.mainstay.operations.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "adopt",
    description =
        "Inspect a running kubeadm cluster and write its cluster file. Nothing changes until you"
            + " apply that file.")
public final class AdoptCommand extends ClusterCommand {
  @Mixin SshOptions ssh = new SshOptions();

  @Parameters(
      paramLabel = "ADDRESS",
      arity = "1..*",
      description =
          "The address of a master. Also list each node that has another address for SSH than in"
              + " Kubernetes. If certificates have expired, list all nodes.")
  List<String> addresses = new ArrayList<>();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name of the cluster (default: kubeadm's clusterName).")
  @Nullable String name;

  @Override
  public Integer call() throws InterruptedException {
    addresses.forEach(address -> SshOptions.requireHost("ADDRESS", address));
    if (name != null && !(NodeName.isValid(name) && Domain.isValid(name + ".internal"))) {
      throw Usage.error(
          "--name: \"" + name + "\" is not a valid cluster name",
          "Use at most 52 lower-case letters, digits and hyphens.");
    }
    Path file = options.clusterFile();
    AdoptOperation.Described described =
        new AdoptOperation(file, session().clock())
            .describe(
                addresses,
                Optional.ofNullable(name).map(ClusterName::new),
                ssh.spec(),
                options::hosts);
    show(options.json() ? Json.text(AdoptJson.of(file, described)) : AdoptText.of(file, described));
    return ExitCode.DONE;
  }
}
