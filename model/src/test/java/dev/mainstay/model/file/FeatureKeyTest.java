package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.CloudProvider;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.References;
import dev.mainstay.model.yaml.YamlFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FeatureKeyTest {

  private static ClusterSpec read(String more) {
    return ClusterFile.decode(
            "{name: a, kubernetes: 1.36.8, masters: {m1: 192.0.2.1}" + more + "}",
            Path.of("cluster.yaml"),
            Path.of(""))
        .spec()
        .orElseThrow();
  }

  @Test
  void aValueIsTypedAndSurvivesCopies() {
    assertThat(read("").get(CloudKeys.PROVIDER)).isEqualTo(CloudProvider.NONE);
    ClusterSpec spec = read(", cloudProvider: external").withoutAddons();
    assertThat(spec.get(CloudKeys.PROVIDER)).isEqualTo(CloudProvider.EXTERNAL);
    assertThat(spec.cloudProvider()).isEqualTo(CloudProvider.EXTERNAL);
  }

  @Test
  void aDeclarationIsEnoughToReadAndValidateAKey() {
    FeatureKey<Integer> port =
        Key.key("port", Type.PORT, "").readAs(22, Section::number, number -> number);
    YamlFile yaml = new YamlFile("cluster.yaml");
    assertThat(
            Stream.of("port: 80", "port: 22", "port: 0")
                .map(text ->
                    Section.of(yaml, yaml.parse(text).orElseThrow(), List.of(port.key()))
                        .features(
                            new Fields(
                                yaml,
                                References.local(Path.of("cluster.yaml"), Path.of("/")),
                                false)))
                .toList())
        .isEqualTo(List.of(Map.of("port", 80), Map.of(), Map.of()));
    assertThat(yaml.problems()).hasSize(1);
  }
}
