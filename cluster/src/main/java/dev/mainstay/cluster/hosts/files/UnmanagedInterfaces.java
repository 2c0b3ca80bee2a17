package dev.mainstay.cluster.hosts.files;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NetworkSpec;
import java.util.ArrayList;
import java.util.List;

/** The files that stop a host's network manager from configuring pod interfaces. */
final class UnmanagedInterfaces {
  private static final HostFile NETWORKD =
      new HostFile(
          "/etc/systemd/network/00-mainstay.network",
          "644",
          """
          # Written by Mainstay: interfaces of pods are not the host's, whatever other files match.
          [Match]
          Name=vethHEX cni0 flannel*

          [Link]
          Unmanaged=yes
          """
              .replace("HEX", "[0-9a-f]".repeat(8)));

  // a section of its own: keyfile.unmanaged-devices is one list, which may be the owner's
  private static final HostFile NETWORK_MANAGER =
      new HostFile(
          "/etc/NetworkManager/conf.d/99-mainstay.conf",
          "644",
          """
          # Written by Mainstay: interfaces of pods are not the host's, whatever profiles match.
          [device-mainstay]
          match-device=interface-name:veth????????,interface-name:cni0,interface-name:flannel*
          managed=0
          """);

  private static final HostFile FOREIGN_ROUTES =
      new HostFile(
          "/etc/systemd/networkd.conf.d/00-mainstay.conf",
          "644",
"""
# Written by Mainstay: a restart of systemd-networkd must keep the routes of the pod network.
[Network]
ManageForeignRoutes=no
ManageForeignRoutingPolicyRules=no
""");

  private UnmanagedInterfaces() {}

  static List<HostFile> of(NetworkSpec network, HostFacts facts) {
    List<HostFile> files = new ArrayList<>();
    if (facts.installed().isActive("systemd-networkd")) {
      files.add(NETWORKD);
      // The routes of flannel's tunnel are on an unmanaged interface.
      if (!network.usesFlannelVxlan()) {
        files.add(FOREIGN_ROUTES);
      }
    }
    if (facts.installed().isActive("NetworkManager")) {
      files.add(NETWORK_MANAGER);
    }
    return files;
  }
}
