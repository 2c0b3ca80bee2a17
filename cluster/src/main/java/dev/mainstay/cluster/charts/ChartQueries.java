package dev.mainstay.cluster.charts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.objects.LiveObjects;
import dev.mainstay.cluster.objects.Manifests;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Reads releases and their objects through one master. Changes nothing. */
final class ChartQueries {

  /**
   * What a chart that changes needs to know about the cluster.
   *
   * @param apiVersions as {@code GROUP/VERSION} and {@code GROUP/VERSION/KIND}
   * @param releases all Helm releases, whoever installed them
   */
  record Survey(List<String> apiVersions, Set<ReleaseName> releases) {
    static final Survey EMPTY = new Survey(List.of(), Set.of());
  }

  /**
   * Objects in the cluster.
   *
   * @param prerequisites all CRDs and namespaces, each as {@code KIND/NAME}
   */
  record Found(LiveObjects objects, Set<String> prerequisites) {
    static final Found NOTHING = new Found(new LiveObjects(Map.of()), Set.of());
  }

  private final RemoteScripts remote;
  private final NodeSpec master;
  private final Duration deadline;

  ChartQueries(RemoteScripts remote, NodeSpec master) {
    this(remote, master, Duration.ofMinutes(2));
  }

  /** {@code deadline} applies to each query. */
  ChartQueries(RemoteScripts remote, NodeSpec master, Duration deadline) {
    this.deadline = deadline;
    this.remote = remote;
    this.master = master;
  }

  /** The releases that Mainstay installed. */
  List<Release> releases() throws InterruptedException {
    return Release.parse(check(remote.look(master, "charts/releases", List.of(), deadline)));
  }

  /**
   * One release, whoever installed it. First waits up to {@code patience} for an earlier run's
   * Helm.
   */
  Optional<Release> release(ReleaseName name, Duration patience) throws InterruptedException {
    List<String> arguments =
        List.of(name.namespace(), name.name(), String.valueOf(patience.toSeconds()));
    return Release.parse(
            check(remote.look(master, "charts/release", arguments, patience.plus(deadline))))
        .stream()
        .findFirst();
  }

  Survey survey() throws InterruptedException {
    Map<String, List<String>> lines =
        KeyedLines.parse(check(remote.look(master, "charts/survey", List.of(), deadline)));
    return new Survey(
        lines.getOrDefault("api", List.of()),
        lines.getOrDefault("release", List.of()).stream()
            .map(line -> line.split(" ", 2))
            .map(words -> new ReleaseName(words[0], words[1]))
            .collect(Collectors.toSet()));
  }

  /** Those of {@code manifests} that exist. */
  Found find(Collection<KubeObject> manifests) throws InterruptedException {

    Map<String, List<String>> lines =
        KeyedLines.parse(feed("charts/objects", Manifests.references(manifests), List.of()));
    String json =
        new String(
            Base64.getDecoder().decode(String.join("", lines.getOrDefault("objects", List.of()))),
            StandardCharsets.UTF_8);
    return new Found(LiveObjects.parse(json), Set.copyOf(lines.getOrDefault("exists", List.of())));
  }

  /**
   * What {@code manifests}, which are all in {@code namespace}, would become if Helm applied them.
   */
  LiveObjects dryRun(String namespace, List<KubeObject> manifests) throws InterruptedException {
    return LiveObjects.parse(feed("charts/dry-run", Manifests.join(manifests), List.of(namespace)));
  }

  /** The pods and the warning events in the namespaces of {@code objects}. */
  List<KubeObject> podsAndEvents(Collection<KubeObject> objects) throws InterruptedException {
    List<String> namespaces =
        objects.stream().map(object -> object.id().namespace()).distinct().toList();
    return check(remote.look(master, "charts/trouble", namespaces, deadline))
        .lines()
        .flatMap(list -> KubeObject.itemsOf(JsonMapper.shared().readTree(list)).stream())
        .toList();
  }

  private String feed(String script, String input, List<String> arguments)
      throws InterruptedException {
    List<String> all =
        Stream.concat(Stream.of(HostFile.sha256(input)), arguments.stream()).toList();
    return check(remote.tryRun(master, script, all, Stdin.of(Secret.of(input)), deadline));
  }

  /** A failure never quotes standard output, which contains Secrets. */
  private String check(Output output) {
    if (!output.isSuccess()) {
      throw new Failure.Failed(
          ChartError.ADDON_QUERY_FAILED,
          master.name().value(),
          "cannot inspect the add-ons: "
              + RemoteScripts.message(
                  new Output(output.exit(), "exit status " + output.exit(), output.stderr()), 3),
          Message.of(
              "Run %s to check the API servers, then run the same command again.",
              mainstay("status")));
    }
    return output.stdout();
  }
}
