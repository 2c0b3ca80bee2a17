package dev.mainstay.model.file;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Address;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.CertificateSpec.Renewal;
import dev.mainstay.model.ClusterFile.Decoded;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.Domain;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.HostNames;
import dev.mainstay.model.HostSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NameResolver;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeNaming;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.OptOut;
import dev.mainstay.model.PoolSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.References;
import dev.mainstay.model.SecuritySpec;
import dev.mainstay.model.UpgradeSpec;
import dev.mainstay.model.components.ManagedSettings;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import dev.mainstay.model.yaml.FileLimits;
import dev.mainstay.model.yaml.StrayCharacters;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Mutable: reads one cluster file. Programs call it through {@code ClusterFile}. */
public final class ClusterReader {
  // a /24, which kubeadm gives each node, without its own two addresses and that of the bridge
  private static final int ADDRESSES_OF_NODE = 253;

  private static final Pattern VERSION_WITH_SUFFIX =
      Pattern.compile("v?(\\d+\\.\\d+\\.\\d+)([-+].+)");

  private final YamlFile yaml;
  // where the problems of kubelet's settings go
  private final YamlFile componentYaml;
  private final Source source;
  private final NamedAddresses named;
  private final Map<NodeName, Value> nodeValues = new LinkedHashMap<>();

  /**
   * The text of a cluster file and its location.
   *
   * @param isOnDisk whether the files that it refers to are checked
   */
  private record Source(String text, Path file, References references, boolean isOnDisk) {}

  private ClusterReader(
      YamlFile yaml, YamlFile componentYaml, Source source, NamedAddresses named) {
    this.yaml = yaml;
    this.componentYaml = componentYaml;
    this.source = source;
    this.named = named;
  }

  /**
   * Reads {@code file}, and checks the files that it refers to.
   *
   * @param mustResolve whether a node name without an address is an error or only a warning
   */
  public static Decoded read(
      Path file, References references, NameResolver resolver, boolean mustResolve) {
    try {
      return YamlText.read(file, FileLimits.MAX_BYTES)
          .map(text -> decode(new Source(text, file, references, true), resolver, mustResolve))
          .orElseGet(() ->
              new Decoded(
                  Optional.empty(),
                  List.of(
                      Problem.error(
                          ClusterFileError.FILE_LIMIT_EXCEEDED,
                          file.toString(),
                          FileLimits.TOO_LARGE,
                          ""))));
    } catch (NoSuchFileException missing) {
      throw new Failure.InvalidFile(
          ClusterFileError.CLUSTER_FILE_NOT_FOUND,
          file + " does not exist",
          Message.of(
              "Specify the cluster file with `-f FILE`, or a playground with `--playground NAME`."
                  + " To create a cluster file, run %s.",
              mainstay("init")));
    } catch (CharacterCodingException binary) {
      throw new Failure.InvalidFile(
          ClusterFileError.CLUSTER_FILE_UNREADABLE,
          file + " is not UTF-8 text",
          "Save the file as UTF-8.");
    } catch (IOException unreadable) {
      throw new Failure.InvalidFile(
          ClusterFileError.CLUSTER_FILE_UNREADABLE,
          file + " cannot be read: " + FileErrors.reason(unreadable),
          "Check the path and the permissions of the file.");
    }
  }

  /** Reads {@code text} without checking the files that it refers to. */
  public static Decoded decode(String text, Path file, Path home) {
    return decode(
        new Source(text, file, References.local(file, home), false), NameResolver.SYSTEM, true);
  }

  private static Decoded decode(Source source, NameResolver resolver, boolean mustResolve) {
    Decoded written = decode(source, NamedAddresses.UNRESOLVED);
    if (written.spec().isEmpty()) {
      return withStrayCharacters(source, written);
    }
    List<NameResolver.Query> queries = NamedAddresses.queries(written.spec().get());
    return queries.isEmpty()
        ? written
        : decode(
            source,
            new NamedAddresses(
                resolver.resolve(written.spec().get().name(), queries), mustResolve));
  }

  /** The problems of a file with errors, explained by its stray characters where those matter. */
  private static Decoded withStrayCharacters(Source source, Decoded written) {
    if (source.text().chars().allMatch(character -> character < 0x80)) {
      return written;
    }
    StrayCharacters stray = StrayCharacters.in(source.file().toString(), source.text());
    Decoded meant =
        decode(
            new Source(stray.meant(), source.file(), source.references(), source.isOnDisk()),
            NamedAddresses.UNRESOLVED);
    if (meant.problems().equals(written.problems())) {
      return written;
    }
    return new Decoded(
        Optional.empty(),
        YamlFile.inLineOrder(
            Stream.concat(stray.problems().stream(), meant.problems().stream()).toList()));
  }

