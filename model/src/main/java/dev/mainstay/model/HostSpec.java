package dev.mainstay.model;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The {@code host} key: how the operating system of a node is prepared.
 *
 * @param sysctls the value of each kernel parameter
 * @param modules the kernel modules to load, in this order
 * @param files by their path on the host
 * @param prepare a script on the control machine
 */
public record HostSpec(
    Map<String, String> sysctls,
    List<String> modules,
    Map<String, File> files,
    Optional<Path> prepare) {
  public static final HostSpec NONE = new HostSpec(Map.of(), List.of(), Map.of(), Optional.empty());

  /** The kernel parameters that the pod network needs. */
  public static final Map<String, String> NETWORK_SYSCTLS =
      Map.of(
          "net.ipv4.ip_forward",
          "1",
          "net.bridge.bridge-nf-call-iptables",
          "1",
          "net.bridge.bridge-nf-call-ip6tables",
          "1");

  /**
   * The kernel parameters that the kubelet sets, or requires with {@code protectKernelDefaults}.
   */
  public static final Map<String, String> KUBELET_SYSCTLS =
      Map.of(
          "vm.overcommit_memory",
          "1",
          "vm.panic_on_oom",
          "0",
          "kernel.panic",
          "10",
          "kernel.panic_on_oops",
          "1",
          "kernel.keys.root_maxkeys",
          "1000000",
          "kernel.keys.root_maxbytes",
          "25000000");

  /**
   * A file to copy to the host.
   *
   * @param source its path on the control machine
   * @param mode three octal digits
   */
  public record File(Path source, String mode) {
    public static final String DEFAULT_MODE = "644";
  }

  public HostSpec {
    sysctls = Overrides.sorted(sysctls);
    modules = modules.stream().distinct().toList();
    files = Overrides.sorted(files);
  }

  HostSpec overriddenBy(HostSpec later) {
    return new HostSpec(
        Overrides.merge(sysctls, later.sysctls),
        Stream.concat(modules.stream(), later.modules.stream()).toList(),
        Overrides.merge(files, later.files),
        later.prepare.or(() -> prepare));
  }
}
