package dev.mainstay.cli.commands;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.MergeOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.options.UserOptions;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cluster.access.Kubeconfig;
import dev.mainstay.cluster.access.KubeconfigFile;
import dev.mainstay.cluster.access.SignUser;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.Message;
import dev.mainstay.operations.KubeconfigOperation;
import dev.mainstay.operations.json.AccessJson;
import dev.mainstay.operations.run.ManagedCluster;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "kubeconfig",
    description =
        "Print a kubeconfig, write it to a file, or merge it into your existing kubeconfig. By"
            + " default, it contains the administrator's credentials. With --user, it contains"
            + " short-lived credentials instead.")
public final class KubeconfigCommand extends ClusterCommand {
  @Option(
      names = "--out",
      paramLabel = "FILE",
      description =
          "Write to this file with mode 0600. An existing file is overwritten only if it contains"
              + " nothing but Mainstay's entries for this cluster.")
  @Nullable Path target;

  @Mixin UserOptions user = new UserOptions();
  @Mixin MergeOptions merging = new MergeOptions();

  private boolean hasSharedAddress;

  @Override
  public Integer call() throws InterruptedException {
    Optional<SignUser.Wish> wish = user.wish();
    if (target != null && merging.merge) {
      throw Usage.error(
          "--out cannot be combined with --merge",
          "To merge into a particular file, pass `--merge --into FILE`.");
    }
    Optional<KubeconfigFile> into = merging.file(session());
    ManagedCluster cluster = options.cluster();
    hasSharedAddress = !cluster.spec().endpoints().equals(EndpointSpec.NONE);
    KubeconfigOperation operation = new KubeconfigOperation(cluster, wish);
    KubeconfigOperation.Issued issued =
        into.isPresent()
            ? merge(operation, into.get())
            : target == null ? print(operation) : write(operation, target);
    wish.ifPresent(asked ->
        UserOptions.tell(terminal().err(), issued.credentials(), asked, session().clock()));
    return ExitCode.DONE;
  }

  private KubeconfigOperation.Issued print(KubeconfigOperation operation)
      throws InterruptedException {
    KubeconfigOperation.Issued issued = operation.issue();
    if (options.json()) {
      terminal().showJson(issued.kubeconfig().document());
    } else {
      terminal().out().print(issued.text());
    }
    return issued;
  }

  private KubeconfigOperation.Issued write(KubeconfigOperation operation, Path file)
      throws InterruptedException {
    KubeconfigOperation.Issued issued = operation.writeTo(file);
    if (options.json()) {
      terminal().showJson(AccessJson.of(file, issued.credentials()));
    } else {
      tell("Wrote " + file + ".");
      suggest("--kubeconfig " + file, issued);
    }
    return issued;
  }

  private KubeconfigOperation.Issued merge(KubeconfigOperation operation, KubeconfigFile into)
      throws InterruptedException {
    KubeconfigOperation.Merged merged = operation.mergeInto(into, merging.manner());
    Kubeconfig kubeconfig = merged.issued().kubeconfig();
    if (options.json()) {
      terminal().showJson(AccessJson.of(into.path(), merged));
    } else {
      tell(
          "%s The contexts of this cluster are %s. The current context is %s."
              .formatted(
                  merged.result().changed()
                      ? "Merged into " + into.path() + "."
                      : into.path() + " is already up to date.",
                  String.join(", ", kubeconfig.contexts()),
                  merged.result().current()));
      suggest(
          "--kubeconfig " + into.path() + " --context " + kubeconfig.currentContext(),
          merged.issued());
    }
    return merged.issued();
  }

  private void suggest(String kubectlOptions, KubeconfigOperation.Issued issued) {
    // a user may have no permission to list nodes
    String request = issued.credentials().person().isPresent() ? "auth whoami" : "get nodes";
    if (hasSharedAddress) {
      tell("Try: kubectl %s %s".formatted(kubectlOptions, request));
      return;
    }
    tell(
        Message.of(
            """
                Try: kubectl %s %s
            A context that is named after a master points to that master. The remaining context works only on the cluster's nodes.
            For an endpoint that fails over between masters, run %s.\
            """,
            kubectlOptions, request, mainstay("connect")));
  }
}
