package dev.mainstay.bundle;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Architecture;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.model.UpstreamSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Compares a cached bundle, possibly from an earlier Mainstay release, with what a new one would
 * contain.
 */
public final class BundleUpdates {
  /** The artifact that has each component's version. Kubernetes determines the other versions. */
  private static final Map<String, String> ARTIFACTS =
      Map.of(
          "containerd", "containerd",
          "runc", "runc",
          "crictl", "crictl",
          "cni-plugins", "bridge",
          "cni-flannel", "flannel",
          "flannel", "ghcr.io/flannel-io/flannel");

  private BundleUpdates() {}

  /** One warning for each architecture of {@code bundle} that a new bundle would update. */
  public static List<Problem> warnings(Bundle bundle, UpstreamSpec upstream) {
    return bundle.manifests().stream()
        .flatMap(manifest -> warning(manifest, upstream).stream())
        .toList();
  }

  /**
   * Checks that the host tools in {@code manifest} include the Debian {@code packages}.
   *
   * @param key the key of the cluster file that needs them
   * @throws Failure.Refused if the bundle is too old to have them
   */
  public static void requireTools(Manifest manifest, List<String> packages, String key) {
    Map<String, String> cached = toolVersions(manifest);
    List<String> missing = packages.stream().filter(name -> !cached.containsKey(name)).toList();
    if (!missing.isEmpty()) {
      throw new Failure.Refused(
          BundleError.HOST_TOOLS_OUTDATED,
          "%s needs %s on the masters, but the cached %s bundle of Kubernetes %s is too old and does not include these tools"
              .formatted(
                  key, String.join(" and ", missing), manifest.arch(), manifest.kubernetes()),
          Message.of(
              "Nothing was changed. Run %s, then run the same command again.", update(manifest)));
    }
  }

  private static Map<String, String> toolVersions(Manifest manifest) {
    return manifest.artifacts().stream()
        .filter(artifact -> artifact.name().equals(HostToolPins.ARTIFACT))
        .findFirst()
        .map(tools -> HostToolPins.versionsIn(tools.origin()))
        .orElse(Map.of());
  }

  private static SuggestedCommand update(Manifest manifest) {
    return mainstay(
        "bundle %s --kubernetes %s --arch %s"
            .formatted(manifest.source().word(), manifest.kubernetes(), manifest.arch()));
  }

  /** The version of {@code component} in a bundle, without a leading {@code v}. */
  static Optional<String> version(Manifest manifest, String component) {
    return manifest.artifacts().stream()
        .filter(artifact -> artifact.name().equals(ARTIFACTS.get(component)))
        .map(artifact -> artifact.version().replaceFirst("^v", ""))
        .findFirst();
  }

  private static Optional<Problem> warning(Manifest manifest, UpstreamSpec upstream) {
    Optional<Pins> pins =
        Pins.find(manifest.kubernetes()).map(its -> its.overriding(upstream.versions()));
    Optional<Architecture> architecture = Architecture.of(manifest.arch());
    if (pins.isEmpty() || architecture.isEmpty()) {
      return Optional.empty();
    }
    List<String> updates = new ArrayList<>(components(manifest, pins.get()));
    updates.addAll(hostTools(manifest, architecture.get()));
    return updates.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problem.warning(
                BundleError.BUNDLE_UPDATE_AVAILABLE,
                "bundle",
                "this plan uses a cached %s bundle of Kubernetes %s, but a new bundle would have %s"
                    .formatted(manifest.arch(), manifest.kubernetes(), String.join("; ", updates)),
                Message.of(
                    "To update the nodes, run %s, then %s.", update(manifest), mainstay("apply"))));
  }

  private static List<String> components(Manifest manifest, Pins pins) {
    List<String> updates = new ArrayList<>();
    for (String component : ARTIFACTS.keySet().stream().sorted().toList()) {
      String wanted =
          manifest.source() == Source.FETCH ? pins.release(component) : pins.module(component);
      version(manifest, component)
          .filter(cached ->
              pins.overrides().containsKey(component)
                  ? !cached.equals(wanted)
                  : VersionOrder.isOlder(cached, wanted))
          .ifPresent(cached -> updates.add(update(component, cached, wanted)));
    }
    return updates;
  }

  private static List<String> hostTools(Manifest manifest, Architecture architecture) {
    Map<String, String> wanted =
        HostToolPins.ofThisProgram().versions(manifest.source(), architecture);
    return toolVersions(manifest).entrySet().stream()
        .flatMap(cached ->
            Optional.ofNullable(wanted.get(cached.getKey()))
                .filter(version -> VersionOrder.isOlder(cached.getValue(), version))
                .map(version -> update(cached.getKey(), cached.getValue(), version))
                .stream())
        .toList();
  }

  private static String update(String component, String cached, String wanted) {
    String fixes =
        Pins.table("fixes", 3).stream()
            .filter(fix -> fix.get(0).equals(component))
            .filter(fix ->
                VersionOrder.isOlder(cached, fix.get(1))
                    && !VersionOrder.isOlder(wanted, fix.get(1)))
            .map(fix -> fix.get(2))
            .collect(Collectors.joining(", "));
    return "%s %s instead of %s%s"
        .formatted(component, wanted, cached, fixes.isEmpty() ? "" : " (fixes " + fixes + ")");
  }
}
