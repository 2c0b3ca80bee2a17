package dev.mainstay.bundle.image;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The name of an image, normalized as containerd normalizes the name in a pod: {@code nginx} is
 * {@code docker.io/library/nginx:latest}.
 *
 * @param repository with its registry
 * @param digest with the prefix {@code sha256:}; at least one of it and {@code tag} is present
 */
public record ImageName(String repository, Optional<String> tag, Optional<String> digest) {
  private static final String DOCKER_HUB = "docker.io";
  private static final Pattern PARTS =
      Pattern.compile("([^@]+?)(?::(\\w[\\w.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?");
  private static final Pattern REGISTRY =
      Pattern.compile("([a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?|\\[[0-9a-fA-F:]+])(:\\d{1,5})?");
  private static final Pattern COMPONENT = Pattern.compile("[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*");
  private static final int LONGEST = 512;

  public static ImageName tagged(String repository, String tag) {
    return new ImageName(repository, Optional.of(tag), Optional.empty());
  }

  /** Empty if {@code text} is not a valid image reference. */
  public static Optional<ImageName> parse(String text) {
    Matcher parts = PARTS.matcher(text);
    if (text.length() > LONGEST || !parts.matches()) {
      return Optional.empty();
    }
    String name = parts.group(1);
    String first = name.substring(0, Math.max(0, name.indexOf('/')));
    boolean hasRegistry = first.equals("localhost") || first.matches(".*[.:A-Z].*");
    String registry = hasRegistry && !first.equals("index.docker.io") ? first : DOCKER_HUB;
    String path = hasRegistry ? name.substring(first.length() + 1) : name;
    if (!REGISTRY.matcher(registry).matches()
        || !Stream.of(path.split("/", -1)).allMatch(COMPONENT.asMatchPredicate())) {
      return Optional.empty();
    }
    boolean isOfficial = registry.equals(DOCKER_HUB) && !path.contains("/");
    Optional<String> digest = Optional.ofNullable(parts.group(3));
    Optional<String> tag = Optional.ofNullable(parts.group(2));
    return Optional.of(
        new ImageName(
            registry + (isOfficial ? "/library/" : "/") + path,
            tag.isEmpty() && digest.isEmpty() ? Optional.of("latest") : tag,
            digest));
  }

  /** The host of its registry, with the port if the name has one. */
  public String registry() {
    return repository.substring(0, repository.indexOf('/'));
  }

  /** The last component of its repository. */
  public String shortName() {
    return repository.substring(repository.lastIndexOf('/') + 1);
  }

  /** Its digest, or else its tag. containerd ignores the tag of a name that has both. */
  public String version() {
    return digest.or(() -> tag).orElseThrow();
  }

  /** The names under which containerd must know the image: one for the digest, one for the tag. */
  List<ImageName> aliases() {
    return Stream.concat(
            digest.map(_ -> new ImageName(repository, Optional.empty(), digest)).stream(),
            tag.map(its -> tagged(repository, its)).stream())
        .toList();
  }

  @Override
  public String toString() {
    return repository
        + tag.map(its -> ":" + its).orElse("")
        + digest.map(its -> "@" + its).orElse("");
  }
}
