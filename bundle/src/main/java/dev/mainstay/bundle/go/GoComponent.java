package dev.mainstay.bundle.go;

import dev.mainstay.bundle.Pins;
import dev.mainstay.model.KubernetesVersion;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The components that are compiled, with the settings that upstream's own releases use. */
public enum GoComponent {
  // The shortest first: what is missing on this machine then shows early.
  CNI_PLUGINS("cni-plugins", "github.com/containernetworking/plugins", ""),
  CNI_FLANNEL("cni-flannel", "github.com/containernetworking/plugins", ""),
  CRICTL("crictl", "sigs.k8s.io/cri-tools", ""),
  ETCD("etcd", "go.etcd.io/etcd/server/v3", ""),
  CONTAINERD("containerd", "github.com/containerd/containerd/v2", "urfave_cli_no_docs"),
  /** Its udp backend is written in C, which is why a C compiler is needed. */
  FLANNEL("flannel", "github.com/flannel-io/flannel", ""),
  /** Upstream's own build has libpathrs too, which is written in Rust; it does without. */
  RUNC("runc", "github.com/opencontainers/runc", "seccomp,urfave_cli_no_docs"),
  COREDNS("coredns", "github.com/coredns/coredns", ""),
  KUBERNETES("kubernetes", "k8s.io/kubernetes", "selinux");

  private final String component;
  private final String module;
  private final String tags;

  GoComponent(String component, String module, String tags) {
    this.component = component;
    this.module = module;
    this.tags = tags;
  }

  /** As {@link Pins} names it. */
  public String component() {
    return component;
  }

  /** The Go module that it is of. */
  public String module() {
    return module;
  }

  /** The build tags that only this component has, separated by commas; may be empty. */
  String tags() {
    return tags;
  }

  /** Whether it has C code. The binary is static all the same. */
  boolean isC() {
    return this == FLANNEL || this == RUNC;
  }

  /** Flags of the linker, beside those that leave out debug information. */
  String variables(Pins pins) {
    String version = "=v" + pins.module(component);
    String linksStatically = "-linkmode external -extldflags -static";
    return switch (this) {
      case CNI_PLUGINS, CNI_FLANNEL ->
          "-X " + module + "/pkg/utils/buildversion.BuildVersion" + version;
      case CRICTL -> "-X " + module + "/pkg/version.Version" + version;
      case CONTAINERD -> "-X " + module + "/version.Version" + version;
      case FLANNEL -> linksStatically + " -X " + module + "/pkg/version.Version" + version;
      case RUNC -> linksStatically;
      case ETCD, COREDNS -> "";
      case KUBERNETES -> variablesOf(pins.kubernetes());
    };
  }

  /** The component of that name. */
  public static GoComponent of(String component) {
    return Arrays.stream(values())
        .filter(each -> each.component.equals(component))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(component));
  }

  /** Names of all components, as {@link Pins} names them. */
  public static List<String> names() {
    return Arrays.stream(values()).map(GoComponent::component).toList();
  }

  private static String variablesOf(KubernetesVersion version) {
    return Stream.of("k8s.io/component-base/version", "k8s.io/client-go/pkg/version")
        .flatMap(p ->
            Stream.of(
                "-X " + p + ".gitVersion=" + version.tag(),
                "-X " + p + ".gitMajor=" + version.major(),
                "-X " + p + ".gitMinor=" + version.minor(),
                "-X " + p + ".gitTreeState=clean"))
        .collect(Collectors.joining(" "));
  }
}
