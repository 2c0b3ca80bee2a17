package dev.mainstay.features.addons.builtin;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.model.provider.NodeGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * The chart of a built-in add-on for one cluster.
 *
 * @param files the text of each file by its path in the chart
 * @param values what the cluster file implies; the user's own values override these
 * @param prerequisites YAML with its namespace and its CRDs
 */
public record BuiltInChart(Map<String, String> files, String values, String prerequisites) {
  public BuiltInChart {
    files = Map.copyOf(files);
  }

  /**
   * The chart of {@code source}.
   *
   * @param spec with the settings that its profile adds
   * @throws Failure.InvalidFile if the add-on cannot work in this cluster
   */
  public static BuiltInChart of(
      AddonSource.BuiltIn source, ClusterSpec spec, AddonSupply.PackContents pack)
      throws IOException {
    BuiltInAddon addon = source.addon();
    long schedulable = NodeGroups.leastSchedulable(spec);
    Map<String, Object> values = new TreeMap<>();
    values.put("images", new TreeMap<>(pack.images()));
    if (schedulable == 0) {
      values.put(
          "tolerations",
          List.of(
              new TreeMap<>(
                  Map.of("key", "node-role.kubernetes.io/control-plane", "effect", "NoSchedule"))));
    }
    int replicas = (schedulable == 0 ? spec.masters().size() : schedulable) > 1 ? 2 : 1;
    values.putAll(
        switch (addon) {
          case METRICS_SERVER -> {
            requireServingCertificates(spec);
            yield Map.of("replicas", replicas);
          }
          case LOCAL_STORAGE -> Map.of();
          case LOAD_BALANCER ->
              Map.of(
                  "addresses",
                  source.addresses().stream().map(AddressRange::toString).toList(),
                  "endpoint",
                  new TreeMap<>(
                      Map.of(
                          "host",
                          spec.domain().endpointName(),
                          "port",
                          ClusterSpec.ENDPOINT_PORT)));
          case INGRESS -> IngressValues.of(spec, replicas);
        });
    boolean isPrivileged =
        addon == BuiltInAddon.LOCAL_STORAGE
            || addon == BuiltInAddon.LOAD_BALANCER
            || source.ingress().expose().isPresent();
    return new BuiltInChart(
        Map.of(
            "Chart.yaml",
            "apiVersion: v2\nname: " + addon.word() + "\nversion: 0.0.0\n",
            "values.yaml",
            resource(addon.word() + "/values.yaml"),
            "values.schema.json",
            resource(addon.word() + "/values.schema.json"),
            "templates/objects.yaml",
            objects(addon, spec),
            "templates/_common.tpl",
            resource("common.tpl")),
        JsonMapper.shared().writeValueAsString(values),
        (isPrivileged ? privilegedNamespace(addon.namespace()) : "")
            + (pack.crds().isPresent() ? Files.readString(pack.crds().get()) : ""));
  }

  /** A condition in the template would also change the chart of clusters without the feature. */
  static String objects(BuiltInAddon addon, ClusterSpec spec) {
    String objects =
        resource(addon.word() + "/objects.yaml")
            .replace(
                "\"@TEARDOWN@\"",
                JsonMapper.shared()
                    .writeValueAsString(Scripts.resource("volumes/disks/teardown.sh")));
    if (addon == BuiltInAddon.LOCAL_STORAGE && VolumeBackupKeys.of(spec).isPresent()) {
      return objects + resource("local-storage/backups.yaml");
    }
    if (addon == BuiltInAddon.INGRESS && IngressSpec.of(spec).https().isPresent()) {
      return objects + resource("ingress/acme.yaml") + resource("ingress/domains.yaml");
    }
    if (addon != BuiltInAddon.LOAD_BALANCER || !spec.get(FailoverKeys.FAILOVER).isFast()) {
      return objects;
    }
    return objects.replace(
            "configMap: {name: metallb-excludel2}",
            "projected: {sources: [{configMap: {name: metallb-excludel2}}, {configMap: {name:"
                + " metallb-memberlist, items: [{key: config.json, path:"
                + " memberlist/config.json}]}}]}")
        + resource("load-balancer/memberlist.yaml");
  }

  private static String privilegedNamespace(String name) {
    return """
    apiVersion: v1
    kind: Namespace
    metadata:
      name: %s
      labels: {pod-security.kubernetes.io/enforce: privileged, pod-security.kubernetes.io/warn: privileged, pod-security.kubernetes.io/audit: privileged}
    ---
    """
        .formatted(name);
  }

  private static void requireServingCertificates(ClusterSpec spec) {
    if (!Boolean.TRUE.equals(spec.settings().kubelet().get("serverTLSBootstrap"))) {
      throw new Failure.InvalidFile(
          BuiltInError.KUBELET_CERTIFICATES_REQUIRED,
          "addons.metrics-server: metrics-server verifies the kubelets, but the kubelets of this"
              + " cluster sign their own certificates",
          "Nothing was changed. Set `profile: baseline` in the cluster file, so that the kubelets"
              + " get certificates from the cluster CA.");
    }
  }

  private static String resource(String name) {
    return Scripts.resource("addons/builtin/" + name);
  }
}