  private static Decoded decode(Source source, NamedAddresses named) {
    YamlFile yaml = new YamlFile(source.file().toString());
    return new ClusterReader(yaml, yaml, source, named)
        .decode(new NodeFiles(yaml, source.references()::file)::expand);
  }

  /** Reads a stored configuration, and drops its invalid kubelet and kube-proxy fields. */
  public static Optional<ClusterSpec> decodeStored(String text, Path file, References references) {
    YamlFile components = new YamlFile(file.toString());
    Source source = new Source(text, file, references, false);
    return new ClusterReader(
            new YamlFile(file.toString()), components, source, NamedAddresses.UNRESOLVED)
        // The text comes from the cluster, so it must not make this machine read a node file.
        .decode(UnaryOperator.identity())
        .spec()
        // it stores IP addresses only
        .filter(spec -> NamedAddresses.queries(spec).isEmpty());
  }

  private Decoded decode(UnaryOperator<Section> nodeFiles) {
    Optional<ClusterSpec> spec = yaml.parse(source.text()).flatMap(top -> cluster(top, nodeFiles));
    boolean sound = yaml.problems().stream().noneMatch(Problem::isError);
    return new Decoded(sound ? spec : Optional.empty(), YamlFile.inLineOrder(yaml.problems()));
  }

  private Optional<ClusterSpec> cluster(Value top, UnaryOperator<Section> nodeFiles) {
    Section entries = nodeFiles.apply(Section.of(yaml, top, ClusterKeys.ALL));
    entries.text("apiVersion");
    entries.text("kind");
    Optional<ClusterName> name =
        required(top, entries, "name").flatMap(this::label).map(ClusterName::new);
    Optional<Domain> domain =
        entries.has("domain")
            ? entries.get("domain").flatMap(this::domain)
            : name.map(ClusterName::defaultDomain);
    Optional<KubernetesVersion> version =
        required(top, entries, "kubernetes").flatMap(this::version);
    NodesReader nodesReader = new NodesReader(yaml, source.references(), named, nodeValues);
    required(top, entries, "masters");
    NodesReader.Machines machines = nodesReader.read(entries);
    List<NodeSpec> listed = machines.nodes();
    Fields fields = new Fields(yaml, source.references(), source.isOnDisk());
    Section networkEntries = entries.section("network");
    NetworkSpec network =
        new NetworkReader(yaml, source.references()::file, source.isOnDisk(), nodeValues)
            .read(entries, networkEntries, listed);
    ManagedSettings managed = new ManagedSettings(name.map(ClusterName::value).orElse(""), network);
    EtcdReader.Etcd etcd =
        new EtcdReader(yaml, managed.etcd(), new BackupReader(yaml, fields)).read(entries);
    ComponentSettings settings =
        new SettingsReader(yaml, componentYaml, fields, managed)
            .read(entries, version, etcd.flags());
    PoolsReader poolsReader = new PoolsReader(yaml, componentYaml, fields, version, managed);
    Map<String, PoolSpec> pools = poolsReader.pools(entries);
    List<NodeSpec> nodes =
        nodesReader.withProviderIds(
            listed.stream()
                .map(node ->
                    poolsReader.complete(node, nodesReader.entriesOf(node), pools, settings))
                .toList());
    Map<String, Object> features = entries.features(fields);
    features.putAll(networkEntries.features(fields));
    Section secrets = entries.section("secrets");
    readOptOut(networkEntries, "policies", OptOut.NETWORK_POLICIES, features);
    readOptOut(secrets, "encrypt", OptOut.SECRETS_ENCRYPTION, features);
    HostSpec host = new HostReader(yaml, fields, network).read(entries);
    warnOfTooManyPods(entries, network, settings);
    CertificateSpec certificates = certificates(entries);
    UpgradeSpec upgrade = upgrade(entries);
    DeliverySpec delivery = new DeliveryReader(yaml, fields).read(entries);
    SecuritySpec security = new SecurityReader(yaml).read(entries, secrets);
    List<AddonSpec> addons = new AddonsReader(yaml, fields, nodes, network).read(entries);
    EndpointSpec endpoints = new EndpointKeys(yaml, nodes, network, addons).read(entries);
    List<NodeSpec> spares =
        machines.spares().stream()
            .map(spare -> poolsReader.completeSpare(spare, nodesReader.entriesOf(spare), pools))
            .toList();
    List<NodeSpec> all = Stream.concat(nodes.stream(), spares.stream()).toList();
    nodesReader.refuseLoopback(all);
    NodeNaming naming = entries.choice("nodeNames", NodeNaming.values()).orElse(NodeNaming.FULL);
    Optional<String> adopt = entries.text("adopt").map(text -> text.replace("sha256:", ""));
    domain
        .filter(_ -> naming == NodeNaming.FULL)
        .ifPresent(its -> nodesReader.refuseLongNames(all, its));
    GroupsReader groups = nodesReader.groups();
    groups.refuseScaledMasters(nodes);
    NodeGroups provided =
        new ProviderReader(yaml, fields).read(entries, groups.among(nodes), features);
    List<NodeSpec> members = nodes.stream().filter(node -> !groups.isGroup(node)).toList();
    // A stored configuration has an ID, and lists the members of its groups.
    if (source.isOnDisk()
        || provided.id().isEmpty()
        || members.stream().noneMatch(NodeSpec::isMaster)) {
      groups.refuseListedMembers(all);
      if (yaml.problems().stream().noneMatch(Problem::isError)) {
        members = NodeGroups.mastersFirst(members, provided.placeholders());
      }
    }
    boolean hasMaster = members.stream().anyMatch(NodeSpec::isMaster);
    if (name.isEmpty() || domain.isEmpty() || version.isEmpty() || !hasMaster) {
      return Optional.empty();
    }
    ClusterSpec spec =
        new ClusterSpec(
                name.get(),
                domain.get(),
                version.get(),
                members,
                network,
                settings,
                certificates,
                etcd.backup(),
                upgrade,
                delivery,
                security,
                addons,
                host,
                pools,
                endpoints,
                naming,
                adopt,
                features)
            .withSpares(spares);
    if (source.isOnDisk() && yaml.problems().stream().noneMatch(Problem::isError)) {
      IngressKeys.checkNodes(spec, yaml, entries);
    }
    return Optional.of(spec);
  }

