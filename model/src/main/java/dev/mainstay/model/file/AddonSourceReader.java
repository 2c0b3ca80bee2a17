package dev.mainstay.model.file;

import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Reads where the objects of one add-on come from, and rejects keys that do not fit that source.
 */
record AddonSourceReader(YamlFile yaml, Fields fields, List<NodeSpec> nodes, NetworkSpec network) {
  private static final List<String> DOWNLOAD_KEYS =
      List.of("repo", "version", "username", "password", "ca");
  private static final Pattern EXACT_VERSION =
      Pattern.compile("v?\\d+\\.\\d+\\.\\d+([-+][0-9A-Za-z.+-]+)?");

  /** Empty after an error. A chart or manifests take precedence over a built-in add-on's name. */
  Optional<AddonSource> read(String name, Value addon, Section entries) {
    boolean isOwn = entries.has("chart") || entries.has("manifests");
    Optional<BuiltInAddon> builtIn = BuiltInAddon.named(name).filter(_ -> !isOwn);
    if (!builtIn.equals(Optional.of(BuiltInAddon.LOAD_BALANCER))) {
      reject(entries, List.of("addresses"), "the built-in add-on load-balancer");
    }
    boolean isIngress = builtIn.equals(Optional.of(BuiltInAddon.INGRESS));
    if (!isIngress) {
      reject(entries, Key.names(IngressKeys.KEYS), "the built-in add-on ingress");
    }
    if (entries.has("chart")) {
      reject(entries, List.of("manifests"), "an add-on without `chart`");
      return entries.get("chart").flatMap(chart -> chart(addon, chart, entries));
    }
    reject(entries, DOWNLOAD_KEYS, "an add-on with `chart`");
    if (builtIn.isPresent()) {
      reject(entries, List.of("namespace"), "an add-on that is not built in");
      return Optional.of(
          new AddonSource.BuiltIn(
              builtIn.get(),
              builtIn.get() == BuiltInAddon.LOAD_BALANCER ? addresses(addon, entries) : List.of(),
              isIngress ? new IngressKeys(yaml, fields).read(entries) : IngressSpec.NONE));
    }
    if (name.equals(AddonSpec.CILIUM) && network.plugin() == NetworkSpec.Plugin.CILIUM && !isOwn) {
      reject(entries, List.of("namespace"), "an add-on that is not built in");
      return Optional.of(new AddonSource.None());
    }
    if (!isOwn && !entries.has("images")) {
      List<String> names = Stream.of(BuiltInAddon.values()).map(BuiltInAddon::word).toList();
      yaml.error(
          ClusterFileError.UNKNOWN_ADDON,
          addon,
          "\"" + name + "\" is not a built-in add-on",
          "The built-in add-ons are "
              + String.join(", ", names)
              + ". For your own add-on, set `chart`, `manifests` or `images`.");
      return Optional.empty();
    }
    reject(entries, List.of("values", "secretValues"), "a chart or a built-in add-on");
    return isOwn
        ? entries.get("manifests").flatMap(this::manifestList)
        : Optional.of(new AddonSource.None());
  }

  private void reject(Section entries, List<String> keys, String owner) {
    keys.stream()
        .flatMap(key -> entries.get(key).stream())
        .forEach(value ->
            yaml.error(
                ClusterFileError.ADDON_KEY_MISPLACED,
                value,
                "this key is only for " + owner,
                "Remove the key."));
  }

  private Optional<AddonSource> chart(Value addon, Value chart, Section entries) {
    Optional<String> text = yaml.text(chart);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    boolean isOci = text.get().startsWith("oci://");
    if (!isOci && !entries.has("repo")) {
      if (text.get().contains("://")) {
        yaml.error(
            ClusterFileError.INVALID_URL,
            chart,
            "must be an oci:// URL, a path or a chart name",
            "For a chart repository, put its URL in `repo` and the name of the chart in `chart`.");
        return Optional.empty();
      }
      reject(entries, DOWNLOAD_KEYS, "a chart from a repository (`repo`) or a registry (oci://)");
      return fields
          .path(chart, " For a chart from a repository, also set `repo` and `version`.")
          .map(AddonSource.LocalChart::new);
    }
    if (isOci) {
      reject(entries, List.of("repo"), "a chart that is not an oci:// URL");
      fields.url(chart, "oci", "oci://registry.example.com/charts/web");
    } else if (!text.get().matches("\\w[\\w.-]*")) {
      yaml.error(
          ClusterFileError.INVALID_NAME,
          chart,
          "\"" + text.get() + "\" is not the name of a chart",
          "Write the name without a repository prefix, for example `chart: cert-manager`.");
    }
    Optional<URI> repository =
        entries
            .get("repo")
            .flatMap(value -> fields.url(value, "https?|oci", "https://charts.example.com"));
    Optional<URI> registry = repository.filter(url -> url.getScheme().equals("oci"));
    String name =
        registry.map(url -> url.toString().replaceFirst("/*$", "/")).orElse("") + text.get();
    Optional<UpstreamSpec.Login> login = fields.login(addon, entries, "REGISTRY_PASSWORD");
    Optional<Path> ca = entries.get("ca").flatMap(fields::file);
    return entries
        .required(addon, "version", "1.2.0")
        .flatMap(this::version)
        .map(version ->
            new AddonSource.RemoteChart(
                name, repository.filter(_ -> registry.isEmpty()), version, login, ca));
  }

