package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.fixture.ApiServer;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.addons.charts.HelmIgnore;
import dev.mainstay.features.addons.charts.SourceFiles;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.model.Failure;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The charts, manifests and values that people write. */
final class AddonSourcesE2E extends AddonsOnApiServer {
  @Test
  void thePlanShowsHooksAndTheTemplatesOfAnUpgrade() throws Exception {
    write(
        "hook-only/templates/claim.yaml",
        "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, annotations:"
            + " {helm.sh/hook: 'pre-install,pre-upgrade'}}, spec: {accessModes: [ReadWriteOnce],"
            + " resources: {requests: {storage: 1Mi}}}}");
    write(
        "is-upgrade/templates/revision.yaml",
        configMap("revision-{{ .Release.Revision }}", "") + configMap("x{{ randNumeric 9 }}", ""));
    addons.put("rounds", "chart: is-upgrade");
    apply("chart: hook-only");
    addons.put("rounds", "chart: is-upgrade, values: {round: 2}");
    assertThat(signatures(plan()))
        .as("a random name does not change the digest")
        .isEqualTo(signatures(plan()));
    assertThat(apply("chart: hook-only, values: {sql: drop table}"))
        .contains(
            "data.sql: \"select 1\" -> \"drop table\"",
            "- ConfigMap first-time",
            "+ ConfigMap later",
            "+ ConfigMap revision-2",
            "= PersistentVolumeClaim data (an upgrade hook of the chart; the existing object is"
                + " kept)");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lookupWorksAndRevealsNoSecret(boolean isTrusted) throws Exception {
    supply = isTrusted ? supply : ApiServer.SUPPLY.untrusted(new BundleCache(directory));
    shell("kubectl create secret generic given --from-literal password=first-secret");
    writeChart(
        "app",
        "{{ $password := (lookup `v1` `Secret` `default` `given`).data.password | b64dec }}\n"
            + configMap(
                "copy",
                "a: {{ $password }}, b: '{{ len (lookup `v1` `Namespace` `` ``).items | lt 0 }}',"
                    + " c: '{{ if .Values.leak }}{{ upper $password }}{{ end }}', d: '{{ if"
                    + " .Values.copy }}{{ $password }}{{ end }}'"));
    apply("chart: app");
    assertThat(
            String.join("\n", apply("chart: app, values: {copy: true, leak: " + !isTrusted + "}")))
        .doesNotContainIgnoringCase("first-secret");
    assertThat(get("configmap copy", ".data")).contains("\"b\":\"true\"", "\"d\":\"first-secret\"");
    write("app/values.schema.json", "{\"required\": [\"missing\"]}");
    assertThatThrownBy(this::apply).hasMessageContaining("specifications of the schema");
  }

  @Test
  void aPlanForANewClusterKnowsTheKindsAndObjectsOfEarlierAddons() throws Exception {
    assertThat(
            ClusterView.observe(
                    new ChartQueries(new RemoteScripts(server), server.node()), List.of())
                .served()
                .all())
        .containsAll(ApiKinds.STANDARD.all());
    addons.put("first", "manifests: claim-deleted/v2.yaml");
    addons.put("app", "chart: app");
    writeChart(
        "app",
        "{{ if and (.Capabilities.APIVersions.Has `example.test/v1/Peg`)"
            + " (.Capabilities.APIVersions.Has `apps/v1/Deployment`) (not (lookup `other.test/v1`"
            + " `Other` `default` `x`)) }}\n"
            + configMap("{{ (lookup `v1` `ConfigMap` `default` `beside-peg`).data.a }}", "")
            + "{{ end }}");
    assertThat(apply(plan(Optional.empty()))).contains("+ ConfigMap b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          immutable-job/v1.yaml | immutable-job/v2.yaml | Job default/setup: spec.template: field is immutable | new name
          recreate/v1.yaml      | recreate/v2.yaml      | spec.strategy.rollingUpdate: Forbidden              | kubectl edit
          no-value              | unknown-kind          | Nothing default/one: the cluster does not serve     | install its CRD
          """)
  void thePlanFindsWhatTheApiServerRejects(String first, String second, String error, String remedy)
      throws Exception {
    apply("manifests: " + first);
    addons.put("app", "manifests: " + second);
    assertRejected(error, remedy);
  }

  @ParameterizedTest
  @CsvSource({"duplicate-env, twice, duplicate entries", "unknown-field, stray, serviceName"})
  void serverSideApplyCanBeTurnedOff(String chart, String deployment, String error)
      throws Exception {
    addons.put("app", "chart: " + chart + ", namespace: absent");
    assertRejected(error, "serverSideApply: false");
    apply("chart: " + chart + ", serverSideApply: false");
    shell("kubectl scale --replicas 1 deployment " + deployment);
    assertThat(apply()).hasSize(2).contains("spec.replicas: 1 -> 0");
    shell("sed -i s/none:1/none:2/ " + chart + "/templates/*");
    assertThat(apply()).hasSize(2);
  }

  private void assertRejected(String error, String remedy) {
    assertThatThrownBy(this::plan)
        .hasMessageContaining(error)
        .isInstanceOfSatisfying(
            Failure.Refused.class, refused -> assertThat(refused.advice()).contains(remedy));
  }

  @Test
  void valuesAreMergedAsHelmMergesThem() throws Exception {
    writeChart("app", configMap("values", "all: {{ toJson .Values | quote }}"));
    write("a.yaml", "{a: 1, b: 1, env: [{name: OLD}]}");
    write("b.yaml", "{b: 2, env: [{name: A, value: default}, {name: B, value: 0440}]}");
    apply(
        "chart: app, values: [a.yaml, b.yaml, 'c: 3'], secretValues: {'env[0].value': real,"
            + " 'new[1]': x}");
    assertThat(get("configmap values", ".data.all"))
        .isEqualTo(
            Manifests.parse(
                    shell(
                        "helm template app -f a.yaml -f b.yaml --set"
                            + " 'c=3,env[0].value=real,new[1]=x'"),
                    "")
                .getFirst()
                .tree()
                .at("/data/all")
                .asString());
    assertThat(shell("helm list; helm get values app")).contains("app-1.0.0", "value: real");
  }

  @Test
  void largeCrdsAreNotStoredInTheReleaseAndDisabledOnesAreNotApplied() throws Exception {
    writeChart("app", configMap("big", ""));
    Random random = new Random(1);
    for (String kind : List.of("Biga", "Bigb", "Bigc", "Bigd")) {
      byte[] noise = new byte[220_000];
      random.nextBytes(noise);
      write(
          "app/crds/" + kind + ".yaml",
          crd(
                  kind,
                  "size: {type: integer, description: '"
                      + Base64.getEncoder().encodeToString(noise)
                      + "'}")
              .replace(
                  "metadata: {",
                  "# Source: other/templates/crds.yaml\n"
                      + "metadata: {annotations: {helm.sh/hook: crd-install}, "));
    }
    write(
        "app/Chart.yaml",
        "{apiVersion: v2, name: app, version: 1.0.0, dependencies: [{name: sub, version: 1.0.0,"
            + " condition: sub.enabled}]}");
    write("app/charts/sub/Chart.yaml", "{apiVersion: v2, name: sub, version: 1.0.0}");
    write("app/charts/sub/crds/crd.yaml", crd("Unused", ""));
    assertThat(apply("chart: app, values: {sub: {enabled: false}}"))
        .hasSize(5)
        .noneMatch(line -> line.contains("unused"));
  }

  @Test
  void onlyTheFilesThatHelmReadsCauseAnUpgrade() throws Exception {
    write("generated/.helmignore", "\ufeff*.swp\r\n# comment\r\n/top\r\ndocs/\r\nfiles/[^a]*\r\n");
    apply("chart: generated");
    for (String file :
        List.of("templates/a.swp", "templates/.hidden", "top", "docs/a", "files/b")) {
      write("generated/" + file, "x");
    }
    assertThat(actions(plan())).isEmpty();
    for (String file : List.of("files/a", "other/top", "other/docs")) {
      write("generated/" + file, "x");
    }
    Path chart = directory.resolve("generated");
    assertThat(SourceFiles.in(chart, HelmIgnore.of(chart)))
        .map(file -> SourceFiles.name(directory, file))
        .containsExactlyInAnyOrderElementsOf(
            shell("helm package generated > /dev/null; tar tf *.tgz | sed 's|^[^/]*|generated|'")
                .lines()
                .toList());
    assertThat(actions(plan())).hasSize(1);
  }

  @Test
  void manifestsMeanTheSameAsForKubectl() throws Exception {
    Random random = new Random(63);
    String scalars =
        IntStream.range(0, 600)
            .mapToObj(_ ->
                random
                    .ints(1 + random.nextInt(4), 0, 14)
                    .mapToObj(i -> "0018_.e-+xob7n".substring(i, i + 1))
                    .collect(Collectors.joining()))
            .filter(text -> !text.equals("-"))
            .collect(Collectors.joining(", "));
    write("crd.yaml", crd("Text", "all: {x-kubernetes-preserve-unknown-fields: true}"));
    write(
        "text.yaml",
        """
        apiVersion: example.test/v1
        kind: Text
        metadata: {name: one}
        spec:
          all:
            - ['{{{ .X }} <no value> \\{{', "\\u2028\\e\\t😀é\\n---\\n", yes, 'yes', Off, 0440, 089, 1.10, 1e3, 12:30, 2026-01-01, 9007199254740993, 1234e999]
            - [!!str 1, !!binary YQ==, !!int "1", {on: 1, 80: 2, a: 1, a: 2}, &base {a: 1, b: 1}, {<<: [*base, {a: 3}], b: 2}]
            - [%s]
        """
            .formatted(scalars));
    apply("manifests: [crd.yaml, text.yaml, no-value]");
    assertThat(get("text one", ".spec").split(",", -1))
        .containsExactly(
            shell("kubectl create --dry-run=client -f text.yaml -o jsonpath='{.spec}'")
                .split(",", -1));
  }

  @Test
  void aKustomizationIsBuiltOnlyForATrustedClusterFile() throws Exception {
    assertThat(apply("manifests: kustomize, namespace: shop")).contains("+ ConfigMap kust");
    supply = ApiServer.SUPPLY.untrusted(new BundleCache(directory));
    assertThatThrownBy(this::plan).hasMessageContaining("does not build kustomizations");
  }

  @Test
  void whatAFailedUpgradeHasCreatedIsDeletedLater() throws Exception {
    writeChart("app", configMap("{{ .Values.name }}", ""));
    apply("chart: app, values: {name: first}");
    write(
        "app/templates/hook.yaml",
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: INVALID, annotations: {helm.sh/hook:"
            + " post-upgrade}}}");
    assertThatThrownBy(() -> apply("chart: app, values: {name: second}"))
        .hasMessageContaining("post-upgrade");
    shell(
        "rm app/templates/hook.yaml; kubectl label --overwrite secret -l status=failed"
            + " status=pending-upgrade");
    assertThat(apply("chart: app, values: {name: third}"))
        .containsExactly("+ ConfigMap third", "- ConfigMap second");
  }

  @Test
  void anUntrustedChartKeepsTheCaThatItLooksUp() throws Exception {
    supply = ApiServer.SUPPLY.untrusted(new BundleCache(directory));
    writeChart(
        "app",
        """
        {{ $ca := genCA "ca" 1 }}
        {{ with lookup "v1" "Secret" "default" "ca" }}{{ $ca = buildCustomCert .data.crt .data.key }}{{ end }}
        {apiVersion: v1, kind: Secret, metadata: {name: ca}, data: {crt: {{ b64enc $ca.Cert }}, key: {{ b64enc $ca.Key }} }}
        """);
    apply("chart: app");
    String ca = get("secret ca", ".data");
    addons.put("app", "chart: app, values: {a: b}");
    run(plan());
    assertThat(get("secret ca", ".data")).isEqualTo(ca);
  }

  /** The digests are those that Mainstay 4f7c929d stored for these files. */
  @ParameterizedTest
  @CsvSource({
    "chart: generated, generated, 9cbe38231dc52364ef4fced327cc7803de64cb1877cb3c94476bf67c1b11e430",
    "manifests: claim-deleted/v1.yaml, wrapped,"
        + " cb18862af137019e7e0cc8419be0b9a128b0a2b16a6592cfb4ce54ef029f02aa"
  })
  void aReleaseOfAnEarlierVersionIsNotUpgraded(String keys, String chart, String digest)
      throws Exception {
    write("generated/a.swp", "x");
    writeChart("wrapped", shell("sed '1,/^---/d' claim-deleted/v1.yaml"));
    write("wrapped/crds/crd.yaml", shell("sed '/^---/q' claim-deleted/v1.yaml"));
    shell("helm install --labels mainstay.dev/addon=true app " + chart);
    shell("kubectl annotate secret -l owner=helm mainstay.dev/inputs=" + digest);
    addons.put("app", keys);
    assertThat(actions(plan())).isEmpty();
    addons.clear();
    assertThat(apply()).anyMatch(line -> line.startsWith("- "));
  }
}
