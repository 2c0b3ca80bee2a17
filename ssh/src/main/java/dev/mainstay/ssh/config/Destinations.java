package dev.mainstay.ssh.config;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.config.Destination.Identities;
import dev.mainstay.ssh.config.Destination.Proxy;
import dev.mainstay.ssh.config.Destination.TrustedKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Mutable (a cache): combines the cluster file with ssh_config. Settings in the cluster file take
 * precedence, like options on the ssh command line.
 */
public final class Destinations {
  private static final int MAX_JUMPS = 10;
  private static final List<String> DEFAULT_KEYS = List.of("id_ed25519", "id_ecdsa", "id_rsa");
  private static final List<String> USER_KNOWN_HOSTS =
      List.of("~/.ssh/known_hosts", "~/.ssh/known_hosts2");
  private static final List<String> GLOBAL_KNOWN_HOSTS =
      List.of("/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2");
  private static final Pattern HOP =
      Pattern.compile(
          "(?:ssh://)?(?:(?<user>.+)@)?(?:\\[(?<ipv6>[^]]+)]|(?<host>[^:/@]+))(?::(?<port>\\d{1,5}))?/?");

  private final SshConfig config;
  private final Map<Request, Destination> known = new ConcurrentHashMap<>();

  /**
   * The equivalent of one ssh command line.
   *
   * @param defaultUsers the accounts to try if no user is configured
   */
  private record Request(
      String alias,
      Optional<String> user,
      Optional<Integer> port,
      Optional<Path> key,
      Optional<Proxy> proxy,
      List<String> defaultUsers) {}

  public Destinations(SshConfig config) {
    this.config = config;
  }

  /**
   * How to log in to {@code node}.
   *
   * @throws Failure.Unreachable if ssh_config is invalid for it
   */
  public Destination of(NodeSpec node) {
    return of(node.ssh().destination().orElse(node.address().value()), node.ssh());
  }

  /** How to log in to {@code alias} with the settings {@code ssh}. */
  public Destination of(String alias, SshSpec ssh) {
    Optional<Proxy> jump =
        ssh.jump()
            .map(its ->
                request(
                    its.address(),
                    its.user(),
                    its.port(),
                    its.defaults(),
                    its.key(),
                    Optional.empty()))
            .map(request -> new Proxy.Jump(resolve(request, 1)));
    return resolve(request(alias, ssh.user(), ssh.port(), ssh.defaults(), ssh.key(), jump), 0);
  }

  private static Request request(
      String alias,
      String user,
      int port,
      SshSpec.Defaults defaults,
      Optional<Path> key,
      Optional<Proxy> proxy) {
    return new Request(
        alias,
        defaults.user() ? Optional.empty() : Optional.of(user),
        defaults.port() ? Optional.empty() : Optional.of(port),
        key,
        proxy,
        // root is the documented default; ssh itself would use the local account
        Stream.of(SshSpec.DEFAULT_USER, SshConfig.localUser()).distinct().toList());
  }

  private Destination resolve(Request request, int depth) {
    // not computeIfAbsent: jump hosts are resolved recursively
    Destination destination = known.get(request);
    if (destination == null) {
      destination = compute(request, depth);
      known.put(request, destination);
    }
    return destination;
  }