  private Optional<String> version(Value value) {
    return yaml.text(
        value,
        EXACT_VERSION.asMatchPredicate(),
        ClusterFileError.INVALID_VERSION,
        text -> "\"" + text + "\" is not an exact chart version",
        "Specify all three numbers, such as 1.2.0. Version ranges are not supported.");
  }

  private Optional<AddonSource> manifestList(Value value) {
    List<Value> items = fields.oneOrMore(value);
    if (items.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          value,
          "must not be empty",
          "Add a path, or delete the add-on.");
    }
    List<AddonSource> parts = items.stream().flatMap(item -> manifests(item).stream()).toList();
    return parts.size() > 1
        ? Optional.of(new AddonSource.ManifestList(parts))
        : parts.stream().findFirst();
  }

  private Optional<AddonSource> manifests(Value value) {
    if (!(value.node() instanceof MappingNode)) {
      return fields
          .path(value, " To download manifests, use {url: URL, sha256: DIGEST}.")
          .map(AddonSource.LocalManifests::new);
    }
    Section entries = Section.of(yaml, value, AddonKeys.DOWNLOAD);
    String example = "https://example.com/web.yaml";
    Optional<URI> url =
        entries.required(value, "url", example).flatMap(it -> fields.url(it, "https?", example));
    return entries
        .required(value, "sha256", "DIGEST")
        .flatMap(_ -> entries.text("sha256"))
        .flatMap(digest ->
            url.map(it -> new AddonSource.RemoteManifests(it, digest.toLowerCase(Locale.ROOT))));
  }

  private List<AddressRange> addresses(Value addon, Section entries) {
    List<AddressRange> ranges = new ArrayList<>();
    Optional<Value> list = entries.required(addon, "addresses", "[192.0.2.100-192.0.2.120]");
    if (list.isPresent()
        && list.get().node() instanceof SequenceNode items
        && items.getValue().isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          list.get(),
          "must not be empty",
          "Add at least one address range.");
    }
    for (Value item : list.map(yaml::items).orElse(List.of())) {
      Optional<AddressRange> range =
          yaml.parsed(
              item,
              AddressRange::parse,
              ClusterFileError.INVALID_ADDRESS,
              text -> "\"" + text + "\" is not an address range",
              "Use one address, a network in CIDR notation, or FIRST-LAST with two complete"
                  + " addresses and the lower one first.");
      range
          .flatMap(it -> conflict(it, ranges))
          .ifPresent(other ->
              yaml.error(
                  ClusterFileError.NETWORKS_OVERLAP,
                  item,
                  "the range overlaps " + other,
                  "List only addresses that nothing else uses."));
      range.ifPresent(ranges::add);
    }
    return ranges;
  }

  private Optional<String> conflict(AddressRange range, List<AddressRange> earlier) {
    return Stream.of(
            nodes.stream()
                .filter(node -> range.contains(node.address()))
                .map(node -> "the address of node " + node.name()),
            overlapping(range, network.pods(), "the pod network "),
            overlapping(range, network.services(), "the Service network "),
            earlier.stream().filter(range::overlaps).map(other -> "the range " + other))
        .flatMap(Function.identity())
        .findFirst();
  }

  private static Stream<String> overlapping(AddressRange range, Networks networks, String name) {
    return networks
        .of(range.first().isIpv6())
        .filter(cidr -> range.overlaps(AddressRange.of(cidr)))
        .map(cidr -> name + cidr)
        .stream();
  }
}
