package dev.mainstay.features.adoption;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.CloudProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the systemd units of a node's kubelet and containerd. Mainstay's units replace the
 * owner's, along with kubeadm's drop-in. Other drop-ins, and the two files with the kubelet's
 * flags, stay in effect.
 */
final class UnitFiles {
  private static final List<String> UNITS = List.of("kubelet", "containerd");
  private static final String ADOPTED = "00-adopted.conf";
  private static final String EXTRA_ARGS = "/etc/default/kubelet";
  private static final Set<String> FLAG_FILES =
      Set.of(EXTRA_ARGS, "/var/lib/kubelet/kubeadm-flags.env");
  private static final String CLOUD = "--cloud-provider=external";
  private static final Set<String> STANDARD =
      Set.of(
          "--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf",
          "--kubeconfig=/etc/kubernetes/kubelet.conf",
          "--config=/var/lib/kubelet/config.yaml",
          "--root-dir=/var/lib/kubelet",
          CLOUD);
  private static final Pattern FLAG =
      Pattern.compile("(?<![\\w-])--[a-z][a-z0-9-]*([= ][^\\s\"'$-][^\\s\"']*)?");

  /** The lines that Mainstay's units have too, or that {@link #check} covers. */
  private static final Pattern USUAL =
      Pattern.compile(
          "(Description|Documentation|Type|ExecStart|Restart\\w*|StartLimit\\w+|Delegate|KillMode|TasksMax|OOMScoreAdjust|LimitNPROC|LimitCORE|Environment(File)?|WantedBy)=.*|(After|Wants)=("
              + " ?([\\w-]+\\.target|dbus\\.service|containerd\\.service))*|ExecStartPre=.*modprobe"
              + " overlay");

  private UnitFiles() {}

  /**
   * Drop-ins with the other directives of the replaced units, such as the LimitNOFILE that
   * containers inherit.
   */
  static List<HostFile> dropIns(KubeadmHost host, Findings findings) {
    List<HostFile> dropIns = new ArrayList<>();
    for (String unit : UNITS) {
      List<String> kept =
          paths(host, unit).stream()
              .filter(path -> path.endsWith(".service") || path.endsWith("/10-kubeadm.conf"))
              .map(host::file)
              .filter(text -> !text.contains("/mainstay/"))
              .flatMap(text -> text.replace("\\\n", " ").lines())
              .map(String::strip)
              .filter(line -> line.matches("[\\[A-Z].*") && !USUAL.matcher(line).matches())
              .toList();
      String names =
          kept.stream()
              .filter(line -> line.contains("="))
              .map(line -> line.replaceFirst("=.*", ""))
              .collect(Collectors.joining(", "));
      if (!names.isEmpty()) {
        String path = "/etc/systemd/system/" + unit + ".service.d/" + ADOPTED;
        dropIns.add(new HostFile(path, "644", String.join("\n", kept) + "\n"));
        findings.note(
            host.name(),
            "these unit settings move to %s, which new nodes do not get: %s".formatted(path, names),
            "To give them to every node, use `host.files` in the cluster file.");
      }
    }
    return dropIns;
  }

  static void check(KubeadmHost host, Findings findings) {
    for (String unit : UNITS) {
      for (String path : paths(host, unit)) {
        if (isKeptDropIn(path)
            && lines(host, path).anyMatch(line -> line.startsWith("ExecStart="))) {
          findings.refuse(
              host.name(),
              path + " sets ExecStart, so Mainstay could not upgrade " + unit,
              "Remove ExecStart from that file. Flags of the kubelet belong in KUBELET_EXTRA_ARGS"
                  + " in "
                  + EXTRA_ARGS
                  + ".");
        }
      }
    }
    paths(host, "kubelet").forEach(path -> checkKubelet(host, path, findings));
    if (!flags(host, EXTRA_ARGS).allMatch(kubeletFlags(host).toList()::contains)) {
      findings.refuse(
          host.name(),
          EXTRA_ARGS
              + " has flags that the kubelet does not use now, but would use after the adoption",
          "Remove those flags from that file.");
    }
    paths(host, "containerd").forEach(path -> checkContainerd(host, path, findings));
  }

