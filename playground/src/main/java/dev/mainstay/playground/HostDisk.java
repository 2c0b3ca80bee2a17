package dev.mainstay.playground;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.storage.FileErrors;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The persistent state of a host: its own layer over the shared root file system, which includes
 * its identity. Everything is stored under one directory:
 *
 * <pre>
 *   disk/          what the host wrote; a separate file system if its size is limited
 *                  or if the machine's disk is nearly full
 *     layer, work  the upper and work directories of the overlay
 *     containerd, kubelet, etcd   plain directories, because overlays cannot be nested
 *   disk.img       the image of that separate file system
 *   artifacts/     a read-only layer with the binaries of a prepared disk
 *   root/          the mounted overlay
 *   process, console.log, cut, ready
 * </pre>
 */
record HostDisk(Path directory) {
  private static final Duration RELEASE = Duration.ofSeconds(20);
  private static final List<String> REAL = List.of("containerd", "kubelet", "etcd");

  private static final int OWN_DISK_MEGABYTES = 16 << 10;

  /** What the tutorial's hosts write, including replacements and an upgrade, and 2 GB more. */
  private static final long EVICTION_MARGIN_BYTES = 22L << 30;

  Path root() {
    return directory.resolve("root");
  }

  /** Holds the id, start time and boot of systemd-nspawn. */
  Path processRecord() {
    return directory.resolve("process");
  }

  Path console() {
    return directory.resolve("console.log");
  }

  /** Exists while the host's cable is to be unplugged. */
  Path cut() {
    return directory.resolve("cut");
  }

  /** Exists once the disk is complete. */
  private Path ready() {
    return directory.resolve("ready");
  }

  Path disk() {
    return directory.resolve("disk");
  }

  /** Directories of this machine to mount on the host's, by the host's path. */
  Map<String, Path> realDirectories() {
    Map<String, Path> directories = new LinkedHashMap<>();
    REAL.forEach(name -> directories.put("/var/lib/" + name, disk().resolve(name)));
    return directories;
  }

  /** The console's last lines. */
  private String consoleTail() {
    try {
      List<String> lines = Files.readAllLines(console(), StandardCharsets.ISO_8859_1);
      return lines.subList(Math.max(0, lines.size() - 15), lines.size()).stream()
          .map(line -> "    " + line)
          .collect(Collectors.joining("\n"));
    } catch (IOException e) {
      return "    (cannot read the console log: " + FileErrors.reason(e) + ")";
    }
  }

  PlaygroundException bootFailure(String what) {
    return new PlaygroundException(
        PlaygroundError.PLAYGROUND_BOOT_FAILED,
        "%s; the console log ends with:%n%s".formatted(what, consoleTail()),
        "Check the full console log in " + console() + ".");
  }

  /**
   * Makes the disk where it is not complete, mounts it, and leaves it ready to boot.
   *
   * @param original the disk that it begins as a copy of
   * @param prepared the artifacts that a new disk starts with, from {@link PreparedDisks}
   */
  void mount(
      Path rootFileSystem,
      Optional<HostDisk> original,
      Optional<Path> prepared,
      HostOptions options,
      Identity identity) {
    try {
      if (!Files.exists(ready())) {
        delete();
        Files.createDirectories(root());
        Files.createDirectories(disk());
        if (options.diskMegabytes().isPresent()) {
          makeImage(options.diskMegabytes().getAsInt());
        } else if (isMachineDiskNearEviction() && Files.exists(Path.of("/dev/loop-control"))) {
          makeImage(OWN_DISK_MEGABYTES);
        }
      }
      mountImage();
      if (prepared.isPresent() && !Files.exists(ready())) {
        copyPrepared(prepared.get());
      }
      mountOverlay(rootFileSystem, original);
      furnish();
      if (!Files.exists(ready())) {
        identify(options, identity);
        Files.createFile(ready());
      }
    } catch (IOException e) {
      throw PlaygroundException.ofFile(
          "cannot create the host's disk in " + directory,
          "Check the free disk space and the permissions of that directory.",
          e);
    }
  }

