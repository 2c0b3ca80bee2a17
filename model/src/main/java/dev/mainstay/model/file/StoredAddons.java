package dev.mainstay.model.file;

import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.ImageSource;
import dev.mainstay.model.SecretSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Converts add-ons for the stored configuration. Local files and values are not stored, because
 * they may be large or secret. The stored text names a file under {@code addons/NAME} in their
 * place. A recovered cluster file is therefore invalid until the user has restored those files, so
 * it cannot upgrade an add-on with missing values.
 */
final class StoredAddons {
  private StoredAddons() {}

  /** The files that the stored form of {@code addon} names. */
  static List<String> files(AddonSpec addon) {
    return Stream.concat(
            Stream.of(chart(addon), manifests(addon), values(addon)).flatMap(Optional::stream),
            images(addon).stream())
        .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
        .map(String::valueOf)
        .filter(text -> text.startsWith(file(addon, "")))
        .toList();
  }

  static Optional<AddonSource.RemoteChart> remote(AddonSpec addon) {
    return addon.source() instanceof AddonSource.RemoteChart chart
        ? Optional.of(chart)
        : Optional.empty();
  }

  static Optional<String> chart(AddonSpec addon) {
    return addon.source() instanceof AddonSource.LocalChart
        ? Optional.of(file(addon, "chart"))
        : remote(addon).map(AddonSource.RemoteChart::chart);
  }

  static Optional<Object> manifests(AddonSpec addon) {
    return manifests(addon, addon.source(), "manifests");
  }

  private static Optional<Object> manifests(AddonSpec addon, AddonSource source, String name) {
    return switch (source) {
      case AddonSource.ManifestList(List<AddonSource> parts) ->
          Optional.of(
              IntStream.range(0, parts.size())
                  .mapToObj(i -> manifests(addon, parts.get(i), name + "-" + (i + 1)).orElseThrow())
                  .toList());
      case AddonSource.LocalManifests _ -> Optional.of(file(addon, name));
      case AddonSource.RemoteManifests remote -> Optional.of(Key.write(AddonKeys.DOWNLOAD, remote));
      default -> Optional.empty();
    };
  }

  static Optional<String> values(AddonSpec addon) {
    boolean hasValues = addon.values().file().isPresent() || !addon.values().inline().isEmpty();
    return hasValues ? Optional.of(file(addon, "values.yaml")) : Optional.empty();
  }

  /** Keeps the name of a variable. A secret in any other form becomes a file to restore. */
  static Map<String, Object> secretValues(AddonSpec addon) {
    Map<String, Object> stored = new LinkedHashMap<>();
    addon
        .values()
        .secrets()
        .forEach((path, source) ->
            stored.put(
                path,
                source.written() instanceof SecretSource.FromEnvironment(String variable)
                    ? Map.of("env", variable)
                    : Map.of("file", file(addon, "secret-" + (stored.size() + 1)))));
    return stored;
  }

  static List<String> images(AddonSpec addon) {
    List<String> stored = new ArrayList<>();
    for (ImageSource image : addon.images()) {
      stored.add(
          image instanceof ImageSource.Reference pulled
              ? pulled.reference()
              : file(addon, "image-" + (stored.size() + 1) + ".tar"));
    }
    return stored;
  }

  static List<String> addresses(AddonSpec addon) {
    return addon.source() instanceof AddonSource.BuiltIn builtIn
        ? builtIn.addresses().stream().map(AddressRange::toString).toList()
        : List.of();
  }

  private static String file(AddonSpec addon, String name) {
    return "addons/" + addon.name() + "/" + name;
  }
}
