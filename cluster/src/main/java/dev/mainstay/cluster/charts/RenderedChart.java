package dev.mainstay.cluster.charts;

import dev.mainstay.cluster.objects.KubeObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A chart that Helm has rendered on the control machine.
 *
 * @param archive the chart as it is sent to a master, in base64
 * @param objects what the release will contain
 * @param prerequisites the CRDs and namespaces that are applied before the release
 */
record RenderedChart(
    String archive,
    String version,
    List<KubeObject> objects,
    List<KubeObject> hooks,
    List<KubeObject> prerequisites) {
  /** The API versions that its CRDs add, in the form of Helm's {@code --api-versions}. */
  List<String> apiVersions() {
    List<String> versions = new ArrayList<>();
    Stream.concat(prerequisites.stream(), objects.stream())
        .filter(object -> object.id().isCrd())
        .map(crd -> crd.tree().path("spec"))
        .forEach(spec -> {
          for (JsonNode version : spec.path("versions")) {
            String name = spec.path("group").asString("") + "/" + version.path("name").asString("");
            versions.add(name);
            versions.add(name + "/" + spec.path("names").path("kind").asString(""));
          }
        });
    return versions;
  }
}