  /** The host has its own links afterwards. If the cache is gone, an apply installs the files. */
  private void copyPrepared(Path prepared) {
    Path images = disk().resolve("containerd");
    Runnable both =
        () -> {
          copy(prepared.resolve("layer"), artifacts(), "read-only");
          copy(prepared.resolve("containerd"), images, "writable");
        };
    if (!PreparedDisks.copyIfComplete(prepared, both)) {
      Mounts.deleteTree(artifacts());
      Mounts.deleteTree(images);
    }
  }

  private Path artifacts() {
    return directory.resolve("artifacts");
  }

  private static void copy(Path from, Path to, String use) {
    Command.must(Resources.script("copy-folder", from.toString(), to.toString(), use));
  }

  private Path image() {
    return directory.resolve("disk.img");
  }

  /**
   * The kubelet evicts pods when less than 15 % of its file system is free, which on a large disk
   * is far more than a playground uses. A host then gets a sparse file system of its own. Otherwise
   * it shares the machine's, which is faster and lets copies of a host share their images.
   */
  private boolean isMachineDiskNearEviction() {
    File disk = directory.toFile();
    return disk.getUsableSpace() < disk.getTotalSpace() * 0.15 + EVICTION_MARGIN_BYTES;
  }

  private void makeImage(int megabytes) {
    Command.must("truncate", "--size=" + megabytes + "M", image().toString());
    Command.must("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_journal_init", image().toString());
  }

  private void mountImage() {
    if (Files.exists(image()) && !Mounts.isMounted(disk())) {
      Command.must(
          "mount", "-o", "loop,discard,noinit_itable", image().toString(), disk().toString());
    }
  }

  private void mountOverlay(Path rootFileSystem, Optional<HostDisk> original) throws IOException {
    if (Mounts.isMounted(root())) {
      return;
    }
    Path layer = Files.createDirectories(disk().resolve("layer"));
    Path work = Files.createDirectories(disk().resolve("work"));
    // The root of an overlay has the mode of its upper half.
    Files.setPosixFilePermissions(layer, PosixFilePermissions.fromString("rwxr-xr-x"));
    String lower = (Files.exists(artifacts()) ? artifacts() + ":" : "") + rootFileSystem;
    if (original.isPresent()) {
      // its layer must be in no other mount
      unmount(original.get().root());
      original.get().mountImage();
      lower = original.get().disk().resolve("layer") + ":" + lower;
    }
    for (String name : REAL) {
      Path real = disk().resolve(name);
      if (original.isPresent() && !Files.exists(real)) {
        copy(original.get().disk().resolve(name), real, "writable");
      }
      Files.createDirectories(real);
    }
    Command.must(
        "mount",
        "-t",
        "overlay",
        "overlay",
        "-o",
        "lowerdir=%s,upperdir=%s,workdir=%s".formatted(lower, layer, work),
        root().toString());
  }

  /**
   * The identity of a host.
   *
   * @param key the private SSH host key, in OpenSSH format
   * @param publicKey the matching public key
   * @param authorized the public key that may log in
   * @param userData for a host that gets its accounts and keys from cloud-init instead
   */
  record Identity(
      NodeName name, String key, String publicKey, String authorized, Optional<Path> userData) {}

  /** What stands in for the hypervisor, in this version's form at every start. */
  private void furnish() throws IOException {
    String unit = "playground-host.service";
    writeScript();
    write("etc/systemd/system/" + unit, Resources.text(unit), "rw-r--r--");
    // on cgroup v1 nobody tells it of the end of containers, and a reboot would take 90 s
    write(
        "etc/systemd/system.conf.d/playground.conf",
        "[Manager]\nDefaultTimeoutStopSec=10s\n",
        "rw-r--r--");
    Path wanted = root().resolve("etc/systemd/system/sysinit.target.wants").resolve(unit);
    Files.createDirectories(Objects.requireNonNull(wanted.getParent()));
    if (!Files.isSymbolicLink(wanted)) {
      Files.createSymbolicLink(wanted, Path.of("..", unit));
    }
  }

  /** The host's script in this version's form; its unit runs it from the start when restarted. */
  void writeScript() {
    write("usr/local/sbin/playground-host", Resources.text("playground-host.sh"), "rwxr-xr-x");
  }

