package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Command;
import dev.mainstay.bundle.download.LocalRegistry;
import dev.mainstay.bundle.download.Proxies;
import dev.mainstay.model.AddonSource;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Downloads one chart with Helm. Helm gets its own configuration and cache, so the user's Helm
 * settings are neither used nor changed.
 *
 * @param key the add-on's key in the cluster file
 */
record HelmPull(
    Path helm, Map<String, String> environment, String key, AddonSource.RemoteChart chart) {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final String REPOSITORY = "source";
  private static final String OCI = "oci://";

  /** Identifies the chart without its version, in messages and in the lock file. */
  static String url(AddonSource.RemoteChart chart) {
    return chart.repository().map(url -> url.toString().replaceFirst("/+$", "") + "/").orElse("")
        + chart.chart();
  }

  /** Downloads the archive into the empty directory {@code work}, and returns it. */
  Path into(Path work) throws IOException, InterruptedException {
    Optional<String> password =
        chart.login().map(login -> login.password().reveal(key + ".password", environment));
    if (chart.ca().isPresent() && !Files.isReadable(chart.ca().get())) {
      throw new BundleException(
          BundleError.CA_FILE_INVALID,
          key + ".ca",
          "cannot read " + chart.ca().get(),
          "Specify a PEM file that contains CA certificates.");
    }
    Path out = Files.createDirectory(work.resolve("out"));
    Path settings = privateDirectory();
    try {
      Map<String, String> variables = variables(work, settings);
      List<String> pull =
          new ArrayList<>(List.of("pull", "--version=" + chart.version(), "--destination=" + out));
      if (chart.repository().isPresent()) {
        write(settings.resolve("repositories"), repositories(chart.repository().get(), password));
        run(List.of("repo", "update", REPOSITORY), work, variables, password);
        pull.add(REPOSITORY + "/" + chart.chart());
      } else {
        String host = chart.chart().substring(OCI.length()).replaceFirst("/.*", "");
        write(settings.resolve("registries"), registries(host, password));
        chart.ca().ifPresent(ca -> pull.add("--ca-file=" + ca.toAbsolutePath()));
        if (chart.ca().isEmpty() && LocalRegistry.usesPlainHttp(host)) {
          pull.add("--plain-http");
        }
        pull.add(chart.chart());
      }
      run(pull, work, variables, password);
    } finally {
      BundleCache.delete(settings);
    }
    try (Stream<Path> files = Files.list(out)) {
      return files.findFirst().orElseThrow(() -> failure("Helm did not write an archive"));
    }
  }

  /**
   * Helm reads a password only from its arguments or from a file. Keep that file in memory if
   * possible.
   */
  private static Path privateDirectory() throws IOException {
    Path memory = Path.of("/dev/shm");
    return Files.isDirectory(memory) && Files.isWritable(memory)
        ? Files.createTempDirectory(memory, "mainstay-helm")
        : Files.createTempDirectory("mainstay-helm");
  }

  private Map<String, String> variables(Path work, Path settings) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.keySet().removeIf(name -> name.startsWith("HELM_"));
    variables.putAll(Proxies.forGo(environment));
    for (String name : List.of("HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME")) {
      variables.put(name, work.resolve(name).toString());
    }
    variables.put("HELM_REPOSITORY_CONFIG", settings.resolve("repositories").toString());
    variables.put("HELM_REGISTRY_CONFIG", settings.resolve("registries").toString());
    // Helm would fall back to Docker's credentials, and would warn about the user's kubeconfig.
    variables.put("DOCKER_CONFIG", work.toString());
    variables.put("KUBECONFIG", work.resolve("kubeconfig").toString());
    return variables;
  }

  private ObjectNode repositories(URI url, Optional<String> password) {
    ObjectNode root = JsonMapper.shared().createObjectNode();
    ObjectNode entry =
        root.putArray("repositories")
            .addObject()
            .put("name", REPOSITORY)
            .put("url", url.toString());
    chart.login().ifPresent(login -> entry.put("username", login.username()));
    password.ifPresent(its -> entry.put("password", its));
    chart.ca().ifPresent(ca -> entry.put("caFile", ca.toAbsolutePath().toString()));
    return root;
  }

  private ObjectNode registries(String host, Optional<String> password) {
    ObjectNode root = JsonMapper.shared().createObjectNode();
    ObjectNode auths = root.putObject("auths");
    if (chart.login().isPresent() && password.isPresent()) {
      byte[] pair =
          (chart.login().get().username() + ":" + password.get()).getBytes(StandardCharsets.UTF_8);
      // Docker Hub's credentials are stored under a historical name.
      boolean isHub = List.of("docker.io", "registry-1.docker.io").contains(host);
      auths
          .putObject(isHub ? "https://index.docker.io/v1/" : host)
          .put("auth", Base64.getEncoder().encodeToString(pair));
    }
    return root;
  }

  private static void write(Path file, ObjectNode content) throws IOException {
    Files.write(file, JsonMapper.shared().writeValueAsBytes(content));
  }

  private void run(
      List<String> arguments, Path work, Map<String, String> variables, Optional<String> password)
      throws IOException, InterruptedException {
    Command command =
        new Command(
            Stream.concat(Stream.of(helm.toString()), arguments.stream()).toList(),
            work,
            variables);
    FutureTask<Command.Ended> task = new FutureTask<>(() -> command.run(_ -> {}));
    Thread thread = Thread.ofVirtual().start(task);
    try {
      Command.Ended ended = task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (!ended.isGood()) {
        String reason = reason(ended.tail());
        throw failure(password.map(its -> reason.replace(its, "***")).orElse(reason));
      }
    } catch (TimeoutException e) {
      throw failure("the download timed out after " + TIMEOUT.toMinutes() + " minutes");
    } catch (ExecutionException e) {
      throw new IOException("cannot run " + helm + ": " + e.getCause(), e);
    } finally {
      thread.interrupt();
      thread.join();
    }
  }

  /** Helm's explanation without its progress lines and its advice, which does not apply here. */
  private static String reason(String output) {
    List<String> lines = output.lines().toList();
    return lines.stream()
        .filter(line -> line.startsWith("\t") || line.startsWith("Error: "))
        .findFirst()
        .orElse(output)
        .strip()
        .replaceFirst("^Error: ", "")
        .replace(". (try 'helm repo update')", "")
        .replace(" in " + REPOSITORY + " index", "");
  }

  /** Helm has one exit status for all errors, so only its text reveals the cause. */
  private BundleException failure(String reason) {
    String what =
        "cannot download the chart %s %s: %s".formatted(url(chart), chart.version(), reason);
    String text = reason.replace(chart.chart(), "").toLowerCase(Locale.ROOT);
    if (text.matches("(?s).*( 40[13]\\b|unauthorized|credential|denied).*")) {
      return new BundleException(
          BundleError.DOWNLOAD_DENIED, key, what, "Check the add-on's `username` and `password`.");
    }
    if (text.matches("(?s).*(x509: |tls: |can't create tls).*")) {
      return new BundleException(
          BundleError.DOWNLOAD_TLS_FAILED,
          key,
          what,
          "If a private CA issued the server's certificate, set the add-on's `ca` to a PEM file"
              + " with that CA's certificate.");
    }
    if (text.matches("(?s).*( 404\\b|not found|no chart|could not locate).*")) {
      return new BundleException(
          BundleError.DOWNLOAD_NOT_FOUND, key, what, "Check the chart's name, version and URL.");
    }
    return new BundleException(
        BundleError.DOWNLOAD_FAILED,
        key,
        what,
        "Check the URL, the network and your proxy settings (HTTPS_PROXY).");
  }
}
