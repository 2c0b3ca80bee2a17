package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.text.CertificateText;
import dev.mainstay.cluster.certificates.CertificateList;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.operations.RenewOperation;
import dev.mainstay.operations.StatusOperation;
import dev.mainstay.operations.json.CertificatesJson;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.run.ManagedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code certs} group of commands. */
@Command(
    name = "certs",
    description = "List and renew certificates and kubeconfigs, and rotate the CAs.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {CertsCommand.ListAll.class, CertsCommand.Renew.class, RotateCaCommand.class})
public final class CertsCommand {

  @Command(
      name = "list",
      description =
          "List the certificates and kubeconfigs of every node with their expiry dates. Also check"
              + " that each TLS port presents the certificate that is stored on disk. This works"
              + " even if the API is down.")
  static final class ListAll extends ClusterCommand {
    @Option(
        names = "--prometheus",
        paramLabel = "FILE",
        description =
            "Write metrics for the node_exporter textfile collector to this file instead of"
                + " printing the list. Use - for standard output.")
    @Nullable Path metrics;

    @Override
    public Integer call() throws Exception {
      ManagedCluster cluster = options.cluster();
      CertificateList list = new StatusOperation(cluster).certificates();
      if (metrics != null) {
        String text = CertificateText.metrics(cluster.spec(), list);
        if (metrics.toString().equals("-")) {
          terminal().out().print(text);
        } else {
          try {
            // the collector may read it at any moment
            WholeFile.write(metrics, text, "rw-r--r--");
          } catch (IOException broken) {
            throw new Failure.Failed(
                GeneralError.LOCAL_IO,
                "cannot write " + metrics + ": " + FileErrors.reason(broken),
                "Create the directory, or choose another file with `--prometheus`.");
          }
        }
      } else {
        show(options.json() ? Json.text(CertificatesJson.of(list)) : CertificateText.table(list));
      }
      return terminal().exitCodeWithout(list.unreachable());
    }
  }

  @Command(
      name = "renew",
      description =
          "Renew the certificates that are about to expire, one master at a time, and verify that"
              + " the components present the new certificates. The CAs stay the same.")
  static final class Renew extends ClusterCommand {
    @Option(
        names = "--within",
        paramLabel = "DURATION",
        description =
            "Renew certificates that expire within this time, such as 90d or 720h. The default is"
                + " 30 days, or a third of a certificate's validity if that is less.")
    @Nullable String within;

    @Option(
        names = "--all",
        description =
            "Renew every certificate that kubeadm issued. The kubelets' certificates are not"
                + " included, because the kubelets rotate them automatically.")
    boolean all;

    @Override
    public Integer call() throws Exception {
      Optional<Duration> span = span();
      return options.run(
          cluster -> all ? RenewOperation.all(cluster) : RenewOperation.due(cluster, span));
    }

    private Optional<Duration> span() {
      if (within == null) {
        return Optional.empty();
      }
      if (all) {
        throw Usage.conflict("--all", "--within");
      }
      Optional<Duration> span = GoDuration.parse(within);
      if (span.isEmpty()) {
        throw Usage.error(
            "--within: \"" + within + "\" is not a duration", "Use a value such as 90d or 720h.");
      }
      return span;
    }
  }
}
