package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.YamlFile.Value;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads cluster files: all problems in one go, each with its line and column, and a cluster only
 * where none of them is an error.
 */
public final class ClusterFile {
  /** The value of {@code apiVersion}. */
  public static final String API_VERSION = "mainstay.dev/v1";

  static final List<String> TOP_KEYS =
      List.of(
          "apiVersion",
          "kind",
          "name",
          "domain",
          "kubernetes",
          "ssh",
          "masters",
          "workers",
          "network",
          "kubelet",
          "apiServer",
          "controllerManager",
          "scheduler",
          "kubeProxy",
          "containerd",
          "certificates",
          "etcd",
          "upgrade",
          "upstream",
          "delivery",
          "artifactMirror");
  // a /24, which kubeadm gives each node, without its own two addresses and that of the bridge
  private static final int ADDRESSES_OF_NODE = 253;

  private static final Pattern VERSION_WITH_SUFFIX =
      Pattern.compile("v?(\\d+\\.\\d+\\.\\d+)([-+].+)");

  static final List<String> CERTIFICATE_KEYS = List.of("validity", "caValidity", "certSANs");
  static final List<String> UPGRADE_KEYS = List.of("maxUnavailable");

  /**
   * What a file came to.
   *
   * @param spec present where no problem is an error
   * @param problems in the file's order
   */
  public record Decoded(Optional<ClusterSpec> spec, List<Problem> problems) {
    public Decoded {
      problems = List.copyOf(problems);
    }
  }

  private final YamlFile yaml;
  // where the problems of kubelet's settings go
  private final YamlFile componentYaml;
  private final Source source;
  private final NamedAddresses named;
  private final Map<NodeName, Value> nodeValues = new LinkedHashMap<>();

  /**
   * The text of a cluster file and where it comes from.
   *
   * @param isOnDisk whether the files that it names are checked
   */
  private record Source(String text, Path file, Path home, boolean isOnDisk) {}

  private ClusterFile(YamlFile yaml, YamlFile componentYaml, Source source, NamedAddresses named) {
    this.yaml = yaml;
    this.componentYaml = componentYaml;
    this.source = source;
    this.named = named;
  }

  /**
   * Reads {@code file}. Nodes that are specified by name are resolved through DNS.
   *
   * @param home the user's home, which {@code ~} in paths stands for
   * @throws Failure.InvalidFile if the file cannot be read at all
   */
  public static Decoded read(Path file, Path home) {
    return read(file, home, NameResolver.SYSTEM);
  }

  /** The same with {@code resolver}, which is only called if the file has no other errors. */
  public static Decoded read(Path file, Path home, NameResolver resolver) {
    return read(file, home, resolver, true);
  }

  /**
   * The same for validation only. A name that cannot be resolved is a warning, and its node gets a
   * placeholder address.
   */
  public static Decoded validate(Path file, Path home, NameResolver resolver) {
    return read(file, home, resolver, false);
  }

  private static Decoded read(Path file, Path home, NameResolver resolver, boolean mustResolve) {
    try {
      return YamlText.read(file, FileLimits.MAX_BYTES)
          .map(text -> decode(new Source(text, file, home, true), resolver, mustResolve))
          .orElseGet(() ->
              new Decoded(
                  Optional.empty(),
                  List.of(Problem.error(file.toString(), FileLimits.TOO_LARGE, ""))));
    } catch (NoSuchFileException missing) {
      throw new Failure.InvalidFile(
          file + " does not exist",
          "name the cluster file with -f FILE, or a playground with --playground NAME. For a new"
              + " cluster: mainstay init");
    } catch (CharacterCodingException binary) {
      throw new Failure.InvalidFile(file + " is not UTF-8 text", "save it as UTF-8");
    } catch (IOException unreadable) {
      throw new Failure.InvalidFile(
          file + " cannot be read: " + unreadable.getMessage(), "check its path and its mode");
    }
  }

  /** Reads {@code text} as the content of {@code file}; files that it names are not looked at. */
  public static Decoded decode(String text, Path file, Path home) {
    return decode(new Source(text, file, home, false), NameResolver.SYSTEM, true);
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
            new Source(stray.meant(), source.file(), source.home(), source.isOnDisk()),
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
    return new ClusterFile(yaml, yaml, source, named).decode();
  }