  private Destination compute(Request request, int depth) {
    String alias = request.alias();
    if (depth > MAX_JUMPS) {
      throw invalid(
          alias,
          "ProxyJump forms a loop",
          "This usually happens when a `Host *` block with ProxyJump also matches the jump host."
              + " Set `ProxyJump none` for the jump host in a block above that one.");
    }
    Options options = config.options(alias, request.user(), request.port());
    String written = options.hostName(alias);
    String hostName = Address.parse(written).map(Address::value).orElse(written);
    int port = options.first("port").map(text -> port(alias, text)).orElse(SshSpec.DEFAULT_PORT);
    List<String> users = options.first("user").map(List::of).orElse(request.defaultUsers());
    Optional<String> keyAlias = options.first("hostkeyalias");
    Tokens tokens = new Tokens(config, alias, hostName, port, users.getFirst(), keyAlias);
    List<Path> knownHosts =
        Stream.concat(
                files(options, "userknownhostsfile", USER_KNOWN_HOSTS, tokens).stream(),
                files(options, "globalknownhostsfile", GLOBAL_KNOWN_HOSTS, tokens).stream())
            .toList();
    return new Destination(
        alias,
        hostName,
        port,
        users,
        identities(request.key(), options, tokens),
        new TrustedKeys(
            knownHosts,
            keyAlias.orElse(hostName),
            keyAlias.isPresent() ? SshSpec.DEFAULT_PORT : port),
        request.proxy().or(() -> proxy(options, tokens, depth)));
  }

  private Identities identities(Optional<Path> key, Options options, Tokens tokens) {
    Identities.Origin origin =
        key.isPresent()
            ? Identities.Origin.CLUSTER_FILE
            : options.first("identityfile").isPresent()
                ? Identities.Origin.SSH_CONFIG
                : Identities.Origin.DEFAULT;
    List<String> defaults = DEFAULT_KEYS.stream().map(name -> "~/.ssh/" + name).toList();
    return new Identities(
        origin,
        key.map(List::of).orElseGet(() -> files(options, "identityfile", defaults, tokens)),
        files(options, "certificatefile", List.of(), tokens),
        options.isYes("identitiesonly"),
        agent(options, tokens));
  }

  private Optional<Path> agent(Options options, Tokens tokens) {
    String value = options.first("identityagent").orElse("SSH_AUTH_SOCK");
    if (value.matches("SSH_AUTH_SOCK|\\$\\w+")) {
      return Optional.ofNullable(config.environment().get(value.replace("$", "")))
          .filter(socket -> !socket.isBlank())
          .map(Path::of);
    }
    return options.unlessNone("identityagent").map(tokens::path);
  }

  private static List<Path> files(
      Options options, String keyword, List<String> defaults, Tokens tokens) {
    return (options.all(keyword).isEmpty() ? defaults : options.all(keyword))
        .stream().filter(file -> !file.equalsIgnoreCase("none")).map(tokens::path).toList();
  }

  private Optional<Proxy> proxy(Options options, Tokens tokens, int depth) {
    Optional<Proxy> proxy =
        options.unlessNone("proxycommand").map(line -> new Proxy.Command(tokens.command(line)));
    for (String hops : options.unlessNone("proxyjump").map(tokens::expand).stream().toList()) {
      // only the first hop uses the proxy that ssh_config has for it
      for (String hop : hops.split(",", -1)) {
        proxy = Optional.of(new Proxy.Jump(resolve(hop(tokens.alias(), hop, proxy), depth + 1)));
      }
    }
    return proxy;
  }

  private static Request hop(String alias, String text, Optional<Proxy> before) {
    Matcher hop = HOP.matcher(text);
    if (!hop.matches()) {
      throw invalid(
          alias, "\"" + text + "\" is not a jump host", "Use the form [USER@]HOST[:PORT].");
    }
    return new Request(
        Optional.ofNullable(hop.group("ipv6")).orElseGet(() -> hop.group("host")),
        Optional.ofNullable(hop.group("user")),
        Optional.ofNullable(hop.group("port")).map(port -> port(alias, port)),
        Optional.empty(),
        before,
        List.of(SshConfig.localUser()));
  }

  private static int port(String alias, String text) {
    int port =
        text.equals("ssh")
            ? SshSpec.DEFAULT_PORT
            : text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    if (port < 1 || port > 65_535) {
      throw invalid(alias, "\"" + text + "\" is not a port", "Use a number from 1 to 65535.");
    }
    return port;
  }

  private static Failure invalid(String alias, String what, String advice) {
    return new Failure.Unreachable(
        SshError.SSH_CONFIG_INVALID, "ssh_config for " + alias + ": " + what, advice, false);
  }
}