  private Optional<Value> required(Value top, Section entries, String key) {
    Optional<Value> value = entries.get(key);
    if (value.isEmpty() && !(entries.isEmpty() && yaml.problems().size() == 1)) {
      yaml.error(
          ClusterFileError.MISSING_KEY,
          top,
          key + " is missing",
          "Add the key, for example `" + entries.key(key).docs().example() + "`.");
    }
    return value;
  }

  private Optional<String> label(Value value) {
    Optional<String> text = yaml.text(value);
    if (text.isPresent() && !NodeName.isValid(text.get())) {
      NodesReader.notALabel(yaml, value, text.get());
      return Optional.empty();
    }
    return text;
  }

  private Optional<Domain> domain(Value value) {
    Optional<String> name =
        yaml.text(
            value,
            Domain::isValid,
            ClusterFileError.INVALID_NAME,
            text -> "\"" + text + "\" cannot be the DNS domain of nodes",
            "Use a domain such as demo.internal.");
    if (name.isPresent() && Domain.isOfServices(name.get())) {
      yaml.warning(
          ClusterFileError.DOMAIN_CONFLICTS_WITH_SERVICES,
          value,
          "cluster.local is the DNS domain of Kubernetes Services, so pods cannot resolve node"
              + " names in that domain",
          "For a new cluster, choose another domain, such as demo.internal.");
    }
    return name.map(Domain::new);
  }

