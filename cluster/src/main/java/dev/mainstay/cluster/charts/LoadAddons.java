package dev.mainstay.cluster.charts;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.builtin.BuiltInChart;
import dev.mainstay.cluster.builtin.Cilium;
import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.objects.Manifests;
import dev.mainstay.cluster.objects.ObjectId;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the charts, manifests, values and secrets that the add-ons of a cluster file refer to. */
final class LoadAddons {
  /** The manifests are files of the chart and not templates, so that braces in them stay text. */
  private static final String INCLUDE_MANIFESTS =
      """
      {{- range $path, $_ := .Files.Glob "objects/*" }}
      {{ $.Files.Get $path }}
      {{- end }}
      """;

  private final ClusterSpec spec;
  private final AddonSupply supply;
  private final Architecture architecture;

  /** {@code architecture} is that of any host: image names and CRDs are the same for all. */
  LoadAddons(ClusterSpec spec, AddonSupply supply, Architecture architecture) {
    this.spec = spec;
    this.supply = supply;
    this.architecture = architecture;
  }

  /** The add-ons that have a release, in the order of their installation. */
  static List<AddonSpec> withRelease(ClusterSpec spec) {
    return Stream.concat(
            Cilium.addon(spec).stream(),
            spec.addons().stream().filter(addon -> !(addon.source() instanceof AddonSource.None)))
        .toList();
  }

  /** Throws {@link Failure.InvalidFile} if a file or a secret is missing or invalid. */
  WantedRelease load(AddonSpec addon) throws InterruptedException {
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
                new Chart.OnDisk(supply.contents(Pack.CILIUM, architecture).chart().orElseThrow()),
                List.of(Cilium.values(spec)),
                "");
        case AddonSource.LocalChart(Path path) ->
            release(addon, new Chart.OnDisk(path), List.of(), "");
        case AddonSource.RemoteChart chart ->
            release(addon, new Chart.OnDisk(supply.chart(addon.key(), chart)), List.of(), "");
        case AddonSource.LocalManifests(Path path) -> manifests(addon, path);
        case AddonSource.RemoteManifests download ->
            manifests(addon, supply.manifests(addon.key(), download));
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
    Optional<Path> file = addon.values().file();
    values.add(file.isPresent() ? YamlText.read(file.get()) : addon.values().inline());
    Map<String, String> secrets = new HashMap<>();
    addon
        .values()
        .secrets()
        .forEach((path, source) ->
            secrets.put(
                path, source.reveal(addon.key() + ".secretValues." + path, System.getenv())));
    String digest =
        HostFile.sha256(
            String.join("\0", chart.digest(), String.join("\0", values), prerequisites));
    return new WantedRelease(addon, chart, values, secrets, prerequisites, digest);
  }

  /** CRDs and namespaces stay outside of the release, so that objects in it can depend on them. */
  private static WantedRelease manifests(AddonSpec addon, Path root) throws IOException {
    Map<ObjectId, KubeObject> objects = new LinkedHashMap<>();
    for (Path file : SourceFiles.in(root)) {
      if (file.equals(root)
          || (!SourceFiles.isHidden(file) && file.toString().matches("(?is).*\\.(ya?ml|json)"))) {
        for (KubeObject object : parse(addon, file)) {
          if (objects.put(object.id(), object) != null) {
            throw invalid(
                addon,
                file + " defines " + object.id().shown(addon.namespace()) + " a second time",
                "Remove one of the two definitions.");
          }
        }
      }
    }
    if (objects.isEmpty()) {
      throw invalid(
          addon,
          root + " contains no Kubernetes objects",
          "Add manifests, or delete the add-on from the cluster file.");
    }
    Map<String, String> files = new HashMap<>();
    files.put("Chart.yaml", "apiVersion: v2\nname: manifests\nversion: 0.0.0\n");
    files.put("templates/objects.yaml", INCLUDE_MANIFESTS);
    List<KubeObject> prerequisites = new ArrayList<>();
    for (KubeObject object : objects.values()) {
      if (object.id().isCrd() || object.id().is("", "Namespace")) {
        prerequisites.add(object);
      } else {
        files.put(
            String.format(Locale.ROOT, "objects/%05d.yaml", files.size()),
            Manifests.join(List.of(object)));
      }
    }
    return release(addon, new Chart.Generated(files), List.of(), Manifests.join(prerequisites));
  }

  private static List<KubeObject> parse(AddonSpec addon, Path file) throws IOException {
    try {
      return Manifests.parse(YamlText.read(file), addon.namespace());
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
