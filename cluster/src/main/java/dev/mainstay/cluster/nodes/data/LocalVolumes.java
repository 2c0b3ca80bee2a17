package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.controller.api.PersistentVolume;
import dev.mainstay.controller.api.Selector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the PersistentVolumes that are a directory or a disk of one node. */
public final class LocalVolumes {
  private LocalVolumes() {}

  /**
   * The volumes by the name of their Node. A volume has the name of its claim, if it has one. A CSI
   * volume counts if its affinity has a single value, which can also be a zone.
   */
  public static Map<String, List<String>> byNode(ApiLists api) {
    Map<String, List<String>> byNode = new HashMap<>();
    for (PersistentVolume volume : list(api)) {
      boolean hasOneTerm = volume.affinity().nodeSelectorTerms().size() == 1;
      volume
          .affinity()
          .requirements()
          .map(Selector.Requirement::values)
          .filter(values -> volume.isDirectory() || (hasOneTerm && values.size() == 1))
          .flatMap(List::stream)
          .forEach(node ->
              byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(volume.claimOrName()));
    }
    return byNode;
  }

  /** The name of each volume that Kubernetes erases after its claim is deleted, by that claim. */
  public static Map<ClaimName, String> erasedWithClaims(ApiLists api) {
    Map<ClaimName, String> volumes = new HashMap<>();
    for (PersistentVolume volume : list(api)) {
      if (volume.hasClaim() && !volume.spec().persistentVolumeReclaimPolicy().equals("Retain")) {
        volumes.put(ClaimName.of(volume.spec().claimRef()), volume.metadata().name());
      }
    }
    return volumes;
  }

  private static List<PersistentVolume> list(ApiLists api) {
    return api.items(ApiRequest.get(ApiKind.PERSISTENT_VOLUME.path("")), PersistentVolume.class);
  }
}
