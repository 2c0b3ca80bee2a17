package dev.mainstay.features.addons.releases;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import java.util.Set;

/** The objects that Mainstay never deletes, because users' data would be deleted with them. */
public final class KeptObjects {
  private static final Set<String> CORE_KINDS =
      Set.of("Namespace", "PersistentVolume", "PersistentVolumeClaim");

  private KeptObjects() {}

  /** Whether it stays when its add-on no longer contains it. A chart can also ask for that. */
  public static boolean includes(KubeObject object) {
    return holdsData(object.id())
        || object.annotation("helm.sh/resource-policy").strip().equalsIgnoreCase("keep");
  }

  static boolean holdsData(ObjectId id) {
    return id.isCrd() || (id.group().isEmpty() && CORE_KINDS.contains(id.kind()));
  }

  /** Whether Kubernetes deletes volumes together with {@code object}. */
  public static boolean takesVolumesAlong(KubeObject object) {
    return object.id().is("apps", "StatefulSet")
        && Fields.text(object.tree(), "/spec/persistentVolumeClaimRetentionPolicy/whenDeleted")
            .equals("Delete");
  }
}
