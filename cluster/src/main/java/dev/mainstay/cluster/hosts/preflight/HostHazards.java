package dev.mainstay.cluster.hosts.preflight;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds host settings that harm a node later, even though most of them do not prevent it from
 * joining.
 */
record HostHazards(ClusterSpec spec, HostFacts seen, HostProblems problems) {
  /**
   * Adds a problem for each hazard that was observed. Each topic returns whether the hazard is one
   * of its own.
   */
  void check() {
    seen.settings()
        .hazards()
        .forEach((hazard, at) -> {
          if (!(firewall(hazard, at)
              || kernel(hazard, at)
              || network(hazard, at)
              || names(hazard, at)
              || system(hazard, at)
              // ShutdownFeature reports these two.
              || hazard.equals("no-logind")
              || hazard.equals("no-inhibitor"))) {
            throw new IllegalStateException(hazard);
          }
        });
  }

  private boolean firewall(String hazard, String at) {
    Networks pods = spec.network().pods();
    boolean isFirewalld = at.startsWith("inet firewalld");
    String zone =
        "firewall-cmd --permanent --zone=trusted"
            + each(pods.all(), " --add-source=")
            + "; firewall-cmd --reload";
    switch (hazard) {
      case "drops-forwarded" ->
          problems.warning(
              ProvisionError.FIREWALL_BLOCKS_PODS,
              "the firewall drops forwarded packets (chain " + at + ")",
              isFirewalld
                  ? "This blocks traffic from pods to other hosts. Allow it with `%s`."
                      .formatted(zone)
                  : "This blocks traffic from pods to other hosts and to the API server. Allow forwarded traffic to and from the pod network %s and the Service network %s."
                      .formatted(pods, spec.network().services()));
      case "drops-incoming", "drops-incoming-ipv6" -> {
        List<Cidr> concerned = concerned(pods, at);
        if (!isFirewalld && !concerned.isEmpty()) {
          problems.warning(
              ProvisionError.FIREWALL_BLOCKS_PODS,
              "the firewall drops incoming packets by default (chain " + at + ")",
              "Pods must reach the API server on their own host. Allow the pod network with `%s`."
                  .formatted(each(concerned, "; ufw allow from ").substring(2)));
        }
      }
      case "rejects-forwarded",
          "rejects-forwarded-ipv6",
          "rejects-incoming",
          "rejects-incoming-ipv6" -> {
        boolean isForwarded = hazard.startsWith("rejects-forwarded");
        List<Cidr> concerned = concerned(pods, at);
        if (!concerned.isEmpty()) {
          problems.warning(
              ProvisionError.FIREWALL_BLOCKS_PODS,
              "a firewall rule rejects all %s packets that no earlier rule accepts (chain %s)"
                  .formatted(isForwarded ? "forwarded" : "incoming", at),
              letIn(concerned, at, isForwarded));
        }
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private boolean kernel(String hazard, String at) {
    switch (hazard) {
      case "no-vxlan" -> {
        if (spec.network().usesFlannelVxlan()) {
          problems.error(
              ProvisionError.KERNEL_MODULE_MISSING,
              "the vxlan kernel module is missing, but the pod network needs it",
              "If the kernel was updated, reboot the host. Otherwise install the extra"
                  + " kernel modules: `apt install linux-modules-extra-$(uname -r)` on"
                  + " Ubuntu, or the package linux-modules-extra-raspi on a Raspberry"
                  + " Pi.");
        }
      }
      case "no-module" ->
          problems.error(
              ProvisionError.KERNEL_MODULE_MISSING,
              "the %s kernel module is missing, and Services do not work without it".formatted(at),
              "Install the extra kernel modules (on Red Hat: `dnf install"
                  + " kernel-modules-extra`), then reboot the host.");
      case "modules-denied" -> {
        String needed =
            Stream.of(at.split(" ", -1))
                .filter(module -> !module.equals("vxlan") || spec.network().usesFlannelVxlan())
                .collect(Collectors.joining(" "));
        if (!needed.isEmpty()) {
          problems.error(
              ProvisionError.KERNEL_MODULE_MISSING,
              "the modprobe configuration blocks kernel modules that pods need: " + needed,
              "Remove the entries that block these modules. To find the entries, run `grep -r %s /etc/modprobe.d`."
                  .formatted(needed.contains(" ") ? "-e " + needed.replace(" ", " -e ") : needed));
        }
      }
      case "memory-uncounted" ->
          problems.error(
              ProvisionError.MEMORY_CGROUP_DISABLED,
              "the memory cgroup is disabled in the kernel, but the kubelet needs it",
              "Add `cgroup_enable=memory` to the kernel command line (on a Raspberry Pi,"
                  + " in /boot/firmware/cmdline.txt), then reboot the host.");
      case "apparmor-signals" ->
          problems.warning(
              ProvisionError.APPARMOR_BLOCKS_SIGNALS,
              "on this kernel, containerd's AppArmor profile denies signals to the processes of"
                  + " `kubectl exec` and of exec probes",
              "Commands such as `timeout` can fail there (containerd/containerd#12886). Use HTTP or"
                  + " TCP probes, or set another `securityContext.appArmorProfile` for the affected"
                  + " pods.");
      case "no-kmsg" ->
          problems.error(
              ProvisionError.KMSG_MISSING,
              "/dev/kmsg is missing, and the kubelet does not start without it",
              "This usually happens when the host is a container. Pass the device through"
                  + " to the container. On Proxmox and LXC, add `lxc.mount.entry ="
                  + " /dev/kmsg dev/kmsg none bind,create=file`.");
      default -> {
        return false;
      }
    }
    return true;
  }

  private boolean network(String hazard, String at) {
    switch (hazard) {
      case "vxlan-taken" -> {
        if (spec.network().usesFlannelVxlan()) {
          problems.error(
              ProvisionError.VXLAN_PORT_IN_USE,
              "the interface %s uses UDP port 8472, which the pod network needs".formatted(at),
              "Another cluster left this interface behind. Reboot the host, which also"
                  + " removes the rules and BPF programs of its network plugin.");
        }
      }
      case "ports-lent" ->
          problems.warning(
              ProvisionError.EPHEMERAL_PORTS_OVERLAP,
              "outgoing connections can occupy ports that Kubernetes needs"
                  + " (net.ipv4.ip_local_port_range is "
                  + at
                  + ")",
              "A component cannot restart while its port is occupied. Raise the lower"
                  + " limit of that range to 32768, or set"
                  + " `net.ipv4.ip_local_reserved_ports ="
                  + " 2379-2381,6443,7443-7446,10248-10259,30000-32767`.");
      case "other-network" -> {
        // flannel's own comes first
        if (spec.network().plugin() == NetworkSpec.Plugin.NONE) {
          problems.warning(
              ProvisionError.OTHER_CNI_CONFIGURED,
              "another CNI network is already configured: " + at,
              "containerd uses only the first file in /etc/cni/net.d, in alphabetical"
                  + " order. Remove "
                  + at
                  + " if it sorts before the configuration file of your pod network.");
        }
      }
      case "no-default-route", "no-ipv6-default-route" -> {
        boolean isIpv6 = hazard.contains("ipv6");
        if (spec.network().services().of(isIpv6).isPresent()) {
          problems.warning(
              ProvisionError.DEFAULT_ROUTE_MISSING,
              "the host has no default route"
                  + (isIpv6 ? " for IPv6" : "")
                  + ", so it cannot reach Service addresses",
              "Add a default route. In an isolated network, it can point to a dummy"
                  + " interface.");
        }
      }
      case "cloud-routes" ->
          problems.warning(
              ProvisionError.CLOUD_ROUTES_CONFLICT,
              at + " adds routes that break pod traffic",
              "Run `systemctl disable --now nm-cloud-setup.timer nm-cloud-setup.service`,"
                  + " then reboot the host.");
      default -> {
        return false;
      }
    }
    return true;
  }

  private boolean names(String hazard, String at) {
    Networks pods = spec.network().pods();
    switch (hazard) {
      case "nameservers-unreached" -> {
        if (!seen.hasOwnResolvConf(spec)) {
          problems.warning(
              ProvisionError.NAMESERVER_UNUSABLE,
              "pods cannot reach the host's nameservers, such as " + at,
              "Pods on this host can resolve only cluster names. Add a nameserver with an"
                  + " "
                  + (pods.of(false).isPresent() ? "IPv4" : "IPv6")
                  + " address to "
                  + seen.settings().resolvConf()
                  + ".");
        }
      }
      case "hosts-unread" ->
          problems.error(
              ProvisionError.HOSTS_FILE_NOT_USED,
              at + " makes the host ignore /etc/hosts, which contains the cluster's" + " names",
              "In the `hosts:` line of /etc/nsswitch.conf, put `files` before `dns`.");
      case "dns-first" ->
          problems.warning(
              ProvisionError.HOSTS_FILE_NOT_USED,
              at
                  + " makes the host query DNS before it reads /etc/hosts, which contains"
                  + " the cluster's names",
              "In the `hosts:` line of /etc/nsswitch.conf, put `files` before `dns`.");
      default -> {
        return false;
      }
    }
    return true;
  }

  private boolean system(String hazard, String at) {
    switch (hazard) {
      case "disk-nearly-full" ->
          problems.warning(
              ProvisionError.DISK_NEAR_EVICTION,
              "only %s%% of the disk that holds /var/lib is free".formatted(at),
              "When less than 15% of the disk is free, the kubelet rejects new pods and"
                  + " may evict running ones. Free disk space, or set `kubelet:"
                  + " {evictionHard: ...}` in the cluster file.");
      case "kubelet-flags" ->
          problems.warning(
              ProvisionError.KUBELET_FLAGS_OVERRIDE,
              "/etc/default/kubelet sets flags that override the cluster file: " + at,
              "Remove that file unless you want to keep these flags.");
      case "programs-denied" ->
          problems.warning(
              ProvisionError.BINARIES_NOT_ALLOWED,
              at + " allows only trusted binaries to run",
              "It may block the binaries that Mainstay installs. To allow them, add"
                  + " `dir=` rules for /usr/local/bin, /usr/local/lib/mainstay,"
                  + " /opt/cni/bin and /var/lib/containerd in /etc/fapolicyd/rules.d.");
      case "zfs" ->
          problems.warning(
              ProvisionError.ZFS_VERSION_REQUIRED,
              at + " is on ZFS, and containers need ZFS 2.2 or later",
              "If the host has an older ZFS version, format a zvol with ext4 or XFS and"
                  + " mount it at that path.");
      case "reboots-itself" ->
          problems.warning(
              ProvisionError.AUTOMATIC_REBOOTS_ENABLED,
              at + " reboots the host automatically",
              Message.of(
                  "All masters could reboot at the same time. Set %s, and reboot nodes"
                      + " with %s instead.",
                  at.startsWith("dnf")
                      ? "`reboot = never` in /etc/dnf/automatic.conf"
                      : "`Automatic-Reboot \"false\"` in /etc/apt/apt.conf.d",
                  mainstay("apply --reboot NAME")));
      case "dpkg-interrupted" -> {
        // A node does not need dpkg to join. Its status reports this.
      }
      case "deprecated-addresses", "firewall-rules", "release-locked" -> {
        // These matter only once the host is a node.
      }
      case "etcd-corrupt" -> {
        // HostOwner reports the data of another cluster.
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** The networks whose packets a chain of the table {@code at} sees. */
  private static List<Cidr> concerned(Networks pods, String at) {
    return pods.all().stream()
        .filter(network -> !at.startsWith(network.isIpv6() ? "ip " : "ip6 "))
        .toList();
  }

  private static String letIn(List<Cidr> pods, String at, boolean isForwarded) {
    if (!at.startsWith("ip")) {
      return "Add an earlier rule that accepts packets from and to the pod network %s."
          .formatted(each(pods, ", ").substring(2));
    }
    String insert =
        (at.startsWith("ip6 ") ? "ip6tables" : "iptables")
            + " -I "
            + at.substring(at.lastIndexOf(' ') + 1);
    return "Add an earlier rule that accepts the pod network: `"
        + pods.stream()
            .flatMap(network ->
                Stream.of(" -s ", " -d ")
                    .limit(isForwarded ? 2 : 1)
                    .map(direction -> insert + direction + network + " -j ACCEPT"))
            .collect(Collectors.joining("; "))
        + "; netfilter-persistent save`.";
  }

  private static String each(List<Cidr> networks, String before) {
    return networks.stream().map(network -> before + network).collect(Collectors.joining());
  }
}
