package dev.mainstay.features.addons.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.logs.HiddenValues;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.features.addons.releases.HelmOutput;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;

/** Runs Helm on a master, and explains what it waits for or why it has failed. */
record HelmOnMaster(
    RemoteScripts remote, NodeSpec master, ChartQueries queries, Progress progress) {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(15);

  /** Added to an add-on's timeout for everything besides waiting for its objects. */
  static final Duration MARGIN = Duration.ofMinutes(5);

  /**
   * One run of a script that calls Helm.
   *
   * @param arguments those after the ones that the prelude reads
   * @param files their content in base64, by name
   * @param objects those whose pods and events may explain a failure
   */
  record Call(
      String script,
      String doing,
      boolean isAwaited,
      List<String> arguments,
      Map<String, String> files,
      List<KubeObject> objects,
      HiddenValues hidden,
      Message advice) {}

  void run(ReleaseName name, Duration timeout, Call run) throws InterruptedException {
    // the digest of the input is on a command line, and must not allow guessing a secret value
    String input =
        "salt "
            + base64(UUID.randomUUID().toString())
            + "\n"
            + run.files().entrySet().stream()
                .map(file -> file.getKey() + " " + file.getValue() + "\n")
                .collect(Collectors.joining());
    List<String> arguments =
        new ArrayList<>(
            List.of(
                HostFile.sha256(input),
                name.namespace(),
                name.name(),
                timeout.toSeconds() + "s",
                run.isAwaited() ? "watcher" : "hookOnly"));
    arguments.addAll(run.arguments());
    Thread reporter = Thread.startVirtualThread(() -> reportCauses(run));
    Output output;
    try {
      // the timeout applies to the hooks before, to the objects, and to the hooks after them
      output =
          remote.tryRun(
              master,
              run.script(),
              arguments,
              Stdin.of(Secret.of(input)),
              timeout.multipliedBy(3).plus(MARGIN));
    } finally {
      reporter.interrupt();
      reporter.join();
    }
    if (!output.isSuccess()) {
      List<String> lines = new ArrayList<>(causes(run));
      lines.add(HelmOutput.error(RemoteScripts.message(output, 40)));
      throw new Failure.Failed(
          ChartError.ADDON_FAILED,
          run.hidden()
              .redact(
                  "%s the add-on %s failed: %s"
                      .formatted(run.doing(), name.name(), String.join("\n", lines))),
          run.advice());
    }
  }

  private void reportCauses(Call run) {
    try {
      Wait.Timer.SYSTEM.sleep(REPORT_INTERVAL);
      Wait.forever()
          .every(REPORT_INTERVAL)
          .reporting(cause -> progress.at(run.hidden().redact("waiting for " + cause)))
          .until(() -> Wait.pending(causes(run).stream().findFirst().orElse("")));
    } catch (InterruptedException | CancellationException finished) {
      Thread.currentThread().interrupt();
    }
  }

  private List<String> causes(Call run) throws InterruptedException {
    try {
      return Causes.of(run.objects(), queries.podsAndEvents(run.objects()));
    } catch (Failure unavailable) {
      return List.of();
    }
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