  /**
   * Reads the description that a cluster has of itself; empty where this version cannot. It may
   * have keys that kubelet or kube-proxy passed over, which are left out: nobody told its user of
   * them.
   */
  public static Optional<ClusterSpec> decodeStored(String text, Path file, Path home) {
    YamlFile components = new YamlFile(file.toString());
    Source source = new Source(text, file, home, false);
    return new ClusterFile(
            new YamlFile(file.toString()), components, source, NamedAddresses.UNRESOLVED)
        .decode()
        .spec()
        // it stores IP addresses only
        .filter(spec -> NamedAddresses.queries(spec).isEmpty());
  }

  private Decoded decode() {
    Optional<ClusterSpec> spec = yaml.parse(source.text()).flatMap(this::cluster);
    boolean sound = yaml.problems().stream().noneMatch(Problem::isError);
    return new Decoded(sound ? spec : Optional.empty(), YamlFile.inLineOrder(yaml.problems()));
  }

  private Optional<ClusterSpec> cluster(Value top) {
    Map<String, Value> entries = yaml.entries(top, TOP_KEYS);
    expect(entries, "apiVersion", API_VERSION);
    expect(entries, "kind", "Cluster");
    Optional<ClusterName> name =
        required(top, entries, "name").flatMap(this::label).map(ClusterName::new);
    Optional<Domain> domain =
        entries.containsKey("domain")
            ? optional(entries, "domain").flatMap(this::domain)
            : name.map(ClusterName::defaultDomain);
    Optional<KubernetesVersion> version =
        required(top, entries, "kubernetes").flatMap(this::version);
    NodesReader nodesReader = new NodesReader(yaml, this::path, named, nodeValues);
    required(top, entries, "masters");
    List<NodeSpec> nodes = nodesReader.read(entries);
    NetworkSpec network =
        new NetworkReader(yaml, this::path, source.isOnDisk(), nodeValues).read(entries, nodes);
    ManagedSettings managed = new ManagedSettings(name.map(ClusterName::value).orElse(""), network);
    EtcdReader.Etcd etcd = new EtcdReader(yaml, managed.etcd()).read(entries);
    ComponentSettings settings =
        new SettingsReader(yaml, componentYaml, this::path, source.isOnDisk(), managed)
            .read(entries, version, etcd.flags());
    warnOfTooManyPods(entries, network, settings);
    CertificateSpec certificates = certificates(entries);
    UpgradeSpec upgrade = upgrade(entries);
    DeliverySpec delivery = new DeliveryReader(yaml, this::path).read(entries);
    nodesReader.refuseLoopback(nodes);
    domain.ifPresent(its -> nodesReader.refuseLongNames(nodes, its));
    boolean hasMaster = nodes.stream().anyMatch(NodeSpec::isMaster);
    if (name.isEmpty() || domain.isEmpty() || version.isEmpty() || !hasMaster) {
      return Optional.empty();
    }
    return Optional.of(
        new ClusterSpec(
            name.get(),
            domain.get(),
            version.get(),
            nodes,
            network,
            settings,
            certificates,
            etcd.backup(),
            upgrade,
            delivery));
  }

  private void expect(Map<String, Value> entries, String key, String wanted) {
    optional(entries, key)
        .ifPresent(value ->
            yaml.text(value)
                .filter(text -> !text.equals(wanted))
                .ifPresent(
                    text -> yaml.error(value, "must be " + wanted + ", not \"" + text + "\"", "")));
  }

