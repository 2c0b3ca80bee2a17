package dev.mainstay.cluster.charts;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.objects.Manifests;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Packages and renders a chart with Helm on the control machine. It contacts no cluster. */
final class RenderChart {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final int MAX_OUTPUT = 64 << 20;
  private static final Pattern SOURCE = Pattern.compile("\\A# Source: (.*)");
  private static final Pattern CRD_DIRECTORY = Pattern.compile("[^/]+(/charts/[^/]+)*/crds/.*");

  private final Path helm;
  private final boolean trustsCharts;
  private final KubernetesVersion kubernetes;

  RenderChart(Path helm, KubernetesVersion kubernetes, boolean trustsCharts) {
    this.trustsCharts = trustsCharts;
    this.helm = helm;
    this.kubernetes = kubernetes;
  }

  /**
   * Renders {@code wanted} for a cluster that serves {@code apiVersions} in addition to the
   * standard ones.
   *
   * @throws Failure.InvalidFile if Helm rejects the chart or the values
   */
  RenderedChart render(WantedRelease wanted, Collection<String> apiVersions)
      throws InterruptedException {
    try {
      Path scratch = Files.createTempDirectory("mainstay-chart");
      try {
        return render(wanted, apiVersions, scratch);
      } finally {
        BundleCache.delete(scratch);
      }
    } catch (IOException failed) {
      throw new Failure.Failed(
          ChartError.ADDON_INVALID,
          wanted.addon().key() + ": cannot run " + helm + ": " + FileErrors.reason(failed),
          "Check that the directory for temporary files has free space, and that programs may run"
              + " from the cache directory.");
    } catch (Manifests.Invalid invalid) {
      throw cannotRender(wanted, "in its output, " + invalid.getMessage());
    }
  }

  private RenderedChart render(WantedRelease wanted, Collection<String> apiVersions, Path scratch)
      throws IOException, InterruptedException {
    Path archive = archive(wanted, scratch);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "template",
                wanted.addon().name(),
                archive.toString(),
                "--namespace",
                wanted.addon().namespace(),
                "--kube-version",
                kubernetes.toString(),
                "--include-crds"));
    if (!trustsCharts && wanted.addon().builtIn().isEmpty()) {
      arguments.add("--skip-schema-validation");
    }
    if (!apiVersions.isEmpty()) {
      arguments.add("--api-versions=" + String.join(",", new TreeSet<>(apiVersions)));
    }
    for (int i = 0; i < wanted.values().size(); i++) {
      Files.writeString(scratch.resolve("values-" + i + ".yaml"), wanted.values().get(i));
      arguments.add("--values=values-" + i + ".yaml");
    }
    arguments.add("--values=-");
    String output = run(wanted, scratch, arguments, wanted.secretValues());

    List<KubeObject> objects = new ArrayList<>();
    List<KubeObject> hooks = new ArrayList<>();
    List<KubeObject> prerequisites =
        new ArrayList<>(Manifests.parse(wanted.prerequisites(), wanted.addon().namespace()));
    // Helm prints the files of the crds/ directories first
    boolean isInCrdDirectory = true;
    for (KubeObject object : Manifests.parse(output, wanted.addon().namespace())) {
      // the source is named only before the first document of such a file
      Matcher source = SOURCE.matcher(object.text());
      isInCrdDirectory =
          source.find() ? CRD_DIRECTORY.matcher(source.group(1)).matches() : isInCrdDirectory;
      if (!object.annotation("helm.sh/hook").isEmpty()) {
        hooks.add(object);
      } else if (object.id().name().isEmpty()) {
        throw cannotRender(wanted, "a " + object.id().kind() + " has no metadata.name");
      } else {
        (isInCrdDirectory ? prerequisites : objects).add(object);
      }
    }
    String version =
        run(wanted, scratch, List.of("show", "chart", archive.toString()), "")
            .lines()
            .filter(line -> line.startsWith("version: "))
            .map(line -> line.substring("version: ".length()).replace("\"", ""))
            .findFirst()
            .orElse("");
    return new RenderedChart(
        Base64.getEncoder().encodeToString(Files.readAllBytes(archive)),
        version,
        objects,
        hooks,
        prerequisites);
  }

  private Path archive(WantedRelease wanted, Path scratch)
      throws IOException, InterruptedException {
    Path chart = wanted.chart().location(scratch).toAbsolutePath();
    if (!Files.isDirectory(chart)) {
      return chart;
    }
    Path destination = scratch.resolve("package");
    run(
        wanted,
        scratch,
        List.of("package", chart.toString(), "--destination", destination.toString()),
        "");
    return SourceFiles.in(destination).getFirst();
  }

  /**
   * The standard output of Helm, which runs without the user's Helm settings, plugins and
   * kubeconfig.
   */
  private String run(WantedRelease wanted, Path scratch, List<String> arguments, String input)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(Stream.of(helm.toString()), arguments.stream()).toList())
            .directory(scratch.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("HELM_"));
    for (String name :
        List.of("HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME", "KUBECONFIG")) {
      builder.environment().put(name, scratch.resolve(name).toString());
    }
    Process process = builder.start();
    try (ExecutorService streams = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        Future<byte[]> output = streams.submit(() -> read(process.getInputStream()));
        Future<byte[]> errors = streams.submit(() -> read(process.getErrorStream()));
        // Helm may fail before it reads its input. Its own message then says why.
        var _ =
            streams.submit(() -> {
              try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
              }
              return true;
            });
        if (!process.waitFor(DEADLINE)) {
          throw cannotRender(
              wanted, "Helm did not finish within " + DEADLINE.toMinutes() + " minutes");
        }
        if (process.exitValue() != 0) {
          throw cannotRender(
              wanted,
              HelmOutput.error(new String(errors.get(), StandardCharsets.UTF_8))
                  .replaceAll("values-\\d\\.yaml", "the values"));
        }
        return new String(output.get(), StandardCharsets.UTF_8);
      } finally {
        process.destroyForcibly();
      }
    } catch (ExecutionException unreadable) {
      throw new IOException(unreadable.getCause());
    }
  }

  /** Closing the stream makes Helm fail if it prints more than the limit. */
  private static byte[] read(InputStream stream) throws IOException {
    try (stream) {
      byte[] bytes = stream.readNBytes(MAX_OUTPUT + 1);
      if (bytes.length > MAX_OUTPUT) {
        throw new IOException("its output is larger than " + (MAX_OUTPUT >> 20) + " MiB");
      }
      return bytes;
    }
  }

  private static Failure cannotRender(WantedRelease wanted, String why) {
    return LoadAddons.invalid(
        wanted.addon(),
        "the chart cannot be rendered: " + wanted.hidden(List.of()).redact(why),
        wanted.addon().builtIn().isPresent()
            ? "Correct its `values`. docs/tasks/built-in-addons.md lists the values of each"
                + " built-in add-on."
            : "Correct the chart or its values.");
  }
}
