package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.go.GoModule;
import java.util.List;

/** The Go modules from which the packs are built. {@code bundle/pin.sh} writes their pins. */
final class PackSources {
  static final GoModule HELM =
      new GoModule(
          "helm", "helm.sh/helm/v4", "4.3.3", List.of("helm.sh/helm/v4/internal/version.version"));
  static final GoModule METRICS_SERVER =
      new GoModule(
          "metrics-server",
          "sigs.k8s.io/metrics-server",
          "0.8.1",
          List.of("k8s.io/client-go/pkg/version.gitVersion"));
  static final GoModule LOCAL_PATH =
      new GoModule(
          "local-path-provisioner",
          "github.com/rancher/local-path-provisioner",
          "0.0.37",
          List.of("main.VERSION"));

  /** Its version is a constant in its source. */
  static final GoModule METALLB =
      new GoModule("metallb", "go.universe.tf/metallb", "0.16.2", List.of());

  static final GoModule TRAEFIK =
      new GoModule(
          "traefik",
          "github.com/traefik/traefik/v3",
          "3.6.12",
          List.of("github.com/traefik/traefik/v3/pkg/version.Version"));
  static final GoModule KUBE_ROUTER =
      new GoModule(
          "kube-router",
          "github.com/cloudnativelabs/kube-router/v2",
          "2.1.0",
          List.of("github.com/cloudnativelabs/kube-router/v2/pkg/version.Version"));

  /** Only Cilium's chart is used, so one checksum pins it. */
  static final String CILIUM_VERSION = "1.20.5";

  static final String CILIUM_SUM = "h1:kqhMiKzzcSm6rScvoNW4E6Ev3qoXR9xsxiBhNGucNn4=";

  /** The directory of MetalLB's CRDs in its source. They do not refer to a conversion webhook. */
  static final String METALLB_CRDS = "config/crd/bases";

  /** The file with Traefik's CRDs in its source. */
  static final String TRAEFIK_CRDS =
      "docs/content/reference/dynamic-configuration/kubernetes-crd-definition-v1.yml";

  private PackSources() {}

  /** The modules that a build of {@code pack} compiles. */
  static List<GoModule> of(Pack pack) {
    return switch (pack) {
      case HELM -> List.of(HELM);
      case METRICS_SERVER -> List.of(METRICS_SERVER);
      case LOCAL_STORAGE -> List.of(LOCAL_PATH);
      case LOAD_BALANCER -> List.of(METALLB);
      case INGRESS -> List.of(TRAEFIK);
      case NETWORK_POLICY -> List.of(KUBE_ROUTER);
      default -> List.of();
    };
  }
}
