package dev.mainstay.cli.commands.serve;

import dev.mainstay.cli.options.SessionCommand;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): the options of {@code serve}. */
@Command(
    name = "serve",
    description = {
      "Serve web pages and a REST API for all your clusters.",
      "",
      "The console imports cluster.yaml if it exists, and prints a link that signs you in. Clusters"
          + " and the other commands work without it."
    },
    subcommands = {ServeCommand.LoginCommand.class, ServeCommand.MigrateCommand.class})
public final class ServeCommand extends SessionCommand {
  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Import this cluster file with its keys and secrets. Can be repeated.")
  List<Path> files = List.of();

  @Option(names = "--playground", paramLabel = "NAME", description = "Import the playground NAME.")
  @Nullable String playground;

  @Option(
      names = "--import-deleted",
      description =
          "Also import the clusters, secrets and host keys that an admin has deleted from the"
              + " console.")
  boolean importsDeleted;

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS:PORT",
      defaultValue = "127.0.0.1:8440",
      description =
          "Where to listen (default: 127.0.0.1:8440). An address other than loopback needs TLS or"
              + " --proxy.")
  String listen = "";

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "The console's certificate and its chain, in PEM format.")
  @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "The private key of the certificate, in PEM format.")
  @Nullable Path key;

  @Option(
      names = "--proxy",
      paramLabel = "ADDRESS",
      description =
          "The IP address or CIDR of a reverse proxy that terminates TLS. Other clients are"
              + " rejected. Can be repeated.")
  List<String> proxies = List.of();

  @Option(
      names = "--public-url",
      paramLabel = "URL",
      description = "The URL that users open. It is used in links and for OpenID Connect.")
  @Nullable String publicUrl;

  @Option(
      names = "--oidc-issuer",
      paramLabel = "URL",
      description = "Let users sign in with this OpenID Connect provider.")
  @Nullable String issuer;

  @Option(
      names = "--oidc-client-id",
      paramLabel = "ID",
      description = "The client ID. Set the client secret in MAINSTAY_OIDC_CLIENT_SECRET.")
  @Nullable String clientId;

  @Option(
      names = "--oidc-name-claim",
      paramLabel = "CLAIM",
      description =
          "The claim with the user's name (default: email, if the provider has verified it).")
  @Nullable String nameClaim;

  @Option(
      names = "--oidc-groups-claim",
      paramLabel = "CLAIM",
      description = "The claim with the user's groups (default: groups).")
  @Nullable String groupsClaim;

  @Mixin StorageOptions storage = new StorageOptions();

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "The key that encrypts secrets in the database (default: secret.key in the console's"
              + " directory).")
  @Nullable Path keyFile;

  @Option(
      names = "--backups",
      paramLabel = "DIR",
      description = "Where to store etcd backups (default: backups in the console's directory).")
  @Nullable Path backups;

  @Option(
      names = "--allow-mirror",
      paramLabel = "HOST=URL",
      description =
          "Let cluster files use this entry of upstream.mirrors. The console runs programs that it"
              + " downloads from there. Can be repeated.")
  List<String> mirrors = List.of();

  @Option(
      names = "--allow-provider",
      paramLabel = "PATH|URL",
      description =
          "Let cluster files use this provider program, or this URL of a provider's API. The"
              + " program runs with the console's rights and environment. Can be repeated.")
  List<String> providers = List.of();

  @Option(
      names = "--allow-own-machine",
      description = "Let cluster files name the machine that the console runs on as a node.")
  boolean allowsOwnMachine;

  @Override
  public Integer call() throws InterruptedException {
    return new RunServer(session()).serve(this);
  }

  @Command(
      name = "login",
      description =
          "Print a one-time link that signs you in. Run it on the console's machine, as its user.")
  static final class LoginCommand extends SessionCommand {
    @Mixin StorageOptions storage = new StorageOptions();

    @Option(
        names = "--user",
        paramLabel = "NAME",
        defaultValue = "admin",
        description =
            "The user to sign in as (default: admin). The user admin is recreated if it is"
                + " missing.")
    String user = "";

    @Override
    public Integer call() {
      return new RunServer(session()).printLink(storage.orElse(storageOfParent(commandSpec)), user);
    }
  }

  @Command(
      name = "migrate",
      description =
          "Copy the console's data from SQLite to the empty PostgreSQL database that --database"
              + " names. Stop the console first.")
  static final class MigrateCommand extends SessionCommand {
    @Mixin StorageOptions storage = new StorageOptions();

    @Override
    public Integer call() {
      return new RunServer(session()).migrate(storage.orElse(storageOfParent(commandSpec)));
    }
  }

  private static StorageOptions storageOfParent(CommandSpec subcommand) {
    return ((ServeCommand) subcommand.parent().userObject()).storage;
  }
}
