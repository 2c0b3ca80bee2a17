package dev.mainstay.cli.options;

import dev.mainstay.model.Address;
import dev.mainstay.model.HostNames;
import dev.mainstay.model.SshSpec;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): how to log in to hosts while there is no cluster file. */
public final class SshOptions {
  /** An IPv6 address with a port is in brackets. */
  private static final Pattern JUMP =
      Pattern.compile(
          "((?<user>[^@:]+)@)?((?<address>[^@:]+|\\[[^]]+])(:(?<port>[1-9][0-9]{0,4}))?|(?<ipv6>[0-9a-fA-F:]+))");

  private static final int SSH_PORT = 22;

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
          "The jump host through which to reach ADDRESS. Mainstay uses"
              + " the same SSH key for the jump host and the master.")
  @Nullable String sshJump;

  /**
   * Throws a usage error that names {@code argument} unless {@code address} can be logged in to.
   */
  public static void requireHost(String argument, String address) {
    if (host(address).isEmpty()) {
      throw Usage.error(
          argument + ": \"" + address + "\" is not an IP address or a host name",
          "Give the address of one of the masters, without brackets, a user or a port.");
    }
  }

  public boolean areGiven() {
    return sshUser != null || sshPort != null || sshKey != null || sshJump != null;
  }

  public SshSpec spec() {
    Optional<Path> key = Optional.ofNullable(sshKey).map(path -> path.toAbsolutePath().normalize());
    return new SshSpec(
            user(), key, sshPort == null ? SSH_PORT : sshPort, jump(key), Optional.empty())
        .with(new SshSpec.Defaults(sshUser == null, sshPort == null));
  }

  private String user() {
    return sshUser == null ? "root" : sshUser;
  }

  private Optional<SshSpec.Jump> jump(Optional<Path> key) {
    if (sshJump == null) {
      return Optional.empty();
    }
    Matcher parts = JUMP.matcher(sshJump);
    Optional<String> address =
        parts.matches()
            ? host(
                Objects.requireNonNullElseGet(parts.group("ipv6"), () -> parts.group("address"))
                    .replaceAll("[\\[\\]]", ""))
            : Optional.empty();
    if (address.isEmpty()) {
      throw Usage.error(
          "--ssh-jump: \"" + sshJump + "\" is not [USER@]ADDRESS[:PORT]",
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
