package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.objects.LiveObject;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.file.PodEncryptionKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The ConfigMap from which a node that was off learns its peers, and the permission to read it. */
final class PeerObjects implements ObjectGroup {

  private static final List<KubeObject> OBJECTS =
      LiveObject.declaredIn(Scripts.resource("network/wireguard/objects.yaml"));
  private static final ApiRequest LIST = LiveObject.read(OBJECTS.getLast());

  @Override
  public String name() {
    return "wireguard";
  }

  @Override
  public String harm(KubeObject object) {
    return "a node that was off cannot learn the keys of new nodes";
  }

  @Override
  public List<KubeObject> declared() {
    return OBJECTS;
  }

  /** {@link PeerAction.Store} creates them together with the list. */
  @Override
  public List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    return PodEncryptionKey.usesHostTunnel(spec) && live.object(LIST).isPresent()
        ? OBJECTS.subList(0, OBJECTS.size() - 1)
        : List.of();
  }

  /** The list in the ConfigMap, which has no peers if that is missing; empty if it is unknown. */
  static Optional<PeerList> stored(ClusterFacts facts) {
    ApiResponse response = facts.api().map(ClusterApi::objects).orElse(ApiResponses.NONE).to(LIST);
    return response.isNotFound()
        ? Optional.of(PeerList.EMPTY)
        : response.object().map(map -> PeerList.parse(Fields.text(map, "/data/peers")));
  }

  /** The list comes last, because plans look only for it. */
  static List<ApiRequest> store(PeerList list) {
    ObjectNode map = (ObjectNode) OBJECTS.getLast().tree().deepCopy();
    map.putObject("data").put("peers", list.text());
    return Stream.concat(
            OBJECTS.stream().limit(OBJECTS.size() - 1), Stream.of(OBJECTS.getLast().with(map)))
        .map(object ->
            ApiRequest.patch(LiveObject.read(object).path(), "apply-patch+yaml", object.tree())
                .with("fieldManager", "mainstay")
                .with("force", "true"))
        .toList();
  }

  static List<ApiRequest> delete() {
    return OBJECTS.stream()
        .map(object -> ApiRequest.delete(LiveObject.read(object).path()))
        .toList();
  }
}
