package dev.mainstay.operations.servers;

import static dev.mainstay.model.yaml.YamlEdits.quoted;

import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.MachineSpec;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The first cluster file for a provider.
 *
 * @param settings as the user has entered them. The key {@code path} is the provider's program, and
 *     {@code ca} is a file.
 */
public record ProviderTemplate(
    String name, String provider, Map<String, String> settings, int masters, int workers) {
  /** A file that can be read, although its machine is not chosen yet. */
  public String draft() {
    return text(new MachineSpec(List.of("TYPE"), List.of("LOCATION"), "IMAGE"));
  }

  /**
   * The file with the cheapest suitable types that are on sale. {@code draft} is the result of
   * reading {@link #draft}.
   */
  public String complete(ClusterSpec draft) throws InterruptedException {
    List<Offer> offers =
        ProviderTypes.of(draft).offers(MachineSpec.NONE).stream()
            .filter(offer -> offer.isAvailable() && offer.isSuggested())
            .sorted(Comparator.comparing(offer -> offer.monthly().orElse(BigDecimal.ZERO)))
            .toList();
    if (offers.isEmpty()) {
      throw ProviderFailures.soldOut("the provider suggests no type");
    }
    List<String> types = offers.stream().map(Offer::type).distinct().limit(2).toList();
    return text(
        new MachineSpec(
            types,
            offers.stream()
                .filter(offer -> types.contains(offer.type()))
                .map(Offer::location)
                .distinct()
                .toList(),
            settings.getOrDefault("image", ProviderTypes.named(provider).image())));
  }

  private String text(MachineSpec machine) {
    Map<String, String> values = new TreeMap<>(ProviderTypes.named(provider).defaults());
    settings.forEach((key, value) ->
        values.put(key, key.equals("ca") ? "{file: " + quoted(value) + "}" : quoted(value)));
    values.remove("image");
    if (values.isEmpty()) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "the provider " + provider + " needs the setting path",
          "Specify your program, as in path=./my-provider.");
    }
    String access =
        values.keySet().equals(Set.of("path"))
            ? " " + values.get("path")
            : values.entrySet().stream()
                .map(setting -> "\n    " + quoted(setting.getKey()) + ": " + setting.getValue())
                .collect(Collectors.joining());
    return """
    apiVersion: %s
    kind: Cluster
    name: %s
    kubernetes: %s
    provider:
      %s:%s
      machine:
        type: %s  # the first one that is available
        locations: %s
        image: %s
      # allow: [203.0.113.0/24]  # who may reach SSH and the API
      # maxMonthly: 300  # the highest monthly list price
      id: %s  # marks this cluster's servers
    masters: %s
    workers:
      w: {count: %d}
    """
        .formatted(
            ClusterFile.API_VERSION,
            quoted(name),
            KubernetesVersion.DEFAULT,
            provider,
            access,
            list(machine.types()),
            list(machine.locations()),
            quoted(machine.image()),
            UUID.randomUUID(),
            workers == 0 ? "{m: {count: " + masters + ", taints: []}}" : masters,
            workers);
  }

  private static String list(List<String> words) {
    return words.stream().map(word -> quoted(word)).collect(Collectors.joining(", ", "[", "]"));
  }
}
