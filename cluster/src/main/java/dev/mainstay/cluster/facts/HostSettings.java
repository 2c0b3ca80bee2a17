package dev.mainstay.cluster.facts;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a host that its administrator controls and that a node depends on.
 *
 * @param resolvConf the resolv.conf file whose nameservers pods can reach, if the host has several
 *     such files
 * @param loopbackNameserver the first loopback nameserver in that file, which pods cannot reach
 * @param hostsReadable whether /etc/hosts is readable by all users
 * @param kernel values of kernel parameters by name, as they are now
 * @param swapAtBoot what turns swap on at the next boot: /etc/fstab, or names of units
 * @param mounts the file systems that hold artifacts, images and data
 * @param otherNetwork whether a host that is not a node yet already has a CNI configuration, which
 *     its first pods would use
 * @param changed the files that the kubelet reads and that were edited after Mainstay wrote them
 * @param nameserversGone the kubelet's resolv.conf file, if it does not exist
 * @param hazards conditions that may harm the node later, by their key in {@code observe.sh}, with
 *     their location
 * @param podResolvConf the content of {@link HostPaths#POD_RESOLV_CONF}, if the kubelet should read
 *     that file instead
 */
public record HostSettings(
    String resolvConf,
    Optional<String> loopbackNameserver,
    boolean hostsReadable,
    Map<String, String> kernel,
    List<String> swapAtBoot,
    List<Mount> mounts,
    boolean otherNetwork,
    List<ChangedFile> changed,
    Optional<String> nameserversGone,
    Map<String, String> hazards,
    Optional<String> podResolvConf) {

  /** Those of an ordinary host. */
  public static final HostSettings USUAL =
      new HostSettings(
          "/etc/resolv.conf",
          Optional.empty(),
          true,
          Map.of(),
          List.of(),
          List.of(),
          false,
          List.of(),
          Optional.empty(),
          Map.of(),
          Optional.empty());

  /**
   * The file system that holds a directory.
   *
   * @param folder a directory that a node writes to; it may not exist yet
   * @param point where the file system is mounted
   */
  public record Mount(
      String folder, String point, long freeMib, boolean noexec, boolean readOnly) {}

  public HostSettings {
    kernel = Map.copyOf(kernel);
    swapAtBoot = List.copyOf(swapAtBoot);
    mounts = List.copyOf(mounts);
    changed = List.copyOf(changed);
    hazards = Map.copyOf(hazards);
  }

  /** Parses lines of the form {@code DIRECTORY MOUNT_POINT FREE_MIB OPTION}. */
  static List<Mount> parseMounts(List<String> mounts) {
    List<Mount> all = new ArrayList<>();
    for (String line : mounts) {
      String[] words = line.split(" ", -1);
      if (words.length == 4) {
        all.add(
            new Mount(
                words[0],
                words[1],
                Long.parseLong(words[2]),
                words[3].equals("noexec"),
                words[3].equals("read-only")));
      }
    }
    return all;
  }
}
