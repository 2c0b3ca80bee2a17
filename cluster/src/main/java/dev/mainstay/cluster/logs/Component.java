package dev.mainstay.cluster.logs;

import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.PodSettings;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A part of a node that has a log. Each can fail because of those before it. */
public enum Component {
  KERNEL("journal:_TRANSPORT=kernel"),
  CONTAINERD("journal:--unit=containerd.service"),
  PROXY("journal:--unit=mainstay-proxy.service"),
  KUBELET("journal:--unit=kubelet.service"),
  ETCD("pod:kube-system_etcd-*/etcd"),
  KUBE_APISERVER("pod:kube-system_kube-apiserver-*/kube-apiserver"),
  KUBE_CONTROLLER_MANAGER("pod:kube-system_kube-controller-manager-*/kube-controller-manager"),
  KUBE_SCHEDULER("pod:kube-system_kube-scheduler-*/kube-scheduler"),
  KUBE_PROXY("pod:kube-system_kube-proxy-*"),
  FLANNEL("pod:kube-flannel_*"),
  CILIUM("pod:kube-system_cilium-*"),
  COREDNS("pod:kube-system_coredns-*"),
  /** The services that Mainstay installs, except the local proxy. */
  MAINSTAY(
      Stream.concat(
              HostService.ALL.stream().map(HostService::name),
              Stream.of(
                  "apiserver-watch", "etcd-watch", "etcd-backup", "hosts", "mtu", "virtual-ip"))
          .map("--unit=mainstay-%s.service"::formatted)
          .collect(Collectors.joining(" ", "journal:", "")));

  private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
  private final String source;

  Component(String source) {
    this.source = source;
  }

  /** Its name for users, such as {@code kube-apiserver}. */
  public String word() {
    return word;
  }

  /** The prefix {@code kube-} is optional, except for kube-proxy. */
  public static Optional<Component> parse(String word) {
    return Stream.of(values())
        .filter(one -> one.word().equals(word) || one.word().equals("kube-" + word))
        .findFirst();
  }

  public boolean isOnlyOnMasters() {
    return PodSettings.COMPONENTS.contains(word());
  }

  public boolean runsOn(NodeSpec node) {
    return node.isMaster() || !isOnlyOnMasters();
  }

  String argument() {
    return word() + ":" + source;
  }
}
