package dev.mainstay.cluster.pipeline;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.model.ClusterSpec;
import java.util.List;

/**
 * API objects that one component needs. The status reports those that are missing or broken, and an
 * apply restores them.
 *
 * <p>Only essential fields are compared: the permissions of a role, the role and the subjects of a
 * binding, the keys and the required values of a ConfigMap, and the address, selector and ports of
 * a Service. Whatever a user has added stays. Of any other kind, only the existence matters.
 */
public interface ObjectGroup {
  /** The component, for problems and step IDs. */
  String name();

  /** What fails without {@code object}, as a clause. */
  String harm(KubeObject object);

  /**
   * Pure: all objects that may be required, in the order of their creation. Each snapshot reads
   * them.
   */
  List<KubeObject> declared();

  /** Pure: the further reads on which {@link #required} depends. */
  default List<ApiRequest> evidence() {
    return List.of();
  }

  /** Pure: the objects that this cluster needs, with only the fields that it needs. */
  List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live);

  /**
   * The complete form of the {@code lost} objects, which are missing or have lost their data. The
   * result may include other objects, and omits those that this method has stored by itself.
   */
  default List<KubeObject> generate(StepContext context, List<KubeObject> lost)
      throws InterruptedException {
    return declared();
  }
}
