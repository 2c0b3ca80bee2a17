package dev.mainstay.cli;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.ArtifactMirror;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** All artifacts of one Kubernetes version: made, looked at, verified. */
final class BundleCommand {
  private BundleCommand() {}

  static CommandLine commands(Session session) {
    CommandLine line = new CommandLine(new Group());
    line.addSubcommand(new Fetch(session));
    line.addSubcommand(new Build(session));
    line.addSubcommand(new Export(session));
    line.addSubcommand(new Verify(session));
    line.addSubcommand(new ListBundles(session));
    return line;
  }

  @Command(
      name = "bundle",
      description = "Make and verify bundles: all artifacts of one Kubernetes version.",
      synopsisSubcommandLabel = "COMMAND")
  static final class Group {}

  /** Mutable (filled by picocli): which version is meant. */
  static final class VersionOption {
    @Option(
        names = "--kubernetes",
        paramLabel = "VERSION",
        description = "The Kubernetes version (default: ${DEFAULT-VALUE}).")
    String text = KubernetesVersion.DEFAULT.toString();

    KubernetesVersion version() {
      return parse(text);
    }

    static KubernetesVersion parse(String text) {
      return KubernetesVersion.parse(text)
          .orElseThrow(() ->
              new Failure.Usage(
                  "\"" + text + "\" is not a Kubernetes version",
                  "write all three numbers: " + KubernetesVersion.DEFAULT));
    }
  }

  /** Mutable (filled by picocli): for which hosts. */
  static final class ArchitectureOption {
    @Option(
        names = "--arch",
        paramLabel = "ARCH",
        description = "The hosts' processors: amd64 or arm64 (default: this machine's).")
    String text = Architecture.here().word();

    Architecture architecture() {
      return Architecture.of(text)
          .orElseThrow(() ->
              new Failure.Usage(
                  "--arch " + text + ": there are no bundles for it", "amd64, arm64"));
    }
  }

  @Command(name = "fetch", description = "Download upstream's released binaries and images.")
  static final class Fetch implements Callable<Integer> {
    @Mixin GlobalOptions options = new GlobalOptions();
    @Mixin BundleChoice choice = new BundleChoice();
    @Mixin ArchitectureOption arch = new ArchitectureOption();
    private final Session session;

    Fetch(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() throws Exception {
      BundleChoice.Chosen chosen = choice.resolve(session, options);
      print(
          session, options, List.of(chosen.supply().fetch(chosen.version(), arch.architecture())));
      return ExitCode.DONE;
    }
  }

  @Command(name = "build", description = "Build everything from source: pinned Go modules.")
  static final class Build implements Callable<Integer> {
    @Mixin GlobalOptions options = new GlobalOptions();
    @Mixin BundleChoice choice = new BundleChoice();
    @Mixin ArchitectureOption arch = new ArchitectureOption();
    private final Session session;

    Build(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() throws Exception {
      BundleChoice.Chosen chosen = choice.resolve(session, options);
      print(
          session, options, List.of(chosen.supply().build(chosen.version(), arch.architecture())));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "export",
      description = {
        "Write a bundle into a folder that a web server gives to hosts.",
        "--kubernetes and --arch choose it."
      })
  static final class Export implements Callable<Integer> {
    @Mixin GlobalOptions options = new GlobalOptions();
    @Mixin BundleChoice choice = new BundleChoice();
    @Mixin ArchitectureOption arch = new ArchitectureOption();

    @Parameters(
        paramLabel = "FOLDER",
        description = "Made if it is missing; other files in it stay.")
    Path folder = Path.of("");

    private final Session session;

    Export(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() throws Exception {
      BundleChoice.Chosen chosen = choice.resolve(session, options);
      Bundle bundle = chosen.supply().forApply(chosen.version(), arch.architecture());
      Path target = folder.toAbsolutePath().normalize();
      long bytes = ArtifactMirror.export(bundle, target);
      if (options.json()) {
        session.terminal().out().println(Json.text(document(bundle, target, bytes)));
      } else {
        session.terminal().out().println(row(bundle, target, bytes));
        session
            .terminal()
            .err()
            .println(
                "Serve this folder over HTTP or HTTPS, and add to the cluster file: artifactMirror:"
                    + " URL");
      }
      return ExitCode.DONE;
    }
  }

  @Command(name = "verify", description = "Compare every file with the manifest's digests.")
  static final class Verify implements Callable<Integer> {
    @Mixin GlobalOptions options = new GlobalOptions();
    private final Session session;

    Verify(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      List<Problem> problems = new ArrayList<>();
      List<Bundle> bundles = new BundleSupply(session).cache().list();
      bundles.forEach(bundle -> problems.addAll(bundle.verify()));
      if (options.json()) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("bundles", bundles.size());
        document.put("problems", problems.stream().map(Problem::toString).toList());
        session.terminal().out().println(Json.text(document));
      } else {
        problems.forEach(session.terminal().out()::println);
        session
            .terminal()
            .out()
            .println(bundles.size() + " bundles verified, " + problems.size() + " problems");
      }
      return problems.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  @Command(name = "list", description = "List the bundles in the cache.")
  static final class ListBundles implements Callable<Integer> {
    @Mixin GlobalOptions options = new GlobalOptions();
    private final Session session;

    ListBundles(Session session) {
      this.session = session;
    }

    @Override
    public Integer call() {
      print(session, options, new BundleSupply(session).cache().list());
      return ExitCode.DONE;
    }
  }

  private static void print(Session session, GlobalOptions options, List<Bundle> bundles) {
    PrintStream out = session.terminal().out();
    if (options.json()) {
      out.println(
          Json.text(
              bundles.stream().map(one -> document(one, one.directory(), bytes(one))).toList()));
    } else {
      bundles.forEach(one -> out.println(row(one, one.directory(), bytes(one))));
    }
  }

  private static Map<String, Object> document(Bundle bundle, Path directory, long bytes) {
    Map<String, Object> one = new LinkedHashMap<>();
    one.put("kubernetes", bundle.manifest().kubernetes().toString());
    one.put("arch", bundle.manifest().arch());
    one.put("directory", directory.toString());
    one.put("digest", bundle.digest());
    one.put("artifacts", bundle.manifest().artifacts().size());
    one.put("bytes", bytes);
    return one;
  }

  private static String row(Bundle bundle, Path directory, long bytes) {
    return String.format(
        Locale.ROOT,
        "%-8s %s %4d artifacts %6.0f MB  %s",
        bundle.manifest().kubernetes(),
        bundle.manifest().arch(),
        bundle.manifest().artifacts().size(),
        bytes / 1e6,
        directory);
  }

  private static long bytes(Bundle bundle) {
    return bundle.manifest().artifacts().stream()
        .filter(Artifact::hasOwnFile)
        .mapToLong(Artifact::size)
        .sum();
  }
}
