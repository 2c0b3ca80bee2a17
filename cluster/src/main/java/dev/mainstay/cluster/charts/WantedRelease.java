package dev.mainstay.cluster.charts;

import dev.mainstay.cluster.objects.HiddenValues;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ChartValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Everything that determines the Helm release of one add-on.
 *
 * @param values YAML documents, of which later ones override earlier ones
 * @param secrets the secret values by their path
 * @param prerequisites YAML with the CRDs and namespaces to apply before the chart
 * @param contentDigest covers the chart, the values and the prerequisites, but not the secrets
 */
record WantedRelease(
    AddonSpec addon,
    Chart chart,
    List<String> values,
    Map<String, String> secrets,
    String prerequisites,
    String contentDigest) {
  ReleaseName name() {
    return ReleaseName.of(addon);
  }

  /** Changes whenever the release has to be upgraded. It is stored only next to the secrets. */
  String inputs() {
    return HostFile.sha256(contentDigest + secretValues());
  }

  /** Whether it consists of plain manifests, which may describe objects that already exist. */
  boolean isManifests() {
    return addon.source() instanceof AddonSource.LocalManifests
        || addon.source() instanceof AddonSource.RemoteManifests;
  }

  /** The secrets as a values document. */
  String secretValues() {
    ObjectNode document = JsonMapper.shared().createObjectNode();
    new TreeMap<>(secrets)
        .forEach((path, secret) -> {
          List<String> keys = ChartValues.parts(path);
          ObjectNode parent = document;
          for (String key : keys.subList(0, keys.size() - 1)) {
            parent = parent.withObjectProperty(key);
          }
          parent.put(keys.getLast(), secret);
        });
    return document.toString();
  }

  /** The counterpart of {@link Revision#secretPaths}, short enough for a label. */
  String secretPaths() {
    return secrets.isEmpty()
        ? ""
        : HostFile.sha256(String.join("\n", new TreeSet<>(secrets.keySet()))).substring(0, 16);
  }

  /** Its secrets, and the values that {@code earlier} revisions had at the same paths. */
  HiddenValues hidden(List<Revision> earlier) {
    List<String> all = new ArrayList<>(secrets.values());
    earlier.forEach(revision ->
        secrets.keySet().forEach(path -> all.add(revision.value(ChartValues.parts(path)))));
    return new HiddenValues(all);
  }

  @Override
  public String toString() {
    return name().toString();
  }
}
