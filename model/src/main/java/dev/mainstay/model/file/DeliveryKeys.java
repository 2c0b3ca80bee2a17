package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.UpstreamSpec;
import java.util.List;
import java.util.Optional;

/** Declares {@code delivery}, {@code artifactMirror} and the {@code upstream} keys. */
final class DeliveryKeys {
  static final List<Key<SecretSource>> SECRET_SOURCE =
      List.of(
          key("env", Type.STRING, "The environment variable that contains the secret.").notStored(),
          key("file", Type.PATH, "The file that contains the secret.")
              .example(
                  """
                  containerd:
                    registries:
                      registry.example.com: {username: ci, password: {file: password.txt}}
                  """)
              .notStored());

  /** The type of every key that holds a secret. {@link SecretReader} reads it. */
  static final Type SECRET =
      Type.either(
          Type.STRING,
          Type.mapping(SECRET_SOURCE).with("minProperties", 1).with("maxProperties", 1));

  /** A mirror is stored as its URL alone, so these keys are only read. */
  static final List<Key<UpstreamSpec.Mirror>> MIRROR =
      List.of(
          key("url", Type.HTTP_URL, "The URL of the mirror, without credentials.")
              .required()
              .notStored(),
          key(
                  "username",
                  Type.STRING,
                  "The user name for the mirror. You must also set `password`.")
              .notStored(),
          key(
                  "password",
                  SECRET,
                  "The password for the mirror. Specify the value directly, or use `{env: NAME}` or"
                      + " `{file: PATH}`.")
              .notStored());

  static final Key<ClusterSpec> DELIVERY =
      key(
              "delivery",
              Type.choice(DeliverySpec.Mode.values()),
              """
              The method that Mainstay uses to deliver Kubernetes binaries and images (artifacts) to the hosts.

              With `push`, the control machine (the machine that runs Mainstay) sends them to each host. With `relay`, the control machine sends them to one host, which forwards them to the other hosts. With `pull`, the hosts download them from the web server that you specify in `artifactMirror`. With `upstream`, the hosts download them with curl from the public servers or from `upstream.mirrors`, and the control machine sends the rest. With `auto`, Mainstay chooses `pull` if `artifactMirror` is set and that server works. Otherwise, Mainstay chooses `relay` if the control machine's connection to the hosts is slow, and `push` if it is fast.\
              """)
          .byDefault(DeliverySpec.DEFAULT.mode().word())
          .example("delivery: relay")
          .onChange("The change takes effect immediately.")
          .storedAs(spec -> spec.delivery().mode().word());

  static final Key<ClusterSpec> ARTIFACT_MIRROR =
      key(
              "artifactMirror",
              Type.HTTP_URL,
              "The URL from which the hosts download binaries and images. It must point to a"
                  + " directory on a web server that contains the files that `mainstay bundle"
                  + " export` writes.")
          .example("artifactMirror: https://mirror.example.com/mainstay")
          .onChange("The change takes effect immediately.")
          .storedAs(spec -> spec.delivery().mirror().map(ClusterFileText::withoutCredentials));

  // these two are stored in alphabetical order
  private static final List<Key<ClusterSpec>> VERSIONS =
      List.of(version("containerd", "2", "2.3.6"), version("runc", "1", "1.5.3"));
  private static final List<Key<ClusterSpec>> MIRRORS =
      List.of(
          mirror("deb.debian.org", "the Debian archive"),
          mirror("dl.k8s.io", "kubeadm, kubelet and kubectl"),
          mirror(
              "docker.io",
              "the images of Traefik, kube-router, local-path-provisioner and busybox"),
          mirror("get.helm.sh", "Helm"),
          mirror("ghcr.io", "the flannel image"),
          mirror(
              "github.com",
              "the releases of containerd, runc, etcd, crictl, the CNI plugins and the Gateway"
                  + " API"),
          mirror("quay.io", "the MetalLB images and the Cilium chart"),
          mirror("raw.githubusercontent.com", "the CRDs of MetalLB and Traefik"),
          mirror("registry.k8s.io", "the Kubernetes, etcd, CoreDNS and metrics-server images"),
          mirror("security.debian.org", "the Debian security archive"));

  static final Key<ClusterSpec> UPSTREAM =
      section(
              "upstream",
              "Settings for the binaries and images that Mainstay downloads to the control machine."
                  + " You can choose the versions of containerd and runc, and download from mirrors"
                  + " instead of public servers such as dl.k8s.io.")
          .containing(
              List.of(
                  section(
                          "versions",
                          "The versions of containerd and runc to install instead of Mainstay's"
                              + " defaults.")
                      .onChange(
                          "Mainstay installs the new version node by node. Pods keep running.")
                      .containing(VERSIONS),
                  section(
                          "mirrors",
                          "Mirrors that the control machine downloads from instead of the public"
                              + " upstream servers. Each key is the host name of an upstream"
                              + " server, and its value is the mirror to use for that server.")
                      .onChange("The next download uses the new setting.")
                      .containing(MIRRORS)));

  private DeliveryKeys() {}

  private static Key<ClusterSpec> version(String component, String major, String example) {
    return key(
            component,
            Type.matching("version", "^v?" + major + "\\.[0-9]+\\.[0-9]+(-(rc|beta)\\.[0-9]+)?$"),
            "A " + major + ".x release of " + component + ".")
        .defaultRule("The release that Mainstay selects for the cluster's Kubernetes version.")
        .example("upstream:\n  versions: {%s: %s}".formatted(component, example))
        .storedAs(
            spec -> Optional.ofNullable(spec.delivery().upstream().versions().get(component)));
  }

  private static Key<ClusterSpec> mirror(String host, String content) {
    return key(
            host, Type.either(Type.HTTP_URL, Type.mapping(MIRROR)), "A mirror for " + content + ".")
        .example(
            "upstream:\n  mirrors:\n    %s:\n      url: https://mirror.example.com/%s\n      username: ci\n      password: {env: MIRROR_PASSWORD}"
                .formatted(host, host))
        .storedAs(spec ->
            Optional.ofNullable(spec.delivery().upstream().mirrors().get(host))
                .map(mirror -> mirror.url().toString()));
  }
}
