package dev.mainstay.cluster.provision;

import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an owner has set on a host that hurts a node later, though most let it join. */
final class HostHazards {
  private HostHazards() {}

  /** Adds a problem for each that was seen. */
  static void check(ClusterSpec spec, HostFacts seen, String where, List<Problem> problems) {
    Networks pods = spec.network().pods();
    seen.settings()
        .hazards()
        .forEach((hazard, at) -> {
          boolean isFirewalld = at.startsWith("inet firewalld");
          String zone =
              "firewall-cmd --permanent --zone=trusted"
                  + each(pods.all(), " --add-source=")
                  + "; firewall-cmd --reload";
          switch (hazard) {
            case "drops-forwarded" ->
                problems.add(
                    Problem.warning(
                        where,
                        "its firewall drops forwarded packets (chain " + at + ")",
                        isFirewalld
                            ? "pods would not reach other hosts: " + zone
                            : "pods would not reach other hosts, nor the API: let packets from and to %s and %s through"
                                .formatted(pods, spec.network().services())));
            case "drops-incoming", "drops-incoming-ipv6" -> {
              List<Cidr> concerned = concerned(pods, at);
              if (!isFirewalld && !concerned.isEmpty()) {
                problems.add(
                    Problem.warning(
                        where,
                        "its firewall drops packets that no rule lets in (chain " + at + ")",
                        "let the pods' network in, which asks the API of its own host:"
                            + each(concerned, "; ufw allow from ").substring(1)));
              }
            }
            case "rejects-forwarded",
                "rejects-forwarded-ipv6",
                "rejects-incoming",
                "rejects-incoming-ipv6" -> {
              boolean isForwarded = hazard.startsWith("rejects-forwarded");
              List<Cidr> concerned = concerned(pods, at);
              if (!concerned.isEmpty()) {
                problems.add(
                    Problem.warning(
                        where,
                        "a rule of its firewall turns away all %s packets that no rule before it lets in (chain %s)"
                            .formatted(isForwarded ? "forwarded" : "incoming", at),
                        letIn(concerned, at, isForwarded)));
              }
            }
            case "no-vxlan" -> {
              if (spec.network().plugin() == NetworkSpec.Plugin.FLANNEL) {
                problems.add(
                    Problem.error(
                        where,
                        "its kernel has no module vxlan, which carries the pods' network",
                        "reboot it where its kernel was updated; else install the rest of its"
                            + " modules (Ubuntu: apt install linux-modules-extra-$(uname -r), on a"
                            + " Raspberry Pi linux-modules-extra-raspi)"));
              }
            }
            case "vxlan-taken" -> {
              if (spec.network().plugin() == NetworkSpec.Plugin.FLANNEL) {
                problems.add(
                    Problem.error(
                        where,
                        "its interface " + at + " has UDP port 8472, which the pods' network needs",
                        "another cluster left it: ip link delete " + at + ", or reboot it"));
              }
            }
            case "no-kmsg" ->
                problems.add(
                    Problem.error(
                        where,
                        "has no /dev/kmsg, without which kubelet does not start",
                        "it is a container: give it the machine's (Proxmox and LXC:"
                            + " lxc.mount.entry = /dev/kmsg dev/kmsg none bind,create=file)"));
            case "disk-nearly-full" ->
                problems.add(
                    Problem.warning(
                        where,
                        "%s %% of the disk with /var/lib are free".formatted(at),
                        "below 15 % kubelet takes no new pods and ends some: make room there, or"
                            + " set kubelet: {evictionHard: ...}"));
            case "kubelet-flags" ->
                problems.add(
                    Problem.warning(
                        where,
                        "/etc/default/kubelet has flags that go before the cluster file: " + at,
                        "remove that file, unless they are to stay"));
            case "ports-lent" ->
                problems.add(
                    Problem.warning(
                        where,
                        "its own connections may take the ports of Kubernetes"
                            + " (net.ipv4.ip_local_port_range is "
                            + at
                            + ")",
                        "a component that restarts would not start then: begin that range at 32768,"
                            + " or set net.ipv4.ip_local_reserved_ports ="
                            + " 2379-2381,6443,7443-7446,10248-10259,30000-32767"));
            case "nameservers-unreached" -> {
              if (!seen.hasOwnResolvConf(spec)) {
                problems.add(
                    Problem.warning(
                        where,
                        "pods do not reach its nameservers, such as " + at,
                        "pods on it resolve the cluster's names alone. Name one with an "
                            + (pods.of(false).isPresent() ? "IPv4" : "IPv6")
                            + " address in "
                            + seen.settings().resolvConf()));
              }
            }
            case "no-module" ->
                problems.add(
                    Problem.error(
                        where,
                        "its kernel has no module " + at + ", without which Services do not work",
                        "install the rest of its modules (Red Hat: dnf install"
                            + " kernel-modules-extra), and reboot"));
            case "modules-denied" -> {
              String needed =
                  Stream.of(at.split(" ", -1))
                      .filter(module ->
                          !module.equals("vxlan")
                              || spec.network().plugin() == NetworkSpec.Plugin.FLANNEL)
                      .collect(Collectors.joining(" "));
              if (!needed.isEmpty()) {
                problems.add(
                    Problem.error(
                        where,
                        "its kernel may not load modules that pods need: " + needed,
                        "take them out of /etc/modprobe.d: grep -r "
                            + needed.split(" ", 2)[0]
                            + " /etc/modprobe.d"));
              }
            }
            case "memory-uncounted" ->
                problems.add(
                    Problem.error(
                        where,
                        "its kernel has the control group for memory switched off, which kubelet"
                            + " needs",
                        "add cgroup_enable=memory to the kernel's command line (Raspberry Pi:"
                            + " /boot/firmware/cmdline.txt), and reboot it"));
            case "programs-denied" ->
                problems.add(
                    Problem.warning(
                        where,
                        at + " lets only programs run that it knows",
                        "let it know /usr/local/bin, /usr/local/lib/mainstay, /opt/cni/bin and"
                            + " /var/lib/containerd: dir= in /etc/fapolicyd/rules.d"));
            case "hosts-unread" ->
                problems.add(
                    Problem.error(
                        where,
                        at + " keeps it from /etc/hosts, where the cluster's names are",
                        "write \"files\" before \"dns\" in its line \"hosts:\""));
            case "dns-first" ->
                problems.add(
                    Problem.warning(
                        where,
                        at + " has it ask DNS before /etc/hosts, where the cluster's names are",
                        "write \"files\" before \"dns\" in its line \"hosts:\""));
            case "other-network" -> {
              // flannel's own comes first
              if (spec.network().plugin() == NetworkSpec.Plugin.NONE) {
                problems.add(
                    Problem.warning(
                        where,
                        "another network for containers is configured: " + at,
                        "of all files there the first by name counts: remove it if yours comes"
                            + " later"));
              }
            }
            case "no-default-route", "no-ipv6-default-route" -> {
              boolean isIpv6 = hazard.contains("ipv6");
              if (spec.network().services().of(isIpv6).isPresent()) {
                problems.add(
                    Problem.warning(
                        where,
                        "it has no default route"
                            + (isIpv6 ? " for IPv6" : "")
                            + ", without which it does not reach Services itself",
                        "add one; in a closed network over an interface of type dummy"));
              }
            }
            case "cloud-routes" ->
                problems.add(
                    Problem.warning(
                        where,
                        at + " gives it routes that pods' packets get lost on",
                        "systemctl disable --now nm-cloud-setup.timer nm-cloud-setup.service, and"
                            + " reboot it"));
            case "zfs" ->
                problems.add(
                    Problem.warning(
                        where,
                        at + " is on ZFS, on which containers need ZFS 2.2 or newer",
                        "with an older one put ext4 or XFS there, on a zvol"));
            case "reboots-itself" ->
                problems.add(
                    Problem.warning(
                        where,
                        at + " reboots it by itself",
                        "all masters may go at the same minute: set "
                            + (at.startsWith("dnf")
                                ? "reboot = never in /etc/dnf/automatic.conf"
                                : "Automatic-Reboot to \"false\" in /etc/apt/apt.conf.d")
                            + ", and use mainstay apply --reboot NAME"));
            case "etcd-corrupt" -> {
              // another cluster's, which is said
            }
            default -> throw new IllegalStateException(hazard);
          }
        });
  }

  /** The networks whose packets a chain of the table {@code at} sees. */
  private static List<Cidr> concerned(Networks pods, String at) {
    return pods.all().stream()
        .filter(network -> !at.startsWith(network.isIpv6() ? "ip " : "ip6 "))
        .toList();
  }

  private static String letIn(List<Cidr> pods, String at, boolean isForwarded) {
    if (!at.startsWith("ip")) {
      return "let packets from and to the pods' network through before it: "
          + each(pods, ", ").substring(2);
    }
    String insert =
        (at.startsWith("ip6 ") ? "ip6tables" : "iptables")
            + " -I "
            + at.substring(at.lastIndexOf(' ') + 1);
    return "let the pods' network in before it: "
        + pods.stream()
            .flatMap(network ->
                Stream.of(" -s ", " -d ")
                    .limit(isForwarded ? 2 : 1)
                    .map(direction -> insert + direction + network + " -j ACCEPT"))
            .collect(Collectors.joining("; "))
        + "; netfilter-persistent save";
  }

  private static String each(List<Cidr> networks, String before) {
    return networks.stream().map(network -> before + network).collect(Collectors.joining());
  }
}