  private Optional<KubernetesVersion> version(Value value) {
    Optional<String> text = yaml.text(value);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    Optional<KubernetesVersion> version = KubernetesVersion.parse(text.get());
    Matcher suffixed = VERSION_WITH_SUFFIX.matcher(text.get());
    if (suffixed.matches()) {
      yaml.error(
          ClusterFileError.INVALID_VERSION,
          value,
          "\"%s\" has the suffix \"%s\"; Mainstay installs only final upstream releases"
              .formatted(text.get(), suffixed.group(2)),
          "Remove the suffix: " + suffixed.group(1) + ".");
    } else if (version.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_VERSION,
          value,
          "\"" + text.get() + "\" is not a Kubernetes version",
          "Specify the major, minor and patch version, such as " + KubernetesVersion.DEFAULT + ".");
    } else if (!version.get().isSupported()) {
      yaml.error(
          ClusterFileError.UNSUPPORTED_VERSION,
          value,
          "Kubernetes " + version.get() + " is not supported",
          "Choose a version from 1."
              + KubernetesVersion.SUPPORTED_MINORS.getFirst()
              + " to 1."
              + KubernetesVersion.SUPPORTED_MINORS.getLast()
              + ".");
      return Optional.empty();
    }
    return version;
  }

  /** The key's own reader reports an invalid value. */
  private static void readOptOut(
      Section section, String key, OptOut optOut, Map<String, Object> features) {
    section
        .get(key)
        .filter(value ->
            value.node() instanceof ScalarNode word && word.getValue().equalsIgnoreCase("false"))
        .ifPresent(_ -> features.put(optOut.name(), true));
  }

  private void warnOfTooManyPods(Section entries, NetworkSpec network, ComponentSettings settings) {
    if (network.plugin() == NetworkSpec.Plugin.FLANNEL
        && settings.kubelet().get("maxPods") instanceof Integer pods
        && pods > ADDRESSES_OF_NODE) {
      entries
          .get("kubelet")
          .flatMap(kubelet -> yaml.entry(kubelet, "maxPods"))
          .ifPresent(value ->
              yaml.warning(
                  ClusterFileError.MAX_PODS_TOO_HIGH,
                  value,
                  pods
                      + " pods do not fit into a node's /24 pod subnet, which has "
                      + ADDRESSES_OF_NODE
                      + " usable addresses",
                  "Pods beyond that number cannot start. For a new cluster, set maxPods to at most "
                      + ADDRESSES_OF_NODE
                      + "."));
    }
  }

  private CertificateSpec certificates(Section entries) {
    Section its = entries.section("certificates");
    Duration validity = validity(its, "validity", CertificateSpec.DEFAULT.validity());
    Duration caValidity = validity(its, "caValidity", CertificateSpec.DEFAULT.caValidity());
    if (validity.compareTo(caValidity) > 0) {
      its.get("validity")
          .or(() -> its.get("caValidity"))
          .ifPresent(value ->
              yaml.error(
                  ClusterFileError.VALIDITY_EXCEEDS_CA,
                  value,
                  "certificates would be valid for longer than the CAs that sign them",
                  "Set caValidity to a longer duration than validity."));
    }
    List<String> names =
        its.items("certSANs").stream().flatMap(item -> alternativeName(item).stream()).toList();
    Renewal renewal = its.choice("renewal", Renewal.values()).orElse(Renewal.AUTOMATIC);
    return new CertificateSpec(validity, caValidity, names, renewal);
  }

  private Optional<String> alternativeName(Value value) {
    return yaml.text(
        value,
        text ->
            Address.parse(text).isPresent()
                || HostNames.isDnsName(text.replaceFirst("^\\*\\.", "")),
        ClusterFileError.INVALID_ADDRESS,
        text -> "\"" + text + "\" is not a DNS name or an IP address",
        "Use a lower-case name without a port, such as k8s.example.com.");
  }

  private UpgradeSpec upgrade(Section entries) {
    Optional<Value> limit = entries.section("upgrade").get("maxUnavailable");
    return limit
        .flatMap(value ->
            yaml.text(
                value,
                UpgradeSpec::isValid,
                ClusterFileError.INVALID_VALUE,
                text -> "\"" + text + "\" is not a valid number or percentage of workers",
                "Use a number of at least 1, or a percentage such as 10%."))
        .map(UpgradeSpec::new)
        .orElse(UpgradeSpec.DEFAULT);
  }

  private Duration validity(Section its, String key, Duration fallback) {
    Optional<Value> value = its.get(key);
    Optional<String> text = value.flatMap(yaml::text);
    if (value.isEmpty() || text.isEmpty()) {
      return fallback;
    }
    Optional<Duration> duration = GoDuration.parse(text.get());
    if (duration.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_DURATION,
          value.get(),
          GoDuration.whyInvalid(text.get()),
          "Use hours or days, such as 8760h or 365d.");
    } else if (duration.get().compareTo(CertificateSpec.SHORTEST) < 0) {
      yaml.error(
          ClusterFileError.INVALID_DURATION,
          value.get(),
          text.get() + " is too short for a certificate",
          "Use at least " + GoDuration.text(CertificateSpec.SHORTEST) + ".");
    }
    return duration.orElse(fallback);
  }
}
