package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class ChartHealthTest {
  private static final String CRD = "grpcroutes.gateway.networking.k8s.io";
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final String WORKLOAD = "GET /apis/apps/v1/namespaces/traefik/deployments/traefik";
  private static final String MANIFEST =
      "{apiVersion: apps/v1, kind: Deployment, metadata: {name: traefik}, spec: {replicas: 2}}";

  private final FakeHosts hosts = new FakeHosts();

  ChartHealthTest() throws IOException {
    ByteArrayOutputStream release = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(release)) {
      out.write(
          JsonMapper.shared()
              .writeValueAsBytes(
                  Map.of("version", 1, "manifest", MANIFEST, "apply_method", "ssa")));
    }
    Base64.Encoder base64 = Base64.getEncoder();
    hosts
        .api
        .answer("GET /(api|version)", 200, "{}")
        .list("/apis", OwnedClaimsTest.group("apps", "Deployment", "Namespaced"))
        .list("/api/v1/namespaces", "{\"metadata\": {\"name\": \"traefik\"}}")
        .list(CRDS, "{\"metadata\": {\"name\": \"%s\"}}".formatted(CRD))
        .list(
            "/api/v1/secrets",
            """
            {"metadata": {"namespace": "traefik", "labels": {"name": "ingress", "status": "deployed"},
             "annotations": {"mainstay.dev/prerequisites": "CustomResourceDefinition/%s"}}, "data": {"release": "%s"}}
            """
                .formatted(CRD, base64.encodeToString(base64.encode(release.toByteArray()))))
        .answer("PATCH .*", 200, deployment(2, 2));
    runs(2, 2);
  }

  private static String deployment(int replicas, int ready) {
    return """
    {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"namespace": "traefik", "name": "traefik",
     "annotations": {"meta.helm.sh/release-name": "ingress", "meta.helm.sh/release-namespace": "traefik"}},
     "spec": {"replicas": %d}, "status": {"readyReplicas": %d}}
    """
        .formatted(replicas, ready);
  }

  private void runs(int replicas, int ready) {
    hosts.api.answer(WORKLOAD, 200, deployment(replicas, ready));
  }

  private List<String> problems(AddonSpec addon) throws InterruptedException {
    return ChartHealth.check(
            List.of(addon),
            new ChartQueries(new RemoteScripts(hosts), Fixture.spec(1, 0).masters().getFirst()))
        .stream()
        .map(problem -> problem.severity().word() + ": " + problem.what())
        .toList();
  }

  private List<String> ofBuiltIn() throws InterruptedException {
    return problems(
        ClusterFile.decode(
                "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.1}\naddons: {ingress: {}}",
                Path.of("cluster.yaml"),
                Path.of("/"))
            .spec()
            .orElseThrow()
            .addons()
            .getFirst());
  }

  @Test
  void aHealthyAddonHasNoProblem() throws InterruptedException {
    assertThat(ofBuiltIn()).isEmpty();
  }

  @Test
  void aLostCrdIsAnErrorOnlyInABuiltInAddon() throws InterruptedException {
    hosts.api.list(CRDS);

    assertThat(ofBuiltIn())
        .containsExactly("error: these objects are missing: CustomResourceDefinition " + CRD);
    assertThat(
            problems(
                AddonSpec.of("ingress", "traefik", new AddonSource.LocalManifests(Path.of("/m")))))
        .singleElement()
        .asString()
        .startsWith("warning: ");
  }

  @Test
  void aLostObjectIsAnError() throws InterruptedException {
    hosts.api.answer(WORKLOAD, 404, "{}");

    assertThat(ofBuiltIn())
        .containsExactly("error: these objects are missing: Deployment traefik/traefik");
  }

  @Test
  void aWorkloadIsDownOnlyWithoutAnyReadyPod() throws InterruptedException {
    runs(2, 1);
    assertThat(ofBuiltIn())
        .containsExactly("warning: Deployment traefik/traefik has 1 of 2 pods ready");
    runs(2, 0);
    assertThat(ofBuiltIn())
        .containsExactly("error: Deployment traefik/traefik has 0 of 2 pods ready");
    runs(0, 0);
    assertThat(ofBuiltIn())
        .containsExactly(
            "warning: these objects were changed outside of Mainstay: Deployment traefik/traefik",
            "error: Deployment traefik/traefik was scaled to 0");
  }
}
