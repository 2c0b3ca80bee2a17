package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.HostSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the {@code host} key of the cluster, of a pool or of a node. */
final class HostReader {
  private static final Pattern SYSCTL = Pattern.compile("[a-z]\\w*(\\.\\w[\\w/-]*)+");
  private static final Pattern MODULE = Pattern.compile("[A-Za-z0-9][\\w-]*");
  private static final Pattern PATH = Pattern.compile("(/(?!\\.\\.?(/|$))[\\w.+@:=,~-]+){2,}");

  /**
   * The paths that Mainstay or Kubernetes writes or empties, and those that do not survive a
   * reboot.
   */
  private static final Pattern RESERVED =
      Pattern.compile(
          String.join(
              "|",
              "/(proc|sys|dev|run|var/run|etc/mainstay|usr/local/lib/mainstay)(/.*)?",
              "/var/lib/(mainstay|etcd|containerd)(/.*)?",
              "/var/lib/kubelet(/((instance-)?config\\.yaml|kubeadm-flags\\.env|\\w+_state))?",
              "/var/lib/kubelet/(pki|pods|pod-resources|(device-)?plugins\\w*|checkpoints)(/.*)?",
              "/etc/kubernetes(/(pki|manifests)(/.*)?|/[\\w-]+\\.conf)?",
              "/etc/(hosts|crictl\\.yaml|containerd/certs\\.d/.*/hosts\\.toml)",
              "/etc/systemd/system/(containerd|kubelet)\\.service(\\.d/10-kubeadm\\.conf)?",
              "/usr/local/bin/(kube(adm|ctl|let)|containerd|containerd-shim-runc-v2|ctr|crictl|runc)",
              "/etc/.*/([0-9]+-(zz-)?)?mainstay[^/]*"));

  private final YamlFile yaml;
  private final Fields fields;
  private final Map<String, String> required = new HashMap<>();

  HostReader(YamlFile yaml, Fields fields, NetworkSpec network) {
    this.yaml = yaml;
    this.fields = fields;
    required.putAll(HostSpec.NETWORK_SYSCTLS);
    required.putAll(HostSpec.KUBELET_SYSCTLS);
    required.put("net.ipv4.conf.all.forwarding", "1");
    required.put("net.ipv4.conf.default.forwarding", "1");
    if (network.pods().of(true).isPresent()) {
      for (String interfaces : List.of("all", "default")) {
        required.put("net.ipv6.conf." + interfaces + ".forwarding", "1");
        required.put("net.ipv6.conf." + interfaces + ".disable_ipv6", "0");
      }
    }
  }

  HostSpec read(Section parent) {
    Section entries = parent.section("host", HostKeys.SETTINGS);
    return new HostSpec(
        entries.named("sysctls", this::sysctl),
        entries.items("modules").stream().flatMap(item -> module(item).stream()).toList(),
        entries.named("files", this::file),
        entries
            .get("prepare")
            .flatMap(
                script -> fields.file(script, " This key takes a script file, not a command.")));
  }

  private String sysctl(String name, Value value) {
    Optional<String> text = yaml.text(value).map(String::strip);
    if (!SYSCTL.matcher(name).matches()) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          value,
          "is not the name of a kernel parameter",
          "Use a name with dots, such as vm.max_map_count.");
    } else if (text.filter(its -> !its.matches("[\\p{Print}\\t]+")).isPresent()) {
      yaml.error(ClusterFileError.INVALID_VALUE, value, "must be one line of text", "");
    } else if (text.filter(its -> !its.equals(required.getOrDefault(name, its))).isPresent()) {
      yaml.error(
          ClusterFileError.MANAGED_SETTING,
          value,
          "Kubernetes needs the value " + required.get(name),
          "Remove the entry. Mainstay or the kubelet sets this parameter.");
    }
    return text.orElse("");
  }

  private Optional<String> module(Value value) {
    return yaml.text(
        value,
        MODULE.asMatchPredicate(),
        ClusterFileError.INVALID_VALUE,
        _ -> "is not the name of a kernel module",
        "Use a name such as iscsi_tcp. For options, add a file in /etc/modprobe.d to `files`.");
  }

  private HostSpec.File file(String path, Value value) {
    if (!PATH.matcher(path).matches()) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          value,
          "is not the absolute path of a file in a directory",
          "Use a path such as /etc/multipath.conf, without spaces or `..`.");
    } else if (RESERVED.matcher(path).matches()) {
      yaml.error(
          ClusterFileError.MANAGED_SETTING,
          value,
          "Mainstay, Kubernetes or the kernel manages this path",
          path.startsWith("/proc/sys/")
              ? "Set the parameter under `host.sysctls` instead."
              : path.matches("/var/lib/kubelet/.*config\\.yaml")
                  ? "Set the fields under the top-level key `kubelet` instead."
                  : path.endsWith("/hosts.toml")
                      ? "Use `containerd.registries` or `containerd.registryMirrors` instead."
                      : "Choose another path.");
    }
    Section entries = Section.shorthand(yaml, "source", value, HostKeys.FILE);
    String mode = entries.text("mode").orElse(HostSpec.File.DEFAULT_MODE);
    return new HostSpec.File(
        entries
            .required(value, "source", "multipath.conf")
            .flatMap(fields::file)
            .orElse(Path.of("")),
        mode.substring(mode.length() - 3));
  }
}
