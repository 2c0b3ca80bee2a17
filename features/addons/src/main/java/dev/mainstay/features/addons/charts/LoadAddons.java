package dev.mainstay.features.addons.charts;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.builtin.BuiltInChart;
import dev.mainstay.features.addons.builtin.Cilium;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the charts, manifests, values and secrets that the add-ons of a cluster file refer to. */
public record LoadAddons(ClusterSpec spec, AddonSupply supply, Bundle bundle) {

  /** The add-ons that have a release, in the order of their installation. */
  public static List<AddonSpec> withRelease(ClusterSpec spec) {
    return Stream.concat(
            Cilium.addon(spec).stream(),
            spec.addons().stream().filter(addon -> !(addon.source() instanceof AddonSource.None)))
        .toList();
  }

  /** Throws {@link Failure.InvalidFile} if a file or a secret is missing or invalid. */
  public WantedRelease load(AddonSpec addon) throws InterruptedException {
    // Image names and CRDs are the same for all architectures.
    Architecture architecture = bundle.architectures().getFirst();
    try {
      return switch (addon.source()) {
        case AddonSource.BuiltIn source -> {
          BuiltInChart chart =
              BuiltInChart.of(source, spec, supply.contents(Pack.of(source.addon()), architecture));
          yield release(
              addon,
              new Chart.Generated(chart.files()),
              List.of(chart.values()),
              chart.prerequisites());
        }
        // the only add-on with a release and without a source of its own
        case AddonSource.None _ ->
            release(
                addon,
                Chart.OnDisk.read(supply.contents(Pack.CILIUM, architecture).chart().orElseThrow()),
                List.of(Cilium.values(spec)),
                "");
        case AddonSource.LocalChart(Path path) when Files.isDirectory(path) && !isChart(path) ->
            throw invalid(
                addon,
                path + " has no Chart.yaml",
                "If the directory contains plain manifests, use `manifests` instead of `chart`.");
        case AddonSource.LocalChart(Path path) ->
            release(addon, Chart.OnDisk.read(path), List.of(), "");
        case AddonSource.RemoteChart chart ->
            release(addon, Chart.OnDisk.read(supply.chart(addon.key(), chart)), List.of(), "");
        case AddonSource.LocalManifests _,
            AddonSource.RemoteManifests _,
            AddonSource.ManifestList _ ->
            manifests(addon);
      };
    } catch (IOException unreadable) {
      throw invalid(
          addon,
          "cannot read its files: " + FileErrors.reason(unreadable),
          "Check the paths, sizes and permissions of the files.");
    }
  }

  private static WantedRelease release(
      AddonSpec addon, Chart chart, List<String> defaults, String prerequisites)
      throws IOException {
    List<String> values = new ArrayList<>(defaults);
    for (Path file : addon.values().files()) {
      values.add(YamlText.read(file));
    }
    if (addon.values().files().isEmpty() || !addon.values().inline().isEmpty()) {
      values.add(addon.values().inline());
    }
    Map<String, String> secrets = new HashMap<>();
    addon
        .values()
        .secrets()
        .forEach((path, source) ->
            secrets.put(
                path, source.reveal(addon.key() + ".secretValues." + path, System.getenv())));
    return new WantedRelease(addon, chart, values, secrets, prerequisites);
  }

  /** CRDs and namespaces stay outside of the release, so that objects in it can depend on them. */
  private WantedRelease manifests(AddonSpec addon) throws IOException, InterruptedException {
    Map<ObjectId, KubeObject> objects = new LinkedHashMap<>();
    for (AddonSource part : addon.source().parts()) {
      Path root =
          part instanceof AddonSource.RemoteManifests download
              ? supply.manifests(addon.key(), download)
              : ((AddonSource.LocalManifests) part).path();
      int before = objects.size();
      texts(addon, root)
          .forEach((file, text) -> {
            for (KubeObject object : parse(addon, file, text)) {
              if (objects.put(object.id(), object) != null) {
                throw invalid(
                    addon,
                    file + " defines " + object.id().shown(addon.namespace()) + " a second time",
                    "Remove one of the two definitions.");
              }
            }
          });
      if (objects.size() == before) {
        throw invalid(
            addon,
            root + " contains no Kubernetes objects",
            "Add manifests, or delete the add-on from the cluster file.");
      }
    }
    Predicate<KubeObject> isPrerequisite = object -> object.id().isPrerequisite();
    return release(
        addon,
        new Chart.Plain(objects.values().stream().filter(isPrerequisite.negate()).toList()),
        List.of(),
        Manifests.join(objects.values().stream().filter(isPrerequisite).toList()));
  }

  private Map<Path, String> texts(AddonSpec addon, Path root)
      throws IOException, InterruptedException {
    Optional<Path> kustomization = Kustomize.directory(root);
    if (kustomization.isPresent()) {
      return Map.of(
          root, Kustomize.of(bundle, supply.trustsCharts()).build(addon, kustomization.get()));
    }
    if (isChart(root)) {
      throw invalid(addon, root + " is a Helm chart", "Use `chart` instead of `manifests`.");
    }
    Map<Path, String> texts = new LinkedHashMap<>();
    for (Path file : SourceFiles.in(root)) {
      if (file.equals(root)
          || (!SourceFiles.isHidden(file) && file.toString().matches("(?is).*\\.(ya?ml|json)"))) {
        if (Kustomize.directory(file).isPresent()) {
          throw invalid(
              addon,
              file + " is a kustomization in a subdirectory",
              "Set `manifests` to the directory of the kustomization that you want to build.");
        }
        texts.put(file, YamlText.read(file));
      }
    }
    return texts;
  }

  private static boolean isChart(Path directory) {
    return Files.exists(directory.resolve("Chart.yaml"));
  }

  private static List<KubeObject> parse(AddonSpec addon, Path file, String text) {
    try {
      return Manifests.parse(text, addon.namespace());
    } catch (Manifests.Invalid invalid) {
      throw invalid(
          addon,
          file + ", " + invalid.getMessage(),
          "Correct the file, or move it out of the directory if it is not a Kubernetes manifest.");
    }
  }

  static Failure invalid(AddonSpec addon, String what, String advice) {
    return new Failure.InvalidFile(
        ChartError.ADDON_INVALID, addon.key() + ": " + what, "Nothing was changed. " + advice);
  }
}
