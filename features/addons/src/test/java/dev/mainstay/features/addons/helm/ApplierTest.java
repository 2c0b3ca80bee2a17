package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.features.addons.objects.ApiKinds;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ApplierTest {
  @Test
  void anUnknownFieldReachesTheStrictValidationOfTheApiServer() {
    KubeObject manifest =
        Manifests.parse(
                "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, dta: {}}", "default")
            .getFirst();
    ApiRequest request =
        new Applier("helm", true, Optional.empty())
            .request(ApiKinds.STANDARD.of(manifest).orElseThrow(), manifest, Optional.empty());
    assertThat(request.path()).contains("fieldValidation=Strict");
    assertThat(request.body()).contains("dta");
  }
}
