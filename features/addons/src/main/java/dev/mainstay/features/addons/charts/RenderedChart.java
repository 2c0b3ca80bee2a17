package dev.mainstay.features.addons.charts;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.features.addons.releases.Hooks;
import dev.mainstay.model.KubernetesVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * A chart that has been rendered on the control machine. Helm installs exactly these objects.
 *
 * @param release the chart's {@code metadata} and default {@code values} under {@code chart}, and
 *     the user's values under {@code config}
 * @param all the objects of the release, and its hooks
 * @param prerequisites the CRDs and namespaces that are applied before the release
 * @param unchecked the chart's archive in base64, if a master still has to check its schema
 */
public record RenderedChart(
    JsonNode release,
    List<KubeObject> all,
    List<KubeObject> prerequisites,
    Optional<String> unchecked,
    Context context) {
  /**
   * What the templates have learned about the cluster.
   *
   * @param revision the number of the latest existing revision, or 0
   * @param secrets the values of the Secrets that they have looked up
   * @param isMasked whether they got placeholders instead of those values
   */
  public record Context(
      KubernetesVersion kubernetes,
      int revision,
      boolean isUpgrade,
      Set<ApiKind> kinds,
      boolean usesLookup,
      List<String> secrets,
      boolean isMasked) {
    @Override
    public String toString() {
      return "revision " + revision;
    }
  }

  public List<KubeObject> objects() {
    return all.stream().filter(object -> object.annotation(Hooks.ANNOTATION).isEmpty()).toList();
  }

  public List<KubeObject> hooks() {
    return all.stream().filter(object -> !object.annotation(Hooks.ANNOTATION).isEmpty()).toList();
  }

  /** A release that has never been deployed is installed again, so that its install hooks run. */
  public String operation() {
    return context.isUpgrade ? "upgrade" : "install";
  }

  public String version() {
    return release.at("/chart/metadata/version").asString("");
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
