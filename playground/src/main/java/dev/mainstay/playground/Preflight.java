package dev.mainstay.playground;

import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that this machine can run playground hosts, and installs missing programs. */
final class Preflight {
  /** Programs and the Debian and Ubuntu packages that they are in. */
  private static final Map<String, String> PROGRAMS = new LinkedHashMap<>();

  static {
    PROGRAMS.put("systemd-nspawn", "systemd-container");
    PROGRAMS.put("mmdebstrap", "mmdebstrap");
    PROGRAMS.put("ip", "iproute2");
    PROGRAMS.put("ssh-keygen", "openssh-client");
    PROGRAMS.put("setsid", "util-linux");
    PROGRAMS.put("nsenter", "util-linux");
    PROGRAMS.put("mount", "mount");
    PROGRAMS.put("mkfs.ext4", "e2fsprogs");
  }

  private static final Path KEYRING = Path.of("/usr/share/keyrings/debian-archive-keyring.gpg");

  private Preflight() {}

  /** Checks the user and the IP families, and installs what is missing. */
  static void machine(PlaygroundSpec spec, PlaygroundProgress progress) {
    requireRoot();
    tools(progress);
    machineId(progress);
    if (spec.families() != IpFamilies.IPV4 && !Bridge.machineHasIpv6()) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_IPV6_DISABLED,
          "IPv6 is disabled on this machine",
          "Enable IPv6, or use `--ip-family ipv4`.");
    }
  }

  /** Anything but looking needs root. */
  static void requireRoot() {
    if (!System.getProperty("os.name").equals("Linux")) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_REQUIRES_LINUX,
          "playground hosts require Linux, but this machine runs " + System.getProperty("os.name"),
          "Run the command in a Linux virtual machine.");
    }
    Captured id = Command.run("id", "-u");
    if (!id.stdout().strip().equals("0")) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_REQUIRES_ROOT,
          "root privileges are required to create the namespaces and mounts of playground hosts",
          "Run the command with `sudo -E`.");
    }
  }

  /** Installs what is missing, having said so. */
  private static void tools(PlaygroundProgress progress) {
    Set<String> packages = new LinkedHashSet<>();
    PROGRAMS.forEach((program, of) -> {
      if (!Command.isInstalled(program)) {
        packages.add(of);
      }
    });
    if (!Files.exists(KEYRING)) {
      packages.add("debian-archive-keyring");
    }
    if (packages.isEmpty()) {
      return;
    }
    String names = String.join(" ", packages);
    if (!Command.isInstalled("apt-get")) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_TOOLS_MISSING,
          "this machine is missing programs that are required to run playground hosts",
          "Install your distribution's equivalents of these Debian packages: " + names + ".");
    }
    progress.note("installing packages with apt-get: " + names);
    long start = System.nanoTime();
    // One unreachable third-party source fails the update and does not matter to the install.
    Command.run("apt-get", "update", "-qq");
    List<String> install =
        new ArrayList<>(
            List.of("env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "install", "-y", "-qq"));
    install.add("--no-install-recommends");
    install.addAll(packages);
    Captured captured = Command.run(install);
    if (captured.exit() != 0) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_TOOLS_MISSING,
          "`apt-get install %s` exited with status %d: %s"
              .formatted(names, captured.exit(), captured.stderr().strip()),
          "Install the packages yourself, then run the same command again.");
    }
    progress.done("installed " + names, Duration.ofNanos(System.nanoTime() - start));
  }

  /** systemd-nspawn derives hardware addresses from it; machines made from images may lack it. */
  private static void machineId(PlaygroundProgress progress) {
    Path file = Path.of("/etc/machine-id");
    try {
      if (!Files.exists(file) || Files.readString(file).isBlank()) {
        progress.note("this machine has no machine ID; writing " + file);
        Command.must("systemd-machine-id-setup");
      }
    } catch (IOException e) {
      throw PlaygroundException.ofFile("cannot read " + file, "", e);
    }
  }

  /** Hosts and their Kubernetes take 2 GB each. */
  static void room(Path directory, int hosts, PlaygroundProgress progress) {
    long free = directory.toFile().getUsableSpace();
    if (free < hosts * (256L << 20)) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_DISK_FULL,
          "%s has only %s MB free, but each of the %s hosts needs 256 MB to start and 2 GB to run Kubernetes"
              .formatted(directory, free >> 20, hosts),
          "Free disk space, or set XDG_DATA_HOME to a directory on another disk.");
    }
    if (free < hosts * (2L << 30)) {
      progress.note(
          "%s has only %d MB free, and each host needs about 2 GB to run Kubernetes"
              .formatted(directory, free >> 20));
    }
  }

  /** Raises limits that all hosts share with this machine; never lowers one. */
  static void raiseLimits() {
    raise("fs/inotify/max_user_instances", 8192);
    raise("fs/inotify/max_user_watches", 1048576);
    raise("kernel/keys/maxkeys", 20_000);
    raise("kernel/keys/maxbytes", 2_000_000);
    raise("kernel/keys/root_maxkeys", 1_000_000);
    raise("kernel/keys/root_maxbytes", 25_000_000);
  }

  private static void raise(String name, long least) {
    Path file = Path.of("/proc/sys", name);
    try {
      if (Files.exists(file) && Long.parseLong(Files.readString(file).strip()) < least) {
        Files.writeString(file, Long.toString(least));
      }
    } catch (IOException e) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_SYSCTL_FAILED,
          "cannot raise the kernel limit " + file + ": " + FileErrors.reason(e),
          "Check that /proc/sys is writable.",
          e);
    }
  }
}
