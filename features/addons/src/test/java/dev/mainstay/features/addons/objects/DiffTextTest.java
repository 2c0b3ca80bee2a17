package dev.mainstay.features.addons.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.logs.HiddenValues;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DiffTextTest {
  private static List<String> diff(
      String kind, String before, String after, boolean hidesOld, String... secrets) {
    KubeObject old = object(kind, before);
    return new DiffText("default", new HiddenValues(List.of(secrets)), hidesOld)
        .changed(old.id(), "", FieldChange.between(old.tree(), object(kind, after).tree()));
  }

  static KubeObject object(String kind, String fields) {
    return Manifests.parse(
            "apiVersion: v1\nkind: " + kind + "\nmetadata: {name: web}\n" + fields, "default")
        .getFirst();
  }

  @Test
  void matchesListItemsByName() {
    assertThat(
            diff(
                "Pod",
                "spec: {containers: [{name: web, image: 'web:1', args: [a]}]}",
                "spec: {containers: [{name: log, image: 'log:1'}, {name: web, image: 'web:2'}]}",
                false))
        .containsExactly(
            "~ Pod web",
            "    spec.containers[log].name: (unset) -> \"log\"",
            "    spec.containers[log].image: (unset) -> \"log:1\"",
            "    spec.containers[web].image: \"web:1\" -> \"web:2\"",
            "    spec.containers[web].args[0]: \"a\" -> (unset)");
  }

  @Test
  void showsOnlyTheChangedLinesOfAText() {
    assertThat(
            diff(
                "ConfigMap",
                "data: {conf: \"a\\nb\\n\"}",
                "data: {conf: \"a\\nc\\e[2J\\n\"}",
                false))
        .containsExactly("~ ConfigMap web", "    data.conf:", "      - b", "      + c [2J");
  }

  @Test
  void showsAnEmptyObjectThatIsAdded() {
    assertThat(diff("Pod", "spec: {}", "spec: {selector: {}}", false))
        .contains("    spec.selector: (unset) -> {}");
  }

  @Test
  void neverShowsTheValuesOfASecret() {
    assertThat(
            diff(
                "Secret",
                "data: {password: b2xk}",
                "stringData: {password: new, token: \"x\\ny\"}",
                false))
        .containsExactly(
            "~ Secret web",
            "    data.password: (hidden) -> (hidden)",
            "    data.token: (unset) -> (hidden)");
  }

  @Test
  void hidesSecretValuesThatAChartCopiesIntoOtherObjects() {
    assertThat(
            diff(
                "ConfigMap",
                "data: {url: 'db://old@host', b64: b2xk, pem: ''}",
                "data: {url: 'db://hunter2@host', b64: aHVudGVyMg==, pem: \"  first\\n"
                    + "  second\\n\"}",
                false,
                "hunter2",
                "first\nsecond"))
        .containsExactly(
            "~ ConfigMap web",
            "    data.url: (hidden) -> (hidden)",
            "    data.b64: (hidden) -> (hidden)",
            "    data.pem: (hidden) -> (hidden)");
  }

  @Test
  void hidesOldValuesThatMayBeUnknownSecrets() {
    assertThat(diff("ConfigMap", "data: {a: \"old\\nsecret\"}", "data: {a: plain}", true))
        .endsWith("    data.a: (hidden) -> \"plain\"");
  }
}
