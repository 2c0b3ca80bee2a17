package dev.mainstay.features.addons.charts;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.charts.TemplateApi.SecretAccess;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.features.addons.releases.Hooks;
import dev.mainstay.features.addons.releases.Release;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Renders a chart with Helm on the control machine. Helm gets the release's history from memory and
 * the cluster from a {@link TemplateApi}, so it can change nothing.
 */
public record RenderChart(Path helm, KubernetesVersion kubernetes, boolean trustsCharts) {
  /**
   * Renders {@code wanted} for a plan. An untrusted chart cannot read Secrets before its approval.
   *
   * @throws Failure.InvalidFile if Helm rejects the chart or the values
   */
  public RenderedChart forPlan(WantedRelease wanted, ClusterView cluster)
      throws InterruptedException {
    return render(wanted, cluster, trustsCharts ? SecretAccess.READABLE : SecretAccess.MASKED);
  }

  /** {@code planned}, unless its templates could now see something else. */
  public RenderedChart forStep(WantedRelease wanted, ClusterView cluster, RenderedChart planned)
      throws InterruptedException {
    boolean isCurrent =
        !(wanted.chart() instanceof Chart.OnDisk)
            || (!planned.context().usesLookup()
                && planned.context().kinds().equals(Set.copyOf(cluster.kinds().all())));
    return isCurrent ? planned : render(wanted, cluster, SecretAccess.READABLE);
  }

  private RenderedChart render(WantedRelease wanted, ClusterView cluster, SecretAccess access)
      throws InterruptedException {
    Optional<Release> installed = cluster.release(wanted.name());
    int revision = installed.map(release -> release.latest().number()).orElse(0);
    boolean isUpgrade =
        installed.isPresent() && cluster.queries().orElseThrow().wasDeployed(installed.get());
    if (wanted.chart() instanceof Chart.Plain(List<KubeObject> objects)) {
      ObjectNode release = JsonMapper.shared().createObjectNode();
      release
          .withObject("/chart/metadata")
          .put("apiVersion", "v2")
          .put("name", "manifests")
          .put("version", "0.0.0");
      return named(
          wanted,
          new RenderedChart(
              release,
              objects,
              Manifests.parse(wanted.prerequisites(), wanted.addon().namespace()),
              Optional.empty(),
              new RenderedChart.Context(
                  kubernetes, revision, isUpgrade, Set.of(), false, List.of(), false)));
    }
    try (TemplateApi api = new TemplateApi(cluster, kubernetes, access)) {
      Path scratch = Files.createTempDirectory("mainstay-chart");
      try {
        return named(wanted, run(wanted, api, scratch, revision, isUpgrade));
      } catch (LocalProgram.Failed | Manifests.Invalid failed) {
        Failure.throwIfPresent(api.failure());
        if (api.hasMasked()) {
          // The template may parse a certificate, and then generates one if it finds none.
          return render(wanted, cluster, SecretAccess.MASKED_WITHOUT_PEM);
        }
        throw cannotRender(
            wanted,
            wanted
                .hidden(installed, api.context(revision, isUpgrade).secrets())
                .redact(String.valueOf(failed.getMessage()))
                .replaceAll("values-\\d+\\.yaml", "the values"));
      } finally {
        BundleCache.delete(scratch);
      }
    } catch (IOException failed) {
      throw new Failure.Failed(
          ChartError.ADDON_INVALID,
          wanted.addon().key() + ": cannot run " + helm + ": " + FileErrors.reason(failed),
          "Check that the directory for temporary files has free space, and that programs may run"
              + " from the cache directory.");
    }
  }

