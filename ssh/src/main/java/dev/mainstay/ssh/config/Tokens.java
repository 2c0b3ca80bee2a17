package dev.mainstay.ssh.config;

import dev.mainstay.model.Failure;
import dev.mainstay.model.UserPath;
import dev.mainstay.ssh.SshError;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands tokens such as {@code %h} in the options of one host (ssh_config(5), TOKENS). */
record Tokens(
    SshConfig config,
    String alias,
    String hostName,
    int port,
    String user,
    Optional<String> keyAlias) {
  private static final Pattern TOKEN = Pattern.compile("%(.)");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]+)}");
  private static final Pattern SAFE_IN_SHELL = Pattern.compile("[\\w.@:+][\\w.@:+-]*");

  Path path(String text) {
    String expanded =
        VARIABLE
            .matcher(expand(text))
            .replaceAll(found ->
                Matcher.quoteReplacement(config.environment().getOrDefault(found.group(1), "")));
    return expanded.startsWith("~/.ssh/")
        ? config.directory().resolve(expanded.substring("~/.ssh/".length()))
        : UserPath.of(expanded, config.home());
  }

  /** A shell runs the result, and the user name may come from the cluster file. */
  String command(String text) {
    if (text.contains("%r") && !SAFE_IN_SHELL.matcher(user).matches()) {
      throw new Failure.Unreachable(
          SshError.SSH_USER_NAME_UNSAFE,
          "the user name \"" + user + "\" cannot be passed to the ProxyCommand of " + alias,
          "Use an account whose name contains only letters, digits and the characters . _ - @.",
          false);
    }
    return expand(text);
  }

  String expand(String text) {
    return TOKEN.matcher(text).replaceAll(found -> Matcher.quoteReplacement(value(found.group(1))));
  }

  private String value(String token) {
    return switch (token) {
      case "%" -> "%";
      case "d" -> config.home().toString();
      case "h" -> hostName;
      case "k" -> keyAlias.orElse(alias);
      case "L" -> localHost().replaceFirst("\\..*", "");
      case "l" -> localHost();
      case "n" -> alias;
      case "p" -> String.valueOf(port);
      case "r" -> user;
      case "u" -> SshConfig.localUser();
      default -> "%" + token;
    };
  }

  private static String localHost() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException unnamed) {
      return "localhost";
    }
  }
}
