package dev.mainstay.cli.commands.serve;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cli.terminal.UntilStopped;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.server.Server;
import dev.mainstay.server.ServerSettings;
import dev.mainstay.server.ServerStorage;
import dev.mainstay.server.accounts.Oidc;
import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.clusters.ImportCluster;
import dev.mainstay.server.http.Exposure;
import dev.mainstay.server.work.Jobs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Carries out the {@code serve} commands. No other class of the command line uses the server. */
record RunServer(Session session) {
  private static final Path USUAL_FILE = Path.of("cluster.yaml");

  int serve(ServeCommand options) throws InterruptedException {
    ServerSettings settings =
        new ServerSettings(
            storage(
                options.storage,
                Optional.ofNullable(options.storage.database),
                Optional.ofNullable(options.keyFile)),
            exposure(options),
            oidc(options),
            Optional.ofNullable(options.backups),
            new Allowances(
                    options.mirrors.stream().map(RunServer::mirror).toList(),
                    Optional.of(Path.of("/etc/ssh")).filter(_ -> !options.allowsOwnMachine))
                .allowProviders(options.providers),
            session.clock(),
            line -> terminal().err().println(session.clock().instant() + " " + line));
    List<Path> named = namedFiles(options);
    try (UntilStopped signal =
            new UntilStopped(
                terminal(), Thread.currentThread(), Jobs.LONGEST_STOP.plusSeconds(30));
        Server server = new Server(settings)) {
      named.forEach(file -> importCluster(server, file, options.importsDeleted));
      if (named.isEmpty() && Files.isRegularFile(USUAL_FILE)) {
        importUnnamed(server, options.importsDeleted);
      }
      server.start();
      signal.serve();
      tell(
          "The server is listening on "
              + server.url()
              + ". Its data is in "
              + settings.storage()
              + ". Press Ctrl-C to stop it.");
      server
          .firstSignInLink()
          .ifPresentOrElse(
              this::showLink,
              () -> tell(Message.of("If you cannot sign in, run %s.", mainstay("serve login"))));
      signal.endWith(ExitCode.DONE);
      signal.await(ChronoUnit.FOREVER.getDuration());
      tell("Stopping the console.");
    }
    return ExitCode.DONE;
  }

  private List<Path> namedFiles(ServeCommand options) {
    List<Path> files = new ArrayList<>(options.files);
    if (options.playground != null) {
      files.add(GlobalOptions.fileOfPlayground(session, options.playground));
    }
    return files;
  }

  /** A cluster.yaml that the user did not name may belong to another tool. */
  private void importUnnamed(Server server, boolean importsDeleted) {
    try {
      importCluster(server, USUAL_FILE, importsDeleted);
    } catch (Failure.InvalidFile invalid) {
      tell(invalid.report());
    }
  }

  private void importCluster(Server server, Path file, boolean importsDeleted) {
    ImportCluster.Result result = server.importCluster(file, session.home(), importsDeleted);
    result
        .revision()
        .ifPresent(number ->
            tell(
                number == 1
                    ? "Imported cluster " + result.cluster() + " from " + file + "."
                    : "Imported %s as revision %s of cluster %s. To use it, apply it on the Change page."
                        .formatted(file, number, result.cluster())));
    result.secrets().forEach(source -> tell("Stored an encrypted copy of " + source + "."));
    terminal().report(result.warnings());
  }

  int printLink(StorageOptions options, String user) {
    showLink(
        storage(options, Optional.ofNullable(options.database), Optional.empty())
            .signInLink(user, session.clock()));
    return ExitCode.DONE;
  }

  private void showLink(String link) {
    tell("Open this link to sign in. It works once, within 15 minutes:");
    terminal().show(link);
  }

  int migrate(StorageOptions options) {
    if (options.database == null) {
      throw Usage.error("the target database is missing", "Pass its URL with `--database`.");
    }
    ServerStorage source = storage(options, Optional.empty(), Optional.empty());
    long rows = source.copyTo(options.database);
    tell(
        "Copied %s rows. The SQLite database is unchanged. Start the console with the same `--database`. Every instance needs the same encryption key."
            .formatted(rows));
    return ExitCode.DONE;
  }

  private ServerStorage storage(
      StorageOptions options, Optional<String> database, Optional<Path> keyFile) {
    return new ServerStorage(options.directory(session), database, keyFile, session.environment());
  }

  private static Exposure exposure(ServeCommand options) {
    Matcher parts =
        Pattern.compile("\\[?(.+?)]?:(\\d{1,5})")
            .matcher(options.listen.replaceFirst("^localhost:", "127.0.0.1:"));
    Optional<Address> address =
        parts.matches() && Integer.parseInt(parts.group(2)) <= 65535
            ? Address.parse(parts.group(1))
            : Optional.empty();
    if (address.isEmpty()) {
      throw Usage.error(
          "--listen: \"" + options.listen + "\" is not an IP address with a port",
          "Use a value such as 127.0.0.1:8440 or [::]:8440.");
    }
    if ((options.certificate == null) != (options.key == null)) {
      throw options.key == null
          ? Usage.requires("--tls-cert", "--tls-key")
          : Usage.requires("--tls-key", "--tls-cert");
    }
    Optional<Exposure.TlsFiles> tls =
        Optional.ofNullable(options.certificate)
            .flatMap(file ->
                Optional.ofNullable(options.key).map(key -> new Exposure.TlsFiles(file, key)));
    return new Exposure(
        address.get(),
        Integer.parseInt(parts.group(2)),
        tls,
        options.proxies.stream().map(RunServer::network).toList(),
        Optional.ofNullable(options.publicUrl));
  }

  private static String mirror(String text) {
    if (!text.matches("[\\w.-]+=https?://.+")) {
      throw Usage.error(
          "--allow-mirror: \"" + text + "\" is not HOST=URL",
          "Use a value such as github.com=https://mirror.example.com/github.");
    }
    return text;
  }

  private static Cidr network(String text) {
    return Address.parse(text)
        .map(address -> new Cidr(address, address.isIpv6() ? 128 : 32))
        .or(() -> Cidr.parse(text))
        .orElseThrow(() ->
            Usage.error(
                "--proxy: \"" + text + "\" is not an IP address or a CIDR",
                "Use a value such as 10.0.0.5 or 10.0.0.0/24."));
  }

  private Optional<Oidc.Settings> oidc(ServeCommand options) {
    if (options.issuer == null && options.clientId == null) {
      if (options.nameClaim != null || options.groupsClaim != null) {
        throw Usage.requires(
            options.nameClaim != null ? "--oidc-name-claim" : "--oidc-groups-claim",
            "--oidc-issuer");
      }
      return Optional.empty();
    }
    if (options.issuer == null || options.clientId == null) {
      throw options.issuer == null
          ? Usage.requires("--oidc-client-id", "--oidc-issuer")
          : Usage.requires("--oidc-issuer", "--oidc-client-id");
    }
    Optional<String> secret =
        Optional.ofNullable(session.environment().get("MAINSTAY_OIDC_CLIENT_SECRET"))
            .filter(text -> !text.isEmpty());
    return Optional.of(
        new Oidc.Settings(
            options.issuer,
            options.clientId,
            secret,
            Optional.ofNullable(options.nameClaim),
            Objects.requireNonNullElse(options.groupsClaim, "groups")));
  }

  private Terminal terminal() {
    return session.terminal();
  }

  private void tell(CharSequence text) {
    terminal().tell(text);
  }
}
