package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Address;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddonsReaderTest {
  private static final String HEAD = "name: a\nkubernetes: 1.36.8\nmasters: {m1: 192.0.2.1}\n";

  @Test
  void keepsTheOrderOfTheFile() {
    ClusterSpec spec =
        read(
            """
            addons:
              metrics-server:
              load-balancer: {addresses: [10.0.0.100-10.0.0.120, 10.0.1.0/30, "fd00::5"]}
              cert-manager: {chart: cert-manager, repo: "https://charts.example.com", version: 1.19.1, namespace: cert-manager, values: cm.yaml}
              app: {chart: charts/app, values: {replicas: 3}}
              mine: {manifests: addons/}
              ingress: {chart: "oci://registry.example.com:5000/charts/nginx", version: v1.0.0}
            """);
    assertThat(spec.addons())
        .extracting(AddonSpec::name)
        .containsExactly(
            "metrics-server", "load-balancer", "cert-manager", "app", "mine", "ingress");
    assertThat(spec.has(BuiltInAddon.METRICS_SERVER)).isTrue();
    assertThat(spec.has(BuiltInAddon.INGRESS)).as("a chart replaces the built-in add-on").isFalse();
    assertThat(StoredAddons.addresses(spec.addons().get(1)))
        .containsExactly("10.0.0.100-10.0.0.120", "10.0.1.0-10.0.1.3", "fd00::5-fd00::5");
    assertThat(spec.addons().get(3).source())
        .isEqualTo(new AddonSource.LocalChart(Path.of("/files/charts/app")));
  }

  @Test
  void leavesTheMeaningOfInlineValuesToHelm() {
    String values =
        read("""
        addons:
          one: {chart: c, values: {base: &base {a: 1}}}
          two:
            chart: c
            values:
              <<: *base
              mode: 0644
              plain: yes
              quoted: "yes"
              number: "1.10"
              gone: null
              empty:
              shell: ${HOME}
              text: |
                a: b
        """)
            .addons()
            .getLast()
            .values()
            .inline();
    assertThat(values.lines())
        .contains(
            "mode: 0644",
            "plain: yes",
            "quoted: \"yes\"",
            "number: \"1.10\"",
            "gone: null",
            "empty:",
            "shell: ${HOME}",
            "text: |",
            "  a: b");
    assertThat(values).containsPattern("<<: (&\\w+ )?\\{a: 1}");
  }

  @Test
  void acceptsTheFormsThatOtherToolsUse() {
    ClusterSpec spec =
        read(
            """
            addons:
              one:
                chart: web
                repo: oci://registry.example.com/charts/
                version: 1.0.0
                values: |
                  password: hunter2
              two: {chart: c, values: [a.yaml, b.yaml, {c: 1}]}
              three: {manifests: [a.yaml, b]}
            """);
    assertThat(StoredAddons.chart(spec.addons().get(0)))
        .contains("oci://registry.example.com/charts/web");
    assertThat(spec.addons().get(0).values().inline()).isEqualTo("password: hunter2\n");
    assertThat(spec.addons().get(1).values().files())
        .containsExactly(Path.of("/files/a.yaml"), Path.of("/files/b.yaml"));
    assertThat(ClusterFileText.filesOf(spec))
        .contains("addons/three/manifests-1", "addons/three/manifests-2");
    assertThat(decode("addons: {web: {manifests: \"password: hunter2\\n\"}}").problems())
        .singleElement()
        .asString()
        .contains("not a block of text")
        .doesNotContain("hunter2");
  }

  @Test
  void storesNeitherValuesNorSecretsNorLocalPaths() {
    ClusterSpec spec =
        read(
            """
            addons:
              app:
                chart: private/app
                values: {token: plain-value}
                secretValues: {a.b: literal-secret, c: {env: C}}
                images: [private/app.tar, {image: "example.com/app:1", username: ci, password: pull-secret}]
            """);
    assertThat(ClusterFileText.of(spec))
        .doesNotContain("plain-value", "literal-secret", "pull-secret", "private/")
        .contains("env: C", "example.com/app:1");
    assertThat(spec.toString()).doesNotContain("plain-value", "literal-secret", "pull-secret");
    assertThat(ClusterFileText.filesOf(spec))
        .containsExactly("addons/app/chart", "addons/app/values.yaml", "addons/app/image-1.tar");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          storage: {}                                                  | is not a built-in add-on
          ingress: true                                                | must be a mapping
          ingress: {namespace: edge}                                   | only for an add-on that is not built in
          load-balancer: {}                                            | addresses is missing
          load-balancer: {addresses: []}                               | must not be empty
          load-balancer: {addresses: [10.0.0.9-10.0.0.1]}              | is not an address range
          load-balancer: {addresses: [10.0.0.1-20]}                    | is not an address range
          load-balancer: {addresses: [192.0.2.0/28]}                   | overlaps the address of node m1
          load-balancer: {addresses: [10.96.0.50]}                     | overlaps the Service network
          load-balancer: {addresses: [10.0.0.0/29, 10.0.0.7-10.0.0.9]} | overlaps the range 10.0.0.0-10.0.0.7
          m1: {chart: c}                                               | a node has the same name
          Web: {chart: c}                                              | not a valid name
          web: {chart: c, manifests: m}                                | only for an add-on without `chart`
          web: {chart: c, version: 1.0.0}                              | only for a chart from a repository
          web: {chart: c, repo: "https://example.com"}                 | version is missing
          web: {chart: c, repo: "https://example.com", version: ^1.2}  | not an exact chart version
          web: {chart: --debug, repo: "https://example.com", version: 1.0.0} | not the name of a chart
          web: {chart: c, repo: "https://u:p@example.com", version: 1.0.0}   | must not contain credentials
          web: {chart: "https://example.com/c.tgz"}                    | must be an oci:// URL
          web: {manifests: m, values: {a: 1}}                          | only for a chart
          web: {manifests: {url: "https://example.com/m.yaml"}}        | sha256 is missing
          web: {images: [nginx]}                                       | with a tag or a digest
          web: {images: ["localhost:5000/nginx"]}                      | with a tag or a digest
          web: {manifests: []}                                         | must not be empty
          web: {chart: c, secretValues: {"a[x]": x}}                   | not the path of a single value
          web: {chart: c, ignoreFields: {Deployment: [/spec/replicas]}} | does not name an object and its fields
          web: {chart: c, timeout: 0s}                                 | between 1s and 24h
          web: {chart: c, secretValues: {a: x, a.b: y}}                | not the path of a single value
          """)
  void explainsAMistake(String addon, String problem) {
    ClusterFile.Decoded decoded = decode("addons:\n  " + addon + "\n");
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems())
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains(problem);
  }

  @Test
  void reportsMissingFilesAtTheirLines(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.yaml"),
            HEAD + "addons:\n  web:\n    chart: web\n    values: .\n");
    assertThat(ClusterFile.read(file, directory).problems())
        .extracting(Problem::where)
        .containsExactly(file + ":6:12", file + ":7:13");
  }

  @Test
  void aRangeContainsExactlyTheAddressesOfItsNetwork() {
    Random random = new Random(39);
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[random.nextBoolean() ? 4 : 16];
      random.nextBytes(bytes);
      Cidr network =
          Cidr.around(Address.of(bytes) + "/" + random.nextInt(bytes.length * 8 + 1)).orElseThrow();
      AddressRange range = AddressRange.parse(network.toString()).orElseThrow();
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      assertThat(range.contains(Address.of(bytes)))
          .as("%s, seed 39", network)
          .isEqualTo(network.contains(Address.of(bytes)));
      assertThat(AddressRange.parse(range.toString())).contains(range);
    }
  }

  private static ClusterFile.Decoded decode(String addons) {
    return ClusterFile.decode(HEAD + addons, Path.of("/files/cluster.yaml"), Path.of("/home/ada"));
  }

  private static ClusterSpec read(String addons) {
    ClusterFile.Decoded decoded = decode(addons);
    assertThat(decoded.problems()).isEmpty();
    return decoded.spec().orElseThrow();
  }
}
