package dev.mainstay.features.volumes;

import dev.mainstay.cluster.nodes.data.ClaimName;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** API objects for tests of volumes. */
public final class VolumeObjects {
  public static final ClaimName CLAIM = new ClaimName("shop", "data");

  private VolumeObjects() {}

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  public static ObjectNode yaml(String text, Object... values) {
    return JsonMapper.shared()
        .valueToTree(
            new Load(LoadSettings.builder().build()).loadFromString(text.formatted(values)));
  }

  public static ObjectNode volume(String node, String path) {
    return yaml(
        """
        metadata:
          name: pv1
          uid: v1
          creationTimestamp: '2027-01-01T00:00:00Z'
          annotations: {pv.kubernetes.io/provisioned-by: rancher.io/local-path}
        spec:
          claimRef: {namespace: shop, name: data, uid: c1}
          persistentVolumeReclaimPolicy: Delete
          storageClassName: local-path
          hostPath: {path: '%s', type: DirectoryOrCreate}
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}]}}
        """,
        path, node);
  }

  public static ObjectNode claim(String annotations) {
    return yaml(
        "{metadata: {namespace: shop, name: data, uid: c1, annotations: {%s}}, spec: {volumeName:"
            + " pv1}}",
        annotations);
  }

  public static ObjectNode node(String name, String labels, String spec) {
    return yaml(
        """
        metadata: {name: %s, labels: {kubernetes.io/hostname: %s, %s}}
        spec: {%s}
        status: {allocatable: {pods: '110', cpu: '2', memory: 4Gi}, conditions: [{type: Ready, status: 'True'}]}
        """,
        name, name, labels, spec);
  }

  /** A ready pod of the StatefulSet db. */
  public static ObjectNode pod(String name, String node, String claim, String spec) {
    return yaml(
        """
        metadata:
          {namespace: shop, name: %s, uid: %s, labels: {app: db}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: s1, controller: true}]}
        spec: {nodeName: '%s', volumes: [{name: data, persistentVolumeClaim: {claimName: %s}}], %s}
        status: {conditions: [{type: Ready, status: 'True'}]}
        """,
        name, name, node, claim, spec);
  }
}
