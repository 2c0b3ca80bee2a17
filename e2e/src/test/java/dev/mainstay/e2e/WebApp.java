package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The chart {@code web} on a cluster with all built-in add-ons, as a user of the cluster sees it.
 */
final class WebApp {
  /** The image of the test charts, which exists in no registry. */
  static final String IMAGE = "example.test/web:1";

  private final Cluster cluster;

  WebApp(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Puts the test charts and the archive {@code web.tar} next to the cluster file. */
  void provideFiles() {
    Path directory = cluster.playground.clusterFile().resolveSibling(".");
    CachedAddons supply = CachedAddons.ofUser(System.getenv());
    ClusterSpec spec =
        ClusterFile.decode(
                "{name: a, kubernetes: "
                    + DefaultBundle.VERSION
                    + ", masters: {m1: 192.0.2.1}, addons: {local-storage:"
                    + " {}}}",
                directory,
                directory)
            .spec()
            .orElseThrow();
    Bundle bundle =
        supply.extend(
            BundleCache.ofUser(System.getenv())
                .find(KubernetesVersion.DEFAULT, Architecture.here())
                .orElseThrow(),
            spec,
            Set.of());
    Artifact busybox =
        bundle.addonArtifacts().stream()
            .filter(artifact -> artifact.name().endsWith("/busybox"))
            .findFirst()
            .orElseThrow();
    Program.local(
        "sh",
        "-ec",
        """
        cp -r src/test/resources/dev/mainstay/e2e/charts "$1"
        mkdir "$1/image"
        tar -xf "$2" -C "$1/image"
        sed -i "s|$3|$4|g" "$1/image/index.json"
        rm -f "$1/image/manifest.json"
        tar -cf "$1/web.tar" -C "$1/image" .
        """,
        "sh",
        directory.toString(),
        bundle.path(busybox).toString(),
        busybox.reference(),
        IMAGE);
  }

  /** The address that the load balancer has assigned to the ingress. */
  String address() {
    return cluster.kubectl(
        "-n traefik get service traefik -o jsonpath='{.status.loadBalancer.ingress[0].ip}'");
  }

  /** The body of a response to this machine, or a description of the failure. */
  static String get(String address, String path) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection)
              URI.create("http://" + address + path).toURL().openConnection(Proxy.NO_PROXY);
      connection.setRequestProperty("Connection", "close");
      connection.setConnectTimeout(2000);
      connection.setReadTimeout(2000);
      try (InputStream body = connection.getInputStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8).strip();
      }
    } catch (IOException failed) {
      return failed.toString();
    }
  }

  /** Writes {@code text} to the volume of each replica. */
  void store(String text) {
    cluster
        .kubectl("get pods -l app=web -o name")
        .lines()
        .forEach(pod ->
            cluster.kubectl("exec " + pod + " -- sh -c 'echo " + text + " > /data/index.html'"));
  }

  /** Waits until it answers with {@code text} through the Ingress and through the Gateway. */
  void serves(String text) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> {
          String address = address();
          assertThat(address).isNotEmpty();
          assertThat(List.of(get(address, "/"), get(address, "/gateway/"))).containsOnly(text);
        });
  }

  /**
   * Waits until {@code kubectl top} shows it, which requires metrics-server to accept the kubelet.
   */
  void isMeasured() {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> assertThat(cluster.kubectl("top pods -l app=web")).contains("web-0"));
  }

  /**
   * Checks that a pod of another application cannot connect to it, although it reaches the ingress.
   */
  void isIsolated() {
    String target = cluster.kubectl("get pod web-0 -o jsonpath='{.status.podIP}'");
    String ingress =
        cluster.kubectl("-n traefik get service traefik -o jsonpath='{.spec.clusterIP}'");
    cluster.kubectl(
        "run visitor --image "
            + IMAGE
            + " --overrides '{\"spec\": {\"tolerations\": [{\"operator\": \"Exists\"}]}}' --command"
            + " -- sleep 600");
    cluster.kubectl("wait --for condition=Ready pod/visitor --timeout 60s");
    String request =
        "exec visitor -- sh -c 'timeout 5 wget -qO /dev/null http://%s/ && echo reached || echo"
            + " blocked' 2> /dev/null";
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          assertThat(cluster.kubectl(request.formatted(ingress))).contains("reached");
          assertThat(cluster.kubectl(request.formatted(target + ":8080"))).contains("blocked");
        });
    cluster.kubectl("delete pod visitor --grace-period 1 --wait=false");
  }
}
