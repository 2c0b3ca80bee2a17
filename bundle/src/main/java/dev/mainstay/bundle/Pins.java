package dev.mainstay.bundle;

import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/**
 * The pinned versions of all components that go with one Kubernetes version.
 *
 * <p>They are resources in the directory {@code pins}. {@code versions} lists the Kubernetes
 * versions, and {@code vX.Y.Z.json} lists the component versions for one of them. {@code
 * COMPONENT-VERSION/} has the {@code go.mod} and {@code go.sum} that pin every module of a
 * component by checksum. Adding a version only requires adding files there. Any other patch release
 * uses the pins of the nearest pinned release of its minor version.
 *
 * @param kubernetes the Kubernetes version
 * @param modules the version of each Go component that a build compiles, by name
 * @param images the tags that kubeadm expects for images that are versioned separately from
 *     Kubernetes
 * @param releases the upstream release of each component whose release number differs from its
 *     module version
 * @param overrides the versions that the cluster file sets, by component
 * @param templates for each component whose version has no go.mod, the version whose go.mod is used
 */
public record Pins(
    KubernetesVersion kubernetes,
    Map<String, String> modules,
    Map<String, String> images,
    Map<String, String> releases,
    Map<String, String> overrides,
    Map<String, String> templates) {
  /**
   * Raised when the code puts other things into a bundle, or in another form, from the same pins:
   * bundles made before are then made anew.
   */
  private static final String RECIPE = "7";

  /** Like {@link #RECIPE}, for changes that affect only the images that Mainstay builds. */
  private static final String IMAGE_RECIPE = "2";

  private static final String FOLDER = "pins/";

  public Pins {
    modules = Map.copyOf(modules);
    images = Map.copyOf(images);
    releases = Map.copyOf(releases);
    overrides = Map.copyOf(overrides);
    templates = Map.copyOf(templates);
  }

  /** The Kubernetes versions that have pins, oldest first. */
  public static List<KubernetesVersion> versions() {
    return text("versions")
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .map(line -> KubernetesVersion.parse(line).orElseThrow())
        .sorted()
        .toList();
  }

  /** The pins of {@code version}; empty if its minor version is not supported. */
  static Optional<Pins> find(KubernetesVersion version) {
    List<KubernetesVersion> minor =
        versions().stream()
            .filter(one -> one.major() == version.major() && one.minor() == version.minor())
            .toList();
    if (minor.isEmpty()) {
      return Optional.empty();
    }
    KubernetesVersion nearest =
        minor.reversed().stream()
            .filter(one -> one.compareTo(version) <= 0)
            .findFirst()
            .orElse(minor.getFirst());
    PinsFile file =
        JsonMapper.shared().readValue(resource(nearest.tag() + ".json"), PinsFile.class);
    return Optional.of(
        new Pins(version, file.modules(), file.images(), file.releases(), Map.of(), Map.of())
            .with("kubernetes", version.toString()));
  }

  /**
   * The pins of {@code version}.
   *
   * @throws BundleException if its minor version is not supported
   */
  public static Pins of(KubernetesVersion version) {
    return find(version)
        .orElseThrow(() ->
            new BundleException(
                BundleError.BUNDLE_VERSION_UNSUPPORTED,
                "Kubernetes " + version,
                "this Mainstay release does not support that minor version",
                "Choose a version from 1."
                    + versions().getFirst().minor()
                    + " to 1."
                    + versions().getLast().minor()
                    + "."));
  }

  /** These pins with the cluster file's {@code upstream.versions}. */
  public Pins overriding(Map<String, String> versions) {
    Pins pins = new Pins(kubernetes, modules, images, releases, versions, templates);
    for (Map.Entry<String, String> version : versions.entrySet()) {
      pins = pins.with(version.getKey(), version.getValue());
    }
    return pins;
  }

  /** These pins with another version of one component. */
  public Pins with(String component, String version) {
    if (module(component).equals(version)) {
      return this;
    }
    Map<String, String> otherModules = new TreeMap<>(modules);
    otherModules.put(component, version);
    Map<String, String> otherTemplates = new TreeMap<>(templates);
    otherTemplates.putIfAbsent(component, module(component));
    return new Pins(kubernetes, otherModules, images, releases, overrides, otherTemplates);
  }

  /** Whether Mainstay has pinned exactly this version of {@code component}. */
  public boolean isPinned(String component) {
    return !templates.containsKey(component);
  }

  /** The version of the Go component {@code name}, without a leading {@code v}. */
  public String module(String name) {
    return pinned(modules, name);
  }

  /** The tag of the image {@code name}. */
  public String image(String name) {
    return pinned(images, name);
  }

  /** Upstream's release number of {@code name}, without a leading {@code v}. */
  public String release(String name) {
    return releases.containsKey(name) ? pinned(releases, name) : module(name);
  }

  /** Of a version that is not {@linkplain #isPinned pinned}, it still needs {@code go mod tidy}. */
  public byte[] goMod(String component) {
    String template = template(component);
    String text = text(component + "-" + template + "/go.mod");
    if (!isPinned(component)) {
      text =
          text.replaceAll(
              "(/" + component + "(/v\\d+)? v)" + Pattern.quote(template) + "\\b",
              "$1" + module(component));
      if (component.equals("kubernetes")) {
        // Its libraries are released as 0.MINOR.PATCH.
        text =
            text.replaceAll(
                "(=> k8s.io/\\S+ v0\\.)\\S+", "$1" + kubernetes.minor() + "." + kubernetes.patch());
      }
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public byte[] goSum(String component) {
    return resource(component + "-" + template(component) + "/go.sum");
  }

  private String template(String component) {
    return templates.getOrDefault(component, module(component));
  }

  /** The text of a file among the pins, such as {@code helm-4.3.3/go.mod}. */
  public static String text(String path) {
    return new String(resource(path), StandardCharsets.UTF_8);
  }

  /** The rows of a text file among the pins; the last column may contain spaces. */
  static List<List<String>> table(String name, int columns) {
    return text(name)
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> List.of(line.split(" ", columns)))
        .toList();
  }

  /**
   * Sixteen hexadecimal digits over all that decides what a bundle from {@code source} for hosts of
   * {@code architecture} holds. It covers the digest of packed host tools, and otherwise their
   * minimum versions.
   */
  public String key(Source source, Architecture architecture) {
    return key(
        source, architecture, HostToolPins.ofThisProgram().fingerprint(source, architecture));
  }

  /** The same for the host tools with the fingerprint {@code tools}. */
  String key(Source source, Architecture architecture, String tools) {
    StringBuilder all = new StringBuilder("recipe " + RECIPE + " " + source.word() + "\n");
    if (architecture != Architecture.AMD64) {
      all.append(architecture).append('\n');
    }
    all.append(kubernetes).append('\n');
    all.append(new TreeMap<>(images)).append('\n');
    all.append(tools).append('\n');
    for (var module : new TreeMap<>(modules).entrySet()) {
      all.append(module).append('\n');
      if (source == Source.BUILD) {
        all.append(Digests.of(goMod(module.getKey()))).append('\n');
        all.append(Digests.of(goSum(module.getKey()))).append('\n');
      }
    }
    if (source == Source.FETCH) {
      all.append(new TreeMap<>(releases)).append('\n');
    } else {
      all.append("images " + IMAGE_RECIPE + "\n");
    }
    return Digests.of(all.toString().getBytes(StandardCharsets.UTF_8)).substring(0, 16);
  }

  private String pinned(Map<String, String> versions, String name) {
    String version = versions.get(name);
    if (version == null) {
      throw new IllegalStateException(
          "Mainstay does not know which version of "
              + name
              + " belongs to Kubernetes "
              + kubernetes);
    }
    return version;
  }

  private record PinsFile(
      Map<String, String> modules, Map<String, String> images, Map<String, String> releases) {}

  private static byte[] resource(String path) {
    try (InputStream in = Pins.class.getResourceAsStream(FOLDER + path)) {
      if (in == null) {
        throw new IllegalStateException("Mainstay was built without " + FOLDER + path);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new IllegalStateException("cannot read " + FOLDER + path + " of Mainstay itself", e);
    }
  }
}
