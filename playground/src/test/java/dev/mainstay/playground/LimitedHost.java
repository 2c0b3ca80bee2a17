package dev.mainstay.playground;

import java.util.OptionalInt;

/** Options that only tests set. */
final class LimitedHost {
  private LimitedHost() {}

  /** {@code options} with limits for the memory and the disk, in megabytes. */
  static HostOptions of(int memory, int disk, HostOptions options) {
    return new HostOptions(
        options.debian(),
        options.sshPort(),
        options.accounts(),
        options.rootLogin(),
        options.packages(),
        OptionalInt.of(memory),
        OptionalInt.of(disk),
        options.copyOf());
  }
}
