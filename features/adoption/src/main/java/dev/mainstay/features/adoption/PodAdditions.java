package dev.mainstay.features.adoption;

import dev.mainstay.model.HostVolume;
import dev.mainstay.model.PodSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Describes the environment, resources and volumes that the owner added to a static pod. */
final class PodAdditions {
  private PodAdditions() {}

  /** The component's entry in {@code staticPods}, with the volumes that are {@code mounted}. */
  static Map<String, Object> of(
      KubeadmHost master, String component, List<HostVolume> mounted, Findings findings) {
    PodManifest actual = master.manifest(component);
    JsonNode defaults = master.defaultManifest(component).container();
    ObjectNode pod = JsonMapper.shared().createObjectNode();
    for (JsonNode variable : actual.container().path("env")) {
      String name = variable.path("name").asString("");
      // Mainstay has set this variable in a released cluster.
      if (component.equals(PodManifest.ETCD) && name.equals("NODE_NAME")) {
        continue;
      }
      if (PodSettings.isSecret(name, variable.path("value").asString(""))) {
        findings.refuse(
            "masters",
            "the variable %s of %s looks like a secret, which the cluster file must not contain"
                .formatted(name, component),
            "Remove the variable from the manifest on each master. Put the secret in a file,"
                + " and mount that file.");
      } else {
        pod.withArrayProperty("env").add(variable);
      }
    }
    JsonNode resources = actual.container().path("resources");
    if (!Documents.areSame(resources, defaults.path("resources"))) {
      ObjectNode own = pod.putObject("resources");
      resources.properties().forEach(group -> own.set(group.getKey(), group.getValue().deepCopy()));
      // Kubernetes uses the limit for a missing request, whereas kubeadm would add its default.
      for (String name : defaults.at("/resources/requests").propertyNames()) {
        if (!resources.path("requests").has(name)) {
          own.withObjectProperty("requests")
              .put(name, resources.path("limits").path(name).asString("0"));
        }
      }
    }
    List<HostVolume> all = actual.volumes();
    Set<JsonNode> names = new HashSet<>();
    for (HostVolume volume : mounted) {
      JsonNode mount = actual.container().path("volumeMounts").path(all.indexOf(volume));
      pod.withArrayProperty("volumeMounts").add(mount);
      names.add(mount.path("name"));
    }
    actual
        .pod()
        .at("/spec/volumes")
        .valueStream()
        .filter(volume -> names.contains(volume.path("name")))
        .forEach(volume -> pod.withArrayProperty("volumes").add(volume));
    return Documents.overrides(pod, JsonMapper.shared().missingNode());
  }
}
