package dev.mainstay.playground;

import dev.mainstay.bundle.debian.AptSettings;
import dev.mainstay.bundle.debian.DebianMirror;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The cache of the hosts' root file systems. Each one has a key that is derived from its complete
 * recipe. An entry is either complete or absent, and never changes, because hosts mount overlays on
 * it.
 */
record RootFileSystems(Path cache) {
  /** What a plain server has. HAProxy, containerd and the like are Mainstay's to install. */
  private static final List<String> PACKAGES =
      List.of(
          "systemd",
          "systemd-sysv",
          "dbus",
          "openssh-server",
          "iproute2",
          "iptables",
          "nftables",
          "kmod",
          "procps",
          "ca-certificates",
          "sudo");

  private static final String PIN_SYSTEMD =
      """
      printf '%s\\n' 'Package: src:systemd' 'Pin: release n=trixie' 'Pin-Priority: 1001' '' \
      'Package: *' 'Pin: release n=trixie' 'Pin-Priority: 1' > "$1/etc/apt/preferences.d/systemd"
      """;

  private static final Duration OTHER_BUILDER = Duration.ofMinutes(20);
  private static final String LEFTOVER = ".building-";
  private static final long ROOM = 2L << 30;

  /** The key for hosts with {@code options}. */
  static String key(HostOptions options) {
    String recipe =
        String.join("\n", String.join(",", packages(options)), Resources.text("customize.sh"))
            + (needsOlderSystemd(options.debian()) ? PIN_SYSTEMD : "");
    return "debian-%s-%s".formatted(options.debian(), MachineNames.digest(recipe, 12));
  }

  private static List<String> packages(HostOptions options) {
    List<String> packages = new ArrayList<>(PACKAGES);
    options.packages().stream().sorted().distinct().forEach(packages::add);
    return packages;
  }

  /** Where that of {@code key} is, once it is there. */
  Path path(String key) {
    return cache.resolve(key);
  }

  /** Builds that for {@code options} unless it is there, and returns where it is. */
  Path provide(HostOptions options, PlaygroundProgress progress) {
    String key = key(options);
    Path target = path(key);
    if (Files.isDirectory(target)) {
      return target;
    }
    try (PlaygroundLock _ =
        PlaygroundLock.take("-" + key, "the root file system " + target, OTHER_BUILDER)) {
      if (!Files.isDirectory(target)) {
        Files.createDirectories(cache);
        build(options, key, target, progress);
      }
      return target;
    } catch (IOException e) {
      throw PlaygroundException.ofFile(
          "cannot write to the cache " + cache,
          "Check the permissions and the free disk space.",
          e);
    }
  }

  private void build(HostOptions options, String key, Path target, PlaygroundProgress progress)
      throws IOException {
    long start = System.nanoTime();
    if (cache.toFile().getUsableSpace() < ROOM) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_DISK_FULL,
          cache + " has less than the 2 GB of free space that a root file system needs",
          "Free disk space, or set XDG_CACHE_HOME to a directory on another disk.");
    }
    progress.note(
        "building the root file system for Debian %s (first use only, about a minute)"
            .formatted(options.debian()));
    removeLeftovers();
    Path work =
        Files.createDirectories(
            cache.resolve(LEFTOVER + ProcessStamp.ofThisProcess().toString().replace(' ', '_')));
    Path building = work.resolve("root");
    // of a build of this process that failed
    Mounts.deleteTree(building);
    Path log = cache.resolve(key + ".log");
    Path customize =
        Files.writeString(work.resolve("customize.sh"), Resources.text("customize.sh"));
    Files.setPosixFilePermissions(customize, PosixFilePermissions.fromString("rwxr-xr-x"));
    ProcessBuilder builder = new ProcessBuilder(command(options, building, customize));
    builder.redirectErrorStream(true).redirectOutput(log.toFile());
    builder.redirectInput(Path.of("/dev/null").toFile());
    builder.environment().put("LC_ALL", "C.UTF-8");
    int exit = Command.await(builder.start());
    if (exit != 0) {
      List<String> lines = Files.readAllLines(log);
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_ROOTFS_FAILED,
          "cannot build the root file system: mmdebstrap exited with status %d; %s ends with:%n%s"
              .formatted(
                  exit,
                  log,
                  String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()))),
          "Check that this machine can reach its Debian mirror, then run the same command again.");
    }
    Files.move(building, target, StandardCopyOption.ATOMIC_MOVE);
    Mounts.deleteTree(work);
    removeLeftovers();
    Files.delete(log);
    progress.done(
        "built the root file system for Debian " + options.debian(),
        Duration.ofNanos(System.nanoTime() - start));
  }

  /**
   * What builders left that were killed. Their mmdebstrap may still be at work in there: what
   * cannot be removed now is for the next builder.
   */
  private void removeLeftovers() throws IOException {
    List<Path> dead;
    try (Stream<Path> all = Files.list(cache)) {
      dead = all.filter(path -> isLeftover(path.getFileName().toString())).toList();
    }
    for (Path path : dead) {
      Mounts.under(path).reversed().forEach(mount -> Command.run("umount", mount.toString()));
      if (Mounts.under(path).isEmpty()) {
        Command.run("rm", "-rf", "--one-file-system", path.toString());
      }
    }
  }

  private static boolean isLeftover(String name) {
    return name.startsWith(LEFTOVER)
        && ProcessStamp.parse(name.substring(LEFTOVER.length()).replace('_', ' '))
            .filter(ProcessStamp::isAlive)
            .isEmpty();
  }

  private static List<String> command(HostOptions options, Path building, Path customize)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "mmdebstrap",
                "--mode=root",
                "--variant=important",
                "--components=main",
                "--format=directory",
                "--include=" + String.join(",", packages(options)),
                "--customize-hook=" + customize));
    if (needsOlderSystemd(options.debian())) {
      command.add("--setup-hook=" + PIN_SYSTEMD);
    }
    // mmdebstrap does not look at this machine's own
    AptSettings.among(Command.run("apt-config", "dump").stdout().lines().toList())
        .forEach(setting -> command.add("--aptopt=" + setting));
    command.add(options.debian().suite());
    command.add(building.toString());
    command.addAll(sources(options.debian()));
    return command;
  }

  private static List<String> sources(DebianRelease release) throws IOException {
    DebianMirror mirror = DebianMirror.ofMachine(Path.of("/etc/apt")).withoutFiles();
    List<String> lines = mirror.lines(release.suite());
    if (!release.isAfter(DebianRelease.TRIXIE)) {
      return lines;
    }
    // these have no suites of updates
    return needsOlderSystemd(release)
        ? List.of(lines.getFirst(), mirror.lines(DebianRelease.TRIXIE.suite()).getFirst())
        : List.of(lines.getFirst());
  }

  /** Debian 13 has the last systemd that starts on cgroup v1. */
  private static boolean needsOlderSystemd(DebianRelease release) {
    return release.isAfter(DebianRelease.TRIXIE) && !ControlGroups.isUnified();
  }
}