  private RenderedChart run(
      WantedRelease wanted, TemplateApi api, Path scratch, int revision, boolean isUpgrade)
      throws IOException, InterruptedException, LocalProgram.Failed {
    ReleaseName name = wanted.name();
    Files.writeString(scratch.resolve("KUBECONFIG"), api.kubeconfig());
    Files.writeString(
        scratch.resolve("history"),
        !isUpgrade
            ? "[]"
            : "[{name: '%s', namespace: '%s', version: %s, info: {status: deployed}}]"
                .formatted(name.name(), name.namespace(), revision));
    Path chart =
        (wanted.chart() instanceof Chart.OnDisk onDisk
                ? onDisk.path()
                : ((Chart.Generated) wanted.chart()).writeTo(scratch))
            .toAbsolutePath();
    boolean isUnchecked = !trustsCharts && wanted.addon().builtIn().isEmpty();
    List<String> arguments =
        new ArrayList<>(
            List.of(
                name.name(),
                chart.toString(),
                "--namespace=" + name.namespace(),
                "--dry-run=server",
                "--skip-schema-validation=" + isUnchecked));
    for (int i = 0; i < wanted.values().size(); i++) {
      Files.writeString(scratch.resolve("values-" + i + ".yaml"), wanted.values().get(i));
      arguments.add("--values=values-" + i + ".yaml");
    }
    arguments.add("--values=-");

    List<KubeObject> crds = crds(wanted, api, scratch, chart, arguments, isUpgrade);
    JsonNode release =
        JsonMapper.shared()
            .readTree(
                helm(
                    scratch,
                    wanted.secretValues(),
                    List.of(isUpgrade ? "upgrade" : "install", "--output=json"),
                    arguments));
    if (wanted.chart() instanceof Chart.OnDisk onDisk
        && !onDisk.equals(Chart.OnDisk.read(onDisk.path()))) {
      throw name.outdatedPlan("the files of its chart have changed");
    }
    List<KubeObject> all =
        Stream.concat(Stream.of(release), release.path("hooks").valueStream())
            .flatMap(part ->
                Manifests.parse(part.path("manifest").asString(""), name.namespace()).stream())
            .toList();
    Set<ObjectId> templated =
        all.stream()
            .filter(object -> object.annotation(Hooks.ANNOTATION).isEmpty())
            .map(KubeObject::id)
            .collect(Collectors.toSet());
    return new RenderedChart(
        release,
        all,
        Stream.concat(
                Manifests.parse(wanted.prerequisites(), name.namespace()).stream(),
                crds.stream().filter(crd -> !templated.contains(crd.id())))
            .toList(),
        isUnchecked
            ? Optional.of(
                Base64.getEncoder().encodeToString(Files.readAllBytes(archive(chart, scratch))))
            : Optional.empty(),
        api.context(revision, isUpgrade));
  }

  /** The CRDs in the chart's crds directories, which {@code api} then offers to its templates. */
  private List<KubeObject> crds(
      WantedRelease wanted,
      TemplateApi api,
      Path scratch,
      Path chart,
      List<String> arguments,
      boolean isUpgrade)
      throws IOException, InterruptedException, LocalProgram.Failed {
    List<KubeObject> crds =
        wanted.chart() instanceof Chart.OnDisk
            ? Manifests.parse(
                helm(scratch, "", List.of("show", "crds"), List.of(chart.toString())),
                wanted.name().namespace())
            : List.of();
    if (!crds.isEmpty()) {
      // Only this command omits the CRDs of disabled subcharts. It prints the others first.
      api.offer(crds);
      Set<ObjectId> ids = crds.stream().map(KubeObject::id).collect(Collectors.toSet());
      crds =
          Manifests.parse(
                  helm(
                      scratch,
                      wanted.secretValues(),
                      List.of(
                          "template", "--include-crds", "--no-hooks", "--is-upgrade=" + isUpgrade),
                      arguments),
                  wanted.name().namespace())
              .stream()
              .takeWhile(object -> ids.contains(object.id()))
              .toList();
      api.offer(crds);
    }
    return crds;
  }

  private static RenderedChart named(WantedRelease wanted, RenderedChart rendered) {
    for (KubeObject object :
        Stream.concat(rendered.prerequisites().stream(), rendered.objects().stream()).toList()) {
      if (object.id().name().isEmpty()) {
        throw cannotRender(wanted, "a " + object.id().kind() + " has no metadata.name");
      }
    }
    return rendered;
  }

  private Path archive(Path chart, Path scratch)
      throws IOException, InterruptedException, LocalProgram.Failed {
    if (!Files.isDirectory(chart)) {
      return chart;
    }
    helm(scratch, "", List.of("package", "--destination=package"), List.of(chart.toString()));
    return SourceFiles.in(scratch.resolve("package")).getFirst();
  }

  /** Helm runs without the user's settings, plugins and kubeconfig. */
  private String helm(Path scratch, String input, List<String> command, List<String> arguments)
      throws IOException, InterruptedException, LocalProgram.Failed {
    ProcessBuilder builder =
        new ProcessBuilder(
                Stream.of(List.of(helm.toString()), command, arguments)
                    .flatMap(List::stream)
                    .toList())
            .directory(scratch.toFile());
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("HELM_") || name.startsWith("KUBERNETES_"));
    for (String name :
        List.of(
            "HELM_CACHE_HOME",
            "HELM_CONFIG_HOME",
            "HELM_DATA_HOME",
            "KUBECONFIG",
            "KUBECACHEDIR")) {
      builder.environment().put(name, scratch.resolve(name).toString());
    }
    builder
        .environment()
        .putAll(
            Map.of(
                "HELM_DRIVER",
                "memory",
                "HELM_MEMORY_DRIVER_DATA",
                "history",
                "HELM_BURST_LIMIT",
                "10000"));
    return LocalProgram.run(builder, input);
  }

  private static Failure cannotRender(WantedRelease wanted, String why) {
    return LoadAddons.invalid(
        wanted.addon(),
        "the chart cannot be rendered: " + why,
        wanted.addon().builtIn().isPresent()
            ? "Correct its `values`. docs/tasks/built-in-addons.md lists the values of each"
                + " built-in add-on."
            : "Correct the chart or its values.");
  }
}
