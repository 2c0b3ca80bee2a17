package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.image.ImageName;
import dev.mainstay.model.Role;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The images of the packs, with the releases that a fetch downloads. These can be newer than the
 * pinned sources in {@link PackSources}, because not every release builds from its Go module.
 */
enum PackImage {
  METRICS_SERVER(
      Pack.METRICS_SERVER, "registry.k8s.io/metrics-server/metrics-server", "v0.9.1", false),
  LOCAL_PATH(Pack.LOCAL_STORAGE, "docker.io/rancher/local-path-provisioner", "v0.0.37", false),
  BUSYBOX(Pack.LOCAL_STORAGE, "docker.io/library/busybox", "1.37.0", true),
  CONTROLLER(Pack.LOAD_BALANCER, "quay.io/metallb/controller", "v0.16.2", false),
  SPEAKER(Pack.LOAD_BALANCER, "quay.io/metallb/speaker", "v0.16.2", true),
  TRAEFIK(Pack.INGRESS, "docker.io/library/traefik", "v3.7.13", false),
  KUBE_ROUTER(Pack.NETWORK_POLICY, "docker.io/cloudnativelabs/kube-router", "v2.11.1", true);

  private final Pack pack;
  private final String repository;
  private final String releasedTag;
  private final boolean runsOnEveryNode;

  PackImage(Pack pack, String repository, String releasedTag, boolean runsOnEveryNode) {
    this.pack = pack;
    this.repository = repository;
    this.releasedTag = releasedTag;
    this.runsOnEveryNode = runsOnEveryNode;
  }

  static List<PackImage> of(Pack pack) {
    return Stream.of(values()).filter(image -> image.pack == pack).toList();
  }

  ImageName released() {
    return tagged(releasedTag);
  }

  ImageName tagged(String tag) {
    return ImageName.tagged(repository, tag);
  }

  /** Masters that accept ordinary pods also get the images of workers. */
  Set<Role> roles() {
    return runsOnEveryNode ? EnumSet.allOf(Role.class) : EnumSet.of(Role.WORKER);
  }
}