  private static void checkKubelet(KubeadmHost host, String path, Findings findings) {
    for (String flag : flags(host, path).filter(flag -> !STANDARD.contains(flag)).toList()) {
      boolean stays =
          FLAG_FILES.contains(path)
              || flags(host, EXTRA_ARGS).anyMatch(flag::equals)
              // an address change updates this flag only in the two files
              || (isKeptDropIn(path)
                  && host.file(path).contains("KUBELET_EXTRA_ARGS")
                  && !flag.startsWith("--node-ip"));
      if (flag.matches("--(root-dir|config|kubeconfig|cert-dir)=.*|--cgroup-driver=cgroupfs")) {
        findings.refuse(
            host.name(),
            "the kubelet runs with %s, but Mainstay requires kubeadm's default".formatted(flag),
            "Drain the node, reset it, and join it again without that flag.");
      } else if (flag.startsWith("--node-ip") && !host.file(path).contains(flag)) {
        findings.refuse(
            host.name(),
            "an address change could not update --node-ip in " + path,
            "Write the flag as " + flag + ".");
      } else if (!stays) {
        findings.refuse(
            host.name(),
            "the kubelet flag %s in %s would be lost".formatted(flag, path),
            "Add the flag to KUBELET_EXTRA_ARGS in " + EXTRA_ARGS + ".");
      } else if (!flag.matches(
          "--(node-ip|hostname-override|container-runtime-endpoint|pod-infra-container-image)=.*")) {
        findings.note(
            host.name(),
            "the kubelet keeps its flag %s, but new nodes do not get it".formatted(flag),
            "After the adoption, replace the flag with a field under `kubelet` in the cluster"
                + " file.");
      }
    }
  }

  private static void checkContainerd(KubeadmHost host, String path, Findings findings) {
    if (isKeptDropIn(path)) {
      findings.note(
          host.name(),
          path + " stays in effect, but new nodes do not get it",
          "If it sets a proxy, add `containerd.proxy` to the cluster file.");
    } else if (path.endsWith(".service")
        && (lines(host, path).anyMatch(line -> line.matches("Environment(File)?=(?!\"?PATH=).*"))
            || flags(host, path).anyMatch(flag -> !flag.startsWith("--config=")))) {
      findings.refuse(
          host.name(),
          "the flags or environment variables in %s would be lost".formatted(path),
          "Move flags to containerd's configuration, and variables to a drop-in in"
              + " /etc/systemd/system/containerd.service.d.");
    }
  }

  /** Each as {@code --NAME=VALUE}. */
  static Stream<String> kubeletFlags(KubeadmHost host) {
    return paths(host, "kubelet").stream().flatMap(path -> flags(host, path));
  }

  private static List<String> paths(KubeadmHost host, String unit) {
    return host.units().stream()
        .filter(line -> line.startsWith(unit + " "))
        .map(line -> line.substring(unit.length() + 1))
        .filter(path -> !path.contains("/mainstay") && !path.endsWith(ADOPTED))
        .toList();
  }

  private static boolean isKeptDropIn(String path) {
    return path.contains(".service.d/") && !path.endsWith("/10-kubeadm.conf");
  }

  private static Stream<String> lines(KubeadmHost host, String path) {
    return host.file(path)
        .lines()
        .map(String::strip)
        .filter(line -> !line.matches("([#;]|Exec(StartP|Stop|Reload)).*"));
  }

  private static Stream<String> flags(KubeadmHost host, String path) {
    return lines(host, path)
        .flatMap(line -> FLAG.matcher(line).results())
        .map(match -> match.group().replace(' ', '='));
  }

  /** Adds the keys of the cluster file that follow from the kubelets' flags. */
  static void describe(List<KubeadmHost> hosts, Map<String, Object> file, Findings findings) {
    long inCloud =
        hosts.stream().filter(host -> kubeletFlags(host).anyMatch(CLOUD::equals)).count();
    if (inCloud == hosts.size()) {
      file.put("cloudProvider", CloudProvider.EXTERNAL.word());
    } else if (inCloud > 0) {
      findings.refuse(
          "cluster",
          "only some kubelets run with --cloud-provider=external",
          "Set the flag on all nodes or on none.");
    }
  }
}
