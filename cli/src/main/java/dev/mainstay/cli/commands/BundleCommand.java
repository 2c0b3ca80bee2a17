package dev.mainstay.cli.commands;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.AddonFiles;
import dev.mainstay.bundle.ArtifactMirror;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.Source;
import dev.mainstay.cli.options.BundleChoice;
import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.text.Counts;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.json.BundleJson;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code bundle} group of commands. */
@Command(
    name = "bundle",
    description =
        "Fetch, build and verify bundles. A bundle has all binaries and images of one Kubernetes"
            + " version.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BundleCommand.Fetch.class,
      BundleCommand.Build.class,
      BundleCommand.Export.class,
      BundleCommand.Verify.class,
      BundleCommand.ListBundles.class
    })
public final class BundleCommand {
  private static final String WITH_ADDONS =
      "Also caches the charts, manifests and images that the add-ons of the cluster file need.";

  /** A command about the bundle of one Kubernetes version and one architecture. */
  abstract static class OnBundle extends ClusterCommand {
    @Mixin BundleChoice choice = new BundleChoice();

    @Option(
        names = "--arch",
        paramLabel = "ARCH",
        description =
            "The CPU architecture of the hosts: amd64 or arm64 (default: that of this machine).")
    String arch = Architecture.here().word();

    Architecture architecture() {
      return Architecture.of(arch)
          .orElseThrow(() ->
              Usage.error(
                  "--arch " + arch + " is not a supported architecture", "Use amd64 or arm64."));
    }

    int prepare(Source source) throws InterruptedException {
      Bundle bundle = choice.resolve(session(), options).prepare(architecture(), source);
      print(session(), options, List.of(bundle));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "fetch",
      description = {
        "Download the official binaries and images from the upstream projects.",
        WITH_ADDONS
      })
  static final class Fetch extends OnBundle {
    @Override
    public Integer call() throws InterruptedException {
      return prepare(Source.FETCH);
    }
  }

  @Command(
      name = "build",
      description = {"Build all binaries and images from source.", WITH_ADDONS})
  static final class Build extends OnBundle {
    @Override
    public Integer call() throws InterruptedException {
      return prepare(Source.BUILD);
    }
  }

  @Command(
      name = "export",
      description = {
        "Export a bundle to a directory, so that a web server can serve it to the hosts.",
        "Select the bundle with --kubernetes and --arch. The export includes the images of the"
            + " cluster file's add-ons."
      })
  static final class Export extends OnBundle {

    @Parameters(
        paramLabel = "DIR",
        description =
            "The target directory. It is created if necessary, and other files in it are kept.")
    Path folder = Path.of("");

    @Override
    public Integer call() throws Exception {
      BundleChoice.Chosen chosen = choice.resolve(session(), options);
      Bundle bundle = chosen.forHosts(architecture());
      Path target = folder.toAbsolutePath().normalize();
      BundleJson exported = BundleJson.of(bundle, target, ArtifactMirror.export(bundle, target));
      if (options.json()) {
        terminal().showJson(exported);
      } else {
        terminal().out().println(row(exported));
        tell(
            "Serve this directory over HTTP or HTTPS, and set `artifactMirror` in the cluster"
                + " file to its URL.");
      }
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "verify",
      description = "Check every cached file of bundles and add-ons against its checksum.")
  static final class Verify extends ClusterCommand {

    @Override
    public Integer call() {
      List<Problem> problems = new ArrayList<>();
      List<Bundle> bundles = cached(session());
      bundles.forEach(bundle -> problems.addAll(bundle.verify()));
      List<AddonFiles> addons = cachedAddons(session());
      addons.forEach(files -> problems.addAll(files.verify()));
      int addonFiles = addons.stream().mapToInt(files -> files.artifacts().size()).sum();
      if (options.json()) {
        terminal()
            .showJson(
                new BundleJson.Verified(
                    bundles.size(), problems.stream().map(Problem::toString).toList()));
      } else {
        problems.forEach(problem -> show(problem.report()));
        show(
            "Verified %s%s and found %s."
                .formatted(
                    Counts.of(bundles.size(), "bundle"),
                    addons.isEmpty() ? "" : " and " + Counts.of(addonFiles, "add-on file") + ",",
                    Counts.of(problems.size(), "problem")));
      }
      return problems.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  @Command(name = "list", description = "List the bundles in the cache.")
  static final class ListBundles extends ClusterCommand {
    @Option(names = "--addons", description = "List the cached files of add-ons instead.")
    boolean addons;

    @Override
    public Integer call() {
      if (addons) {
        printAddons(cachedAddons(session()).stream().map(BundleJson.Addon::of).toList());
      } else {
        print(session(), options, cached(session()));
      }
      return ExitCode.DONE;
    }

    private void printAddons(List<BundleJson.Addon> all) {
      if (options.json()) {
        terminal().showJson(all);
      } else if (all.isEmpty()) {
        tell("There are no files of add-ons in the cache.");
      } else {
        int width = all.stream().mapToInt(addon -> addon.name().length()).max().orElseThrow();
        for (BundleJson.Addon addon : all) {
          show(
              String.format(
                  Locale.ROOT,
                  "%-" + width + "s %6.1f MB  %s",
                  addon.name(),
                  addon.bytes() / 1e6,
                  addon.directory()));
        }
      }
    }
  }

  private static List<AddonFiles> cachedAddons(Session session) {
    return new AddonCache(BundleChoice.plainSupply(session).cache()).list();
  }

  private static List<Bundle> cached(Session session) {
    BundleCache cache = BundleChoice.plainSupply(session).cache();
    List<Bundle> bundles = cache.list();
    if (bundles.isEmpty()) {
      session.terminal().tell("There are no bundles in " + cache.directory() + ".");
    }
    return bundles;
  }

  private static void print(Session session, GlobalOptions options, List<Bundle> bundles) {
    List<BundleJson> all = bundles.stream().map(BundleJson::of).toList();
    if (options.json()) {
      session.terminal().showJson(all);
    } else {
      all.forEach(bundle -> session.terminal().show(row(bundle)));
    }
  }

  private static String row(BundleJson bundle) {
    return String.format(
        Locale.ROOT,
        "%-8s %s %4d artifacts %6.0f MB  %s",
        bundle.kubernetes(),
        bundle.arch(),
        bundle.artifacts(),
        bundle.bytes() / 1e6,
        bundle.directory());
  }
}
