package dev.mainstay.model;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One entry of {@code addons}.
 *
 * @param name also the name of its Helm release
 * @param namespace the namespace of its release, and of its objects that do not name one
 * @param images the images to deliver to every node
 * @param isAwaited whether the next add-on waits until its objects are ready
 * @param timeout how long to wait until its objects are ready
 * @param ignoreDrift whether changes that others make to its objects are left alone
 * @param ignoreFields the fields that keep their live values, by {@code KIND} or {@code KIND/NAME}
 * @param serverSideApply false if Helm patches the objects as Helm 3 did
 */
public record AddonSpec(
    String name,
    String namespace,
    AddonSource source,
    ChartValues values,
    List<ImageSource> images,
    boolean isAwaited,
    Duration timeout,
    boolean ignoreDrift,
    Map<String, List<String>> ignoreFields,
    boolean serverSideApply) {
  public static final String DEFAULT_NAMESPACE = "default";
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

  /** The name of the add-on that {@code network.plugin: cilium} implies. */
  public static final String CILIUM = "cilium";

  public AddonSpec {
    images = List.copyOf(images);
    ignoreFields = Overrides.sorted(ignoreFields);
  }

  /** The paths of the ignored fields of one object. */
  public Set<String> ignoredFields(String kind, String objectName) {
    return Stream.of(kind, kind + "/" + objectName)
        .flatMap(key -> ignoreFields.getOrDefault(key, List.of()).stream())
        .collect(Collectors.toSet());
  }

  /** An add-on with the default of every other key. */
  public static AddonSpec of(String name, String namespace, AddonSource source) {
    return new AddonSpec(
        name,
        namespace,
        source,
        ChartValues.NONE,
        List.of(),
        true,
        DEFAULT_TIMEOUT,
        false,
        Map.of(),
        true);
  }

  /** Empty for the user's own add-ons. */
  public Optional<BuiltInAddon> builtIn() {
    return source instanceof AddonSource.BuiltIn builtIn
        ? Optional.of(builtIn.addon())
        : Optional.empty();
  }

  /** Its key in the cluster file, for messages. */
  public String key() {
    return "addons." + name;
  }
}
