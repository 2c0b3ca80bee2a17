package dev.mainstay.ssh.config;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.SshError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The user's ssh_config. Host, Include and the static criteria of Match are evaluated here. What
 * depends on the environment (Match exec, final or localnetwork, CanonicalizeHostname) is left to
 * {@code ssh -G}, which costs a process for each host.
 */
public final class SshConfig {
  /** The environment variable that works like {@code ssh -F}: a file, or {@code none}. */
  public static final String VARIABLE = "MAINSTAY_SSH_CONFIG";

  private static final Path SYSTEM = Path.of("/etc/ssh");
  private static final Set<String> STATIC_CRITERIA =
      Set.of("host", "originalhost", "user", "localuser");

  private final Path directory;
  private final Map<String, String> environment;
  private final List<List<Directive>> files;
  private final Optional<OpenSsh> openSsh;

  private SshConfig(
      Path directory,
      Map<String, String> environment,
      List<List<Directive>> files,
      List<String> sshArguments) {
    this.directory = directory;
    this.environment = Map.copyOf(environment);
    this.files = files;
    this.openSsh =
        directives(files).anyMatch(SshConfig::needsOpenSsh)
            ? Optional.of(new OpenSsh(sshArguments))
            : Optional.empty();
  }

  /**
   * Reads {@code config} in {@code directory} and the system's ssh_config, or the file that {@link
   * #VARIABLE} names instead of both.
   *
   * @param directory the user's {@code ~/.ssh}
   * @throws Failure.Unreachable if a file cannot be read
   */
  public static SshConfig of(Path directory, Map<String, String> environment) {
    Path home = directory.toAbsolutePath().resolveSibling("");
    ConfigFile reader = new ConfigFile(directory, home);
    String chosen = environment.getOrDefault(VARIABLE, "");
    if (chosen.equals("none")) {
      return new SshConfig(directory, environment, List.of(), List.of());
    }
    if (!chosen.isEmpty()) {
      if (!Files.isRegularFile(Path.of(chosen))) {
        throw new Failure.Usage(
            SshError.SSH_CONFIG_UNREADABLE,
            VARIABLE + " is set to " + chosen + ", which is not a file",
            "Set the variable to an ssh_config file, or unset it.");
      }
      return new SshConfig(
          directory, environment, List.of(reader.read(Path.of(chosen))), List.of("-F", chosen));
    }
    Path own = directory.resolve("config");
    List<Directive> system = new ConfigFile(SYSTEM, home).read(SYSTEM.resolve("ssh_config"));
    return new SshConfig(
        directory,
        environment,
        List.of(reader.read(own), system),
        // ssh finds the file by itself only in the home directory of the account
        Files.isRegularFile(own) && !OpenSsh.readsByDefault(own)
            ? List.of("-F", own.toString())
            : List.of());
  }

  /** A configuration that uses no file and no environment variable of this machine. */
  public static SshConfig isolated() {
    List<Directive> noFiles =
        Stream.of("UserKnownHostsFile none", "GlobalKnownHostsFile none")
            .flatMap(line -> Directive.parse(line).stream())
            .toList();
    return new SshConfig(Path.of(".ssh"), Map.of(), List.of(noFiles), List.of());
  }

  Path directory() {
    return directory;
  }

  Path home() {
    return directory.toAbsolutePath().resolveSibling("");
  }

  Map<String, String> environment() {
    return environment;
  }

  static String localUser() {
    return System.getProperty("user.name");
  }

  /** The options for {@code ssh -l user -p port alias}. */
  Options options(String alias, Optional<String> user, Optional<Integer> port) {
    Options options = new Options();
    user.ifPresent(name -> options.add("user", List.of(name)));
    port.ifPresent(number -> options.add("port", List.of(number.toString())));
    files.forEach(file -> apply(file, alias, options));
    return openSsh
        .flatMap(ssh -> ssh.options(alias, user, port))
        .map(complete -> withoutDefaults(complete, options))
        .orElse(options);
  }

  /** {@code ssh -G} also prints its defaults, and Mainstay has other ones. */
  private Options withoutDefaults(Options complete, Options evaluatedHere) {
    if (evaluatedHere.first("user").isEmpty()
        && complete.all("user").equals(List.of(localUser()))
        && directives(files)
            .noneMatch(
                its -> its.keyword().equals("user") && its.arguments().contains(localUser()))) {
      complete.remove("user");
    }
    if (evaluatedHere.first("identityfile").isEmpty()
        && complete
            .all("identityfile")
            .containsAll(List.of("~/.ssh/id_rsa", "~/.ssh/id_ecdsa_sk"))) {
      complete.remove("identityfile");
    }
    return complete;
  }

  private static void apply(List<Directive> file, String alias, Options options) {
    boolean active = true;
    for (Directive directive : file) {
      String keyword = directive.keyword();
      if (keyword.equals("host")) {
        active = HostPattern.matches(directive.arguments(), alias);
      } else if (keyword.equals("match")) {
        active = !needsOpenSsh(directive) && matches(directive.arguments(), alias, options);
      } else if (active && keyword.equals("include")) {
        directive.included().forEach(included -> apply(included, alias, options));
      } else if (active) {
        options.add(
            keyword,
            keyword.equals("proxycommand") ? List.of(directive.rest()) : directive.arguments());
      }
    }
  }

  private static boolean matches(List<String> criteria, String alias, Options options) {
    for (int i = 0; i + 1 < criteria.size(); i += 2) {
      String criterion = criteria.get(i).toLowerCase(Locale.ROOT);
      String name = criterion.replaceFirst("^!", "");
      String patterns = criteria.get(i + 1);
      String text =
          switch (name) {
            case "host" -> options.hostName(alias);
            case "originalhost" -> alias.toLowerCase(Locale.ROOT);
            case "user" -> options.first("user").orElseGet(SshConfig::localUser);
            default -> localUser();
          };
      String cased = name.endsWith("host") ? patterns.toLowerCase(Locale.ROOT) : patterns;
      if (HostPattern.matches(List.of(cased.split(",", -1)), text) == criterion.startsWith("!")) {
        return false;
      }
    }
    return true;
  }

  private static boolean needsOpenSsh(Directive directive) {
    List<String> arguments = directive.arguments();
    return switch (directive.keyword()) {
      case "canonicalizehostname" -> !arguments.getFirst().matches("(?i)no|false");
      case "include" -> directive.rest().contains("%") || directive.rest().contains("${");
      case "match" -> !arguments.equals(List.of("all")) && !areStatic(arguments);
      default -> false;
    };
  }

  private static boolean areStatic(List<String> criteria) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < criteria.size(); i += 2) {
      names.add(criteria.get(i).toLowerCase(Locale.ROOT).replaceFirst("^!", ""));
    }
    return criteria.size() % 2 == 0 && STATIC_CRITERIA.containsAll(names);
  }

  private static Stream<Directive> directives(List<List<Directive>> files) {
    return files.stream()
        .flatMap(List::stream)
        .flatMap(its -> Stream.concat(Stream.of(its), directives(its.included())));
  }
}
