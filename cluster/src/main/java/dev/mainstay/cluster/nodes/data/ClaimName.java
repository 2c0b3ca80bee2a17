package dev.mainstay.cluster.nodes.data;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A PersistentVolumeClaim, which users write as {@code NAMESPACE/NAME}. */
public record ClaimName(String namespace, String name) {
  private static final Pattern FORM =
      Pattern.compile(
          "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?/(?!.*([.-][.]|[.]-))[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");

  /** Throws {@link Failure.Usage} if {@code text} is not such a name. */
  public static ClaimName parse(String text) {
    if (!isValid(text)) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "\"" + text + "\" is not the namespace and name of a claim",
          Message.of("Write NAMESPACE/CLAIM, as %s shows it.", mainstay("volumes list")));
    }
    String[] parts = text.split("/", 2);
    return new ClaimName(parts[0], parts[1]);
  }

  public static boolean isValid(String text) {
    return FORM.matcher(text).matches();
  }

  public static ClaimName of(LocalVolume volume) {
    return new ClaimName(volume.namespace(), volume.claimName());
  }

  /** {@code claim} is the metadata of a claim, or a reference to it. */
  public static ClaimName of(Metadata claim) {
    return new ClaimName(claim.namespace(), claim.name());
  }

  /** The claims that {@code pod} uses. */
  public static List<ClaimName> usedBy(Pod pod) {
    return pod.spec().volumes().stream()
        .flatMap(volume -> volume.claim().stream())
        .map(name -> new ClaimName(pod.metadata().namespace(), name))
        .toList();
  }

  public static String join(Collection<ClaimName> claims) {
    return claims.stream().map(ClaimName::toString).collect(Collectors.joining(", "));
  }

  public String path() {
    return ApiKind.CLAIM.path(namespace, name);
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
