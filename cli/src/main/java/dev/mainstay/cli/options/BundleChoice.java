package dev.mainstay.cli.options;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cli.terminal.BundleView;
import dev.mainstay.cli.terminal.CliError;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.BundleSupply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): the Kubernetes version that a bundle command acts on. */
public final class BundleChoice {
  @Option(
      names = "--kubernetes",
      paramLabel = "VERSION",
      description = "The Kubernetes version (default: the one in the cluster file, or 1.36.8).")
  @Nullable String text;

  /** The version, where its bundle comes from, and the cluster file if there is one. */
  public record Chosen(BundleSupply supply, KubernetesVersion version, Optional<ClusterSpec> spec) {
    /** Caches the bundle and everything that the add-ons of the cluster file need. */
    public Bundle prepare(Architecture architecture, Source source) throws InterruptedException {
      Bundle bundle =
          switch (source) {
            case FETCH -> supply.fetch(version, architecture);
            case BUILD -> supply.build(version, architecture);
          };
      CachedAddons addons = supply.addons();
      spec.ifPresentOrElse(
          its -> addons.prepare(BundleSupply.asNewCluster(its), architecture, source),
          () -> Pack.DEFAULT.forEach(pack -> addons.prepare(pack, architecture, source)));
      return bundle;
    }

    /** The artifacts that {@code apply} delivers to hosts, including those of add-ons. */
    public Bundle forHosts(Architecture architecture) throws InterruptedException {
      Bundle bundle = supply.forApply(version, architecture);
      return spec.isPresent()
          ? supply.addons().extend(bundle, BundleSupply.asNewCluster(spec.get()))
          : supply.addons().extendForFailover(bundle);
    }
  }

  /** Reads the cluster file if the user named one or if the default file is valid. */
  public Chosen resolve(Session session, GlobalOptions options) {
    Optional<KubernetesVersion> named = Optional.ofNullable(text).map(BundleChoice::parse);
    Path file = options.clusterFile();
    if (file.equals(new GlobalOptions().file) && !isClusterFile(session, file)) {
      return new Chosen(
          plainSupply(session), named.orElse(KubernetesVersion.DEFAULT), Optional.empty());
    }
    ClusterSpec spec = GlobalOptions.validSpec(read(session, file));
    return new Chosen(options.bundles(spec), named.orElse(spec.kubernetes()), Optional.of(spec));
  }

  /** Bundles without the mirrors, versions and lock file of a cluster file. */
  public static BundleSupply plainSupply(Session session) {
    return new BundleSupply(session.environment(), new BundleView(session));
  }

  /** The value of {@code --kubernetes}. */
  public static KubernetesVersion parse(String text) {
    return KubernetesVersion.parse(text)
        .orElseThrow(() ->
            Usage.error(
                "\"" + text + "\" is not a Kubernetes version",
                "Give all three numbers, as in " + KubernetesVersion.DEFAULT + "."));
  }

  /** A bundle needs no addresses, and is often fetched where the nodes' names do not resolve. */
  private static ClusterFile.Decoded read(Session session, Path file) {
    return ClusterFile.validate(file, session.home(), (_, _) -> Map.of());
  }

  /** A cluster.yaml that the user did not name may belong to another tool. */
  private static boolean isClusterFile(Session session, Path file) {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    boolean isValid;
    try {
      isValid = read(session, file).spec().isPresent();
    } catch (Failure.InvalidFile unreadable) {
      isValid = false;
    }
    if (!isValid) {
      session
          .terminal()
          .tell(
              Problem.warning(
                      CliError.CLUSTER_FILE_IGNORED,
                      file.toString(),
                      "the file is not valid, so its Kubernetes version, its mirrors and its lock"
                          + " file are ignored",
                      Message.of("Run %s to list its errors.", mainstay("check --file-only")))
                  .report());
    }
    return isValid;
  }
}
