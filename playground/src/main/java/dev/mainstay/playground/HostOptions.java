package dev.mainstay.playground;

import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The configuration of one host, so that tests can cover servers that differ from the default.
 *
 * @param sshPort the TCP port of its sshd
 * @param accounts accounts in addition to root; the playground's key can log in to each of them
 * @param rootLogin whether sshd allows root to log in
 * @param packages preinstalled Debian packages, such as {@code haproxy}
 * @param memoryMegabytes the memory limit for all of its processes together; empty for no limit
 * @param diskMegabytes the size of the disk for everything that it writes; empty to share the
 *     machine's disk
 * @param copyOf the host whose disk it starts as a copy of, as {@code PLAYGROUND/HOST}; empty for a
 *     new disk
 */
public record HostOptions(
    DebianRelease debian,
    int sshPort,
    List<Account> accounts,
    boolean rootLogin,
    List<String> packages,
    OptionalInt memoryMegabytes,
    OptionalInt diskMegabytes,
    Optional<String> copyOf) {

  /** How an account becomes root. */
  public enum Sudo {
    NONE,
    WITHOUT_PASSWORD,
    WITH_PASSWORD
  }

  /**
   * An account in addition to root.
   *
   * @param name the name of the account
   * @param sudo how it becomes root
   * @param password the password for sudo; empty to lock it. It is plain text, because a playground
   *     password protects nothing
   */
  public record Account(String name, Sudo sudo, String password) {
    public Account {
      if (!name.matches("[a-z][a-z0-9-]{0,30}") || name.equals("root")) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_OPTION_INVALID,
            "\"" + name + "\" is not a valid account name",
            "Use at most 31 lower-case letters, digits and hyphens, and start with a letter. The"
                + " name root is not allowed.");
      }
    }
  }

  /** Debian 12, root by key on port 22, nothing besides. */
  public static final HostOptions DEFAULT =
      new HostOptions(
          DebianRelease.BOOKWORM,
          22,
          List.of(),
          true,
          List.of(),
          OptionalInt.empty(),
          OptionalInt.empty(),
          Optional.empty());

  public HostOptions {
    if (sshPort < 1 || sshPort > 65535) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_OPTION_INVALID,
          sshPort + " is not a valid TCP port",
          "Use a number from 1 to 65535.");
    }
    for (String name : packages) {
      if (!name.matches("[a-z0-9][a-z0-9+.-]+")) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_OPTION_INVALID,
            "\"" + name + "\" is not a valid Debian package name",
            "");
      }
    }
    accounts = List.copyOf(accounts);
    packages = List.copyOf(packages);
  }

  public HostOptions withDebian(DebianRelease release) {
    return new HostOptions(
        release, sshPort, accounts, rootLogin, packages, memoryMegabytes, diskMegabytes, copyOf);
  }

  public HostOptions withSshPort(int port) {
    return new HostOptions(
        debian, port, accounts, rootLogin, packages, memoryMegabytes, diskMegabytes, copyOf);
  }

  /** One more account that becomes root without a password. */
  public HostOptions withSudoer(String name) {
    return with(new Account(name, Sudo.WITHOUT_PASSWORD, ""));
  }

  /** One more account that becomes root by {@code password}. */
  public HostOptions withSudoer(String name, String password) {
    return with(new Account(name, Sudo.WITH_PASSWORD, password));
  }

  /** One more account. */
  public HostOptions with(Account account) {
    return new HostOptions(
        debian,
        sshPort,
        Stream.concat(accounts.stream(), Stream.of(account)).toList(),
        rootLogin,
        packages,
        memoryMegabytes,
        diskMegabytes,
        copyOf);
  }

  public HostOptions withoutRootLogin() {
    return new HostOptions(
        debian, sshPort, accounts, false, packages, memoryMegabytes, diskMegabytes, copyOf);
  }

  public HostOptions withPackages(String... names) {
    return new HostOptions(
        debian,
        sshPort,
        accounts,
        rootLogin,
        List.of(names),
        memoryMegabytes,
        diskMegabytes,
        copyOf);
  }

  /**
   * A disk that begins as a copy of {@code host}'s, but for who the host is. That one must have no
   * power, and stay so and be there for as long as there are copies.
   */
  public HostOptions withCopyOf(String playground, NodeName host) {
    return new HostOptions(
        debian,
        sshPort,
        accounts,
        rootLogin,
        packages,
        memoryMegabytes,
        diskMegabytes,
        Optional.of(playground + "/" + host));
  }
}
