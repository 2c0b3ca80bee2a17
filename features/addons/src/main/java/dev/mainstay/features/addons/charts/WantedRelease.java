package dev.mainstay.features.addons.charts;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.logs.HiddenValues;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.features.addons.objects.DiffText;
import dev.mainstay.features.addons.objects.FieldChange;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.Release;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.features.addons.releases.Revision;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ChartValues;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Everything that determines the Helm release of one add-on.
 *
 * @param values YAML documents, of which later ones override earlier ones
 * @param secrets the secret values by their path
 * @param prerequisites YAML with the CRDs and namespaces to apply before the chart
 */
public record WantedRelease(
    AddonSpec addon,
    Chart chart,
    List<String> values,
    Map<String, String> secrets,
    String prerequisites) {
  public ReleaseName name() {
    return ReleaseName.of(addon);
  }

  /** Covers the chart, the values and the prerequisites, but not the secrets. */
  public String contentDigest() {
    return contentDigest(chart.digest());
  }

  private String contentDigest(String chartDigest) {
    return HostFile.sha256(
        String.join("\0", chartDigest, String.join("\0", values), prerequisites));
  }

  /** Changes whenever the release has to be upgraded. It is stored only next to the secrets. */
  public String inputs() {
    return inputs(chart.digest());
  }

  private String inputs(String chartDigest) {
    return HostFile.sha256(contentDigest(chartDigest) + secretValues());
  }

  /** Whether {@code release} was completely installed from the same chart and values. */
  public boolean isInstalledAs(Release release) {
    String stored = release.latest().inputs();
    return release.isDeployed()
        && (stored.equals(inputs())
            || (chart instanceof Chart.OnDisk onDisk
                && onDisk
                    .digestWithIgnoredFiles()
                    .map(this::inputs)
                    .filter(stored::equals)
                    .isPresent()));
  }

  /** Whether it consists of plain manifests, which may describe objects that already exist. */
  public boolean isManifests() {
    return chart instanceof Chart.Plain;
  }

  /** A warning for each entry of {@code ignoreFields} that names no field of {@code objects}. */
  public List<Problem> unmatchedIgnores(List<KubeObject> objects) {
    List<Problem> warnings = new ArrayList<>();
    addon
        .ignoreFields()
        .forEach((key, paths) ->
            paths.stream()
                // A release does not store its prerequisites.
                .filter(_ -> !key.matches("(Namespace|CustomResourceDefinition)(/.*)?"))
                .filter(path ->
                    objects.stream()
                        .filter(object ->
                            List.of(
                                    object.id().kind(),
                                    object.id().kind() + "/" + object.id().name())
                                .contains(key))
                        .noneMatch(object -> FieldChange.exists(path, object.tree())))
                .forEach(path ->
                    warnings.add(
                        Problem.warning(
                            ChartError.ADDON_INVALID,
                            addon.key() + ".ignoreFields",
                            "the add-on has no %s with the field %s, so this entry has no effect"
                                .formatted(key, path),
                            "Write the object and the field as a plan shows them, or delete the"
                                + " entry."))));
    return warnings;
  }

  /** The secrets as a values document. */
  String secretValues() {
    ObjectNode document = JsonMapper.shared().createObjectNode();
    new TreeMap<>(secrets)
        .forEach((path, secret) -> set(document, ChartValues.parts(path), 0, secret));
    return document.toString();
  }

  /**
   * {@code node} with {@code secret} at the rest of {@code path}, which starts at {@code depth}.
   */
  private JsonNode set(JsonNode node, List<String> path, int depth, String secret) {
    if (depth == path.size()) {
      return JsonMapper.shared().valueToTree(secret);
    }
    String key = path.get(depth);
    OptionalInt index = ChartValues.index(key);
    if (index.isEmpty()) {
      ObjectNode object =
          node instanceof ObjectNode present ? present : JsonMapper.shared().createObjectNode();
      return object.set(key, set(object.path(key), path, depth + 1, secret));
    }
    ArrayNode list =
        node instanceof ArrayNode present ? present : givenList(path.subList(0, depth));
    while (list.size() <= index.getAsInt()) {
      list.addNull();
    }
    list.set(index.getAsInt(), set(list.path(index.getAsInt()), path, depth + 1, secret));
    return list;
  }

  /** A list in a later document replaces the earlier one, so it has to repeat the other items. */
  private ArrayNode givenList(List<String> path) {
    try {
      return values.stream()
          .flatMap(text -> Manifests.documents(text).stream())
          .map(document -> at(document, path))
          .filter(value -> !value.isMissingNode())
          .reduce((_, later) -> later)
          .filter(JsonNode::isArray)
          .map(ArrayNode.class::cast)
          .orElseGet(JsonMapper.shared()::createArrayNode);
    } catch (Manifests.Invalid invalid) {
      throw LoadAddons.invalid(
          addon, "in the values, " + invalid.getMessage(), "Correct the values.");
    }
  }

  private static JsonNode at(JsonNode document, List<String> path) {
    JsonNode value = document;
    for (String key : path) {
      OptionalInt index = ChartValues.index(key);
      value = index.isPresent() ? value.path(index.getAsInt()) : value.path(key);
    }
    return value;
  }

  /** The counterpart of {@link Revision#secretPaths}, short enough for a label. */
  public String secretPaths() {
    return secrets.isEmpty()
        ? ""
        : HostFile.sha256(String.join("\n", new TreeSet<>(secrets.keySet()))).substring(0, 16);
  }

  /** Its secrets, the values that {@code installed} has at the same paths, and {@code others}. */
  public HiddenValues hidden(Optional<Release> installed, List<String> others) {
    List<String> all = new ArrayList<>(secrets.values());
    all.addAll(others);
    for (Revision revision : installed.map(Release::revisions).orElse(List.of())) {
      secrets
          .keySet()
          .forEach(path -> all.add(at(revision.values(), ChartValues.parts(path)).asString("")));
    }
    return new HiddenValues(all);
  }

  /** Describes changes without the {@link #hidden} values. */
  public DiffText diffText(Optional<Release> installed, Optional<RenderedChart.Context> context) {
    boolean hadOtherSecrets =
        installed.stream()
            .flatMap(release -> release.revisions().stream())
            .map(Revision::secretPaths)
            .anyMatch(paths -> !paths.isEmpty() && !paths.equals(secretPaths()));
    return new DiffText(
        addon.namespace(),
        hidden(installed, context.map(RenderedChart.Context::secrets).orElse(List.of())),
        hadOtherSecrets || context.filter(RenderedChart.Context::isMasked).isPresent());
  }

  @Override
  public String toString() {
    return name().toString();
  }
}