  private Optional<Value> required(Value top, Map<String, Value> entries, String key) {
    Optional<Value> value = optional(entries, key);
    if (value.isEmpty() && !(entries.isEmpty() && yaml.problems().size() == 1)) {
      yaml.error(
          top,
          key + " is missing",
          switch (key) {
            case "name" -> "add: name: demo";
            case "kubernetes" -> "add: kubernetes: " + KubernetesVersion.DEFAULT;
            default -> "add at least one: " + key + ": {m1: 192.0.2.11}";
          });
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
    Optional<String> text = yaml.text(value);
    if (text.isPresent() && !Domain.isValid(text.get())) {
      yaml.error(
          value,
          "\"" + text.get() + "\" is not a domain of two or more DNS labels",
          "for example demo.internal");
      return Optional.empty();
    }
    if (text.isPresent() && Domain.isOfServices(text.get())) {
      yaml.warning(
          value,
          "cluster.local is the domain of services inside Kubernetes: pods would not find the"
              + " cluster's names",
          "for a new cluster choose another, for example demo.internal");
    }
    return text.map(Domain::new);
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
          value,
          "\"%s\" has the suffix \"%s\"; Mainstay installs only final upstream releases"
              .formatted(text.get(), suffixed.group(2)),
          "remove the suffix: " + suffixed.group(1));
    } else if (version.isEmpty()) {
      yaml.error(
          value,
          "\"" + text.get() + "\" is not a Kubernetes version",
          "write all three numbers: " + KubernetesVersion.DEFAULT);
    } else if (!version.get().isSupported()) {
      yaml.error(
          value,
          "Kubernetes " + version.get() + " is not supported",
          "supported are 1.%d to 1.%d"
              .formatted(
                  KubernetesVersion.SUPPORTED_MINORS.getFirst(),
                  KubernetesVersion.SUPPORTED_MINORS.getLast()));
      return Optional.empty();
    }
    return version;
  }

  private Path path(String text) {
    Path folder = source.file().toAbsolutePath().normalize().resolveSibling(".");
    return folder.resolve(UserPath.of(text, source.home())).normalize();
  }

  private void warnOfTooManyPods(
      Map<String, Value> entries, NetworkSpec network, ComponentSettings settings) {
    if (network.plugin() == NetworkSpec.Plugin.FLANNEL
        && settings.kubelet().get("maxPods") instanceof Integer pods
        && pods > ADDRESSES_OF_NODE) {
      optional(entries, "kubelet")
          .flatMap(kubelet -> yaml.entry(kubelet, "maxPods"))
          .ifPresent(value ->
              yaml.warning(
                  value,
                  "%d pods do not fit into the /24 of a node, which has addresses for %d"
                      .formatted(pods, ADDRESSES_OF_NODE),
                  "the others never start: for a new cluster set at most " + ADDRESSES_OF_NODE));
    }
  }

  private CertificateSpec certificates(Map<String, Value> entries) {
    Map<String, Value> its =
        optional(entries, "certificates")
            .map(value -> yaml.entries(value, CERTIFICATE_KEYS))
            .orElse(Map.of());
    Duration validity = validity(its, "validity", CertificateSpec.DEFAULT.validity());
    Duration caValidity = validity(its, "caValidity", CertificateSpec.DEFAULT.caValidity());
    if (validity.compareTo(caValidity) > 0) {
      optional(its, "validity")
          .or(() -> optional(its, "caValidity"))
          .ifPresent(value ->
              yaml.error(
                  value,
                  "certificates would outlive the authorities that sign them",
                  "set caValidity above validity"));
    }
    List<String> names = new ArrayList<>();
    for (Value list : optional(its, "certSANs").stream().toList()) {
      for (Value item : yaml.items(list)) {
        yaml.text(item)
            .ifPresent(text -> {
              if (Address.parse(text).isEmpty()
                  && !HostNames.isDnsName(text.replaceFirst("^\\*\\.", ""))) {
                yaml.error(
                    item,
                    "\"" + text + "\" is neither a name nor an IP address",
                    "for example k8s.example.com, in lower case and without a port");
              }
              names.add(text);
            });
      }
    }
    return new CertificateSpec(validity, caValidity, names);
  }

  private UpgradeSpec upgrade(Map<String, Value> entries) {
    Optional<Value> value =
        optional(entries, "upgrade")
            .map(its -> yaml.entries(its, UPGRADE_KEYS))
            .flatMap(its -> optional(its, "maxUnavailable"));
    Optional<String> text = value.flatMap(yaml::text);
    if (text.isEmpty()) {
      return UpgradeSpec.DEFAULT;
    }
    if (!UpgradeSpec.isValid(text.get())) {
      yaml.error(
          value.orElseThrow(),
          "\"" + text.get() + "\" is not a number of workers",
          "write a number from 1 on, or a share: 10%");
      return UpgradeSpec.DEFAULT;
    }
    return new UpgradeSpec(text.get());
  }

  private Duration validity(Map<String, Value> its, String key, Duration fallback) {
    Optional<Value> value = optional(its, key);
    Optional<String> text = value.flatMap(yaml::text);
    if (value.isEmpty() || text.isEmpty()) {
      return fallback;
    }
    Optional<Duration> duration = GoDuration.parse(text.get());
    if (duration.isEmpty()) {
      yaml.error(
          value.get(), GoDuration.whyInvalid(text.get()), "write hours or days: 8760h or 365d");
    } else if (duration.get().compareTo(CertificateSpec.SHORTEST) < 0) {
      yaml.error(
          value.get(),
          text.get() + " is too short for a certificate",
          "at least " + GoDuration.text(CertificateSpec.SHORTEST));
    }
    return duration.orElse(fallback);
  }
}
