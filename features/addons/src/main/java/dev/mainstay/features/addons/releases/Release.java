package dev.mainstay.features.addons.releases;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * A Helm release in the cluster.
 *
 * @param revisions its last deployed revision and all later ones, oldest first; never empty
 */
public record Release(List<Revision> revisions) {
  /** The releases in a JSON list of Helm's Secrets, in the order of their first installation. */
  static List<Release> parse(JsonNode list) {
    return KubeObject.itemsOf(list).stream()
        .map(Revision::new)
        .collect(Collectors.groupingBy(Revision::release, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(Release::of)
        // what `helm uninstall --keep-history` leaves behind
        .filter(release -> !release.latest().status().equals("uninstalled"))
        .sorted(Comparator.comparing(release -> release.latest().firstDeployed()))
        .toList();
  }

  private static Release of(List<Revision> all) {
    int deployed =
        all.stream()
            .filter(revision -> revision.status().equals(Revision.DEPLOYED))
            .mapToInt(Revision::number)
            .max()
            .orElse(0);
    return new Release(
        all.stream()
            .filter(revision -> revision.number() >= deployed)
            .sorted(Comparator.comparingInt(Revision::number))
            .toList());
  }

  public ReleaseName name() {
    return latest().release();
  }

  public Revision latest() {
    return revisions.getLast();
  }

  /** The revision with which Helm compares an upgrade. */
  public Revision base() {
    return revisions.getFirst().status().equals(Revision.DEPLOYED)
        ? revisions.getFirst()
        : latest();
  }

  public boolean isDeployed() {
    return latest().status().equals(Revision.DEPLOYED);
  }

  /** Whether Helm was interrupted, or is still running. Helm refuses to upgrade such a release. */
  public boolean isPending() {
    return !isDeployed() && !latest().status().equals("failed");
  }

  /** The objects that it may have created, each in its latest form. */
  public List<KubeObject> objects() {
    Map<ObjectId, KubeObject> objects = new LinkedHashMap<>();
    revisions.forEach(
        revision -> revision.objects().forEach(object -> objects.put(object.id(), object)));
    return List.copyOf(objects.values());
  }
}