  private void identify(HostOptions options, Identity identity) throws IOException {
    write("etc/hostname", identity.name() + "\n", "rw-r--r--");
    // As Debian's installer leaves it: the host's own name is a loopback address.
    write(
        "etc/hosts",
        """
        127.0.0.1\tlocalhost
        127.0.1.1\t%s

        # The following lines are desirable for IPv6 capable hosts
        ::1     localhost ip6-localhost ip6-loopback
        ff02::1 ip6-allnodes
        ff02::2 ip6-allrouters
        """
            .formatted(identity.name()),
        "rw-r--r--");
    write("etc/machine-id", UUID.randomUUID().toString().replace("-", "") + "\n", "r--r--r--");
    write("etc/ssh/ssh_host_ed25519_key", identity.key(), "rw-------");
    write("etc/ssh/ssh_host_ed25519_key.pub", identity.publicKey() + "\n", "rw-r--r--");
    write(
        "etc/ssh/sshd_config.d/playground.conf",
        "Port %d%nPermitRootLogin %s%n"
            .formatted(options.sshPort(), options.rootLogin() ? "prohibit-password" : "no"),
        "rw-r--r--");
    if (identity.userData().isPresent()) {
      // cloud-init must not search for a metadata service.
      write(
          "etc/cloud/cloud.cfg.d/99-playground.cfg",
          """
          datasource_list: [NoCloud]
          network: {config: disabled}
          preserve_hostname: true
          growpart: {mode: 'off'}
          resize_rootfs: false
          cloud_config_modules: [runcmd]
          """,
          "rw-r--r--");
      write("var/lib/cloud/seed/nocloud/meta-data", "instance-id: first\n", "rw-------");
      write(
          "var/lib/cloud/seed/nocloud/user-data",
          Files.readString(identity.userData().get()),
          "rw-------");
      return;
    }
    if (Files.isDirectory(root().resolve("etc/cloud"))) {
      write(
          "etc/cloud/cloud.cfg.d/99-playground.cfg", Resources.text("cloud-init.cfg"), "rw-r--r--");
    }
    authorize("root", identity.authorized());
    for (HostOptions.Account account : options.accounts()) {
      make(account);
      authorize("home/" + account.name(), identity.authorized());
      chroot("", "chown", "-R", account.name() + ":", "/home/" + account.name() + "/.ssh");
    }
  }

  private void make(HostOptions.Account account) throws IOException {
    chroot("", "useradd", "--create-home", "--shell", "/bin/bash", account.name());
    if (!account.password().isEmpty()) {
      chroot(account.name() + ":" + account.password() + "\n", "chpasswd");
    }
    switch (account.sudo()) {
      case NONE -> {}
      case WITHOUT_PASSWORD -> sudo(account.name(), "NOPASSWD: ALL");
      case WITH_PASSWORD -> sudo(account.name(), "ALL");
    }
  }

  private void sudo(String account, String commands) throws IOException {
    write("etc/sudoers.d/" + account, account + " ALL=(ALL:ALL) " + commands + "\n", "r--r-----");
  }

  private void authorize(String home, String key) throws IOException {
    Path folder = Files.createDirectories(root().resolve(home).resolve(".ssh"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    write(home + "/.ssh/authorized_keys", key + "\n", "rw-------");
  }

  private void chroot(String input, String... command) {
    List<String> line = new ArrayList<>(List.of("chroot", root().toString()));
    line.addAll(List.of(command));
    Command.must(line, input);
  }

  /** Writes a file of the host in one step, whether it runs or not; the disk must be mounted. */
  void write(String path, String content, String permissions) {
    Path file = root().resolve(path);
    LocalFiles.createDirectories(Objects.requireNonNull(file.getParent()));
    LocalFiles.replace(file, content, permissions);
  }

  /** Takes the mounts away; the host has no power. */
  void unmount() {
    unmount(root());
    unmount(disk());
  }

  private static void unmount(Path path) {
    Await.until(
        RELEASE,
        () -> !Mounts.isMounted(path) || Command.run("umount", path.toString()).exit() == 0);
    if (Mounts.isMounted(path)) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_MOUNT_BUSY,
          path + " is in use and cannot be unmounted",
          "Close any shell or program that uses that directory, then run the same command again.");
    }
  }

  /** Unmounts, and removes all of it. */
  void delete() {
    unmount();
    Mounts.deleteTree(directory);
  }
}
