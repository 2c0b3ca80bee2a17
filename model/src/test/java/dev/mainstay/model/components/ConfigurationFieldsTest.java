package dev.mainstay.model.components;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFile.Decoded;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigurationFieldsTest {
  private static final String FILE =
      "name: a\nkubernetes: 1.%d.0\nmasters: {m1: 10.0.0.1}\nkubelet: %s\n";

  private static Decoded decode(String kubelet) {
    return decode(36, kubelet);
  }

  private static Decoded decode(int minor, String kubelet) {
    return ClusterFile.decode(
        FILE.formatted(minor, kubelet), Path.of("cluster.yaml"), Path.of("/home/ada"));
  }

  private static Map<String, Object> settings(String kubelet) {
    Decoded decoded = decode(kubelet);
    assertThat(decoded.problems()).isEmpty();
    return decoded.spec().orElseThrow().settings().kubelet();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{maxpods: 200} | 4:11  kubelet.maxpods: unknown key; did you mean \"maxPods\"?",
        "{max-pods: 200} | 4:11  kubelet.max-pods: unknown key; did you mean \"maxPods\"?",
        "{max_pods: 200} | 4:11  kubelet.max_pods: unknown key; did you mean \"maxPods\"?",
        "{MaxPod: 200} | 4:11  kubelet.MaxPod: unknown key; did you mean \"maxPods\"?",
        "{container-log-max-files: 3} | 4:11  kubelet.container-log-max-files: unknown key;"
            + " did you mean \"containerLogMaxFiles\"?",
        "{image-gc-high-threshold: 80} | 4:11  kubelet.image-gc-high-threshold: unknown key;"
            + " did you mean \"imageGCHighThresholdPercent\"?",
        "{banana: 1} | 4:11  kubelet.banana: unknown key",
        "{authentication: {anonymus: {}}} | 4:28  kubelet.authentication.anonymus: unknown key;"
            + " did you mean \"anonymous\"?",
        "{logging: {vmodule: [{verbose: 1}]}} | 4:32  kubelet.logging.vmodule[0].verbose: unknown"
            + " key; did you mean \"verbosity\"?",
        "{maxPods: many} | 4:20  kubelet.maxPods: must be a whole number, not \"many\"",
        "{maxPods: 1.5} | 4:20  kubelet.maxPods: must be a whole number, not \"1.5\"",
        "{maxPods: 3000000000} | 4:20  kubelet.maxPods: must be a whole number, not \"3000000000\"",
        "{maxPods: [200]} | 4:20  kubelet.maxPods: must be a whole number, not a list",
        "{failSwapOn: 1} | 4:23  kubelet.failSwapOn: must be true or false, not \"1\"",
        "{syncFrequency: 1 minute} | 4:26  kubelet.syncFrequency: must be a duration (30s, 5m,"
            + " 1h30m), not \"1 minute\"",
        "{syncFrequency: 60} | 4:26  kubelet.syncFrequency: must be a duration (30s, 5m, 1h30m),"
            + " not \"60\"",
        "{clusterDNS: 10.96.0.10} | 4:23  kubelet.clusterDNS: must be a list, not \"10.96.0.10\"",
        "{evictionHard: {memory.available: ~}} | 4:44  kubelet.evictionHard.memory.available: must"
            + " be text, not \"~\"",
        "{registerWithTaints: [{timeAdded: today}]} | 4:44 "
            + " kubelet.registerWithTaints[0].timeAdded: must be a time",
        "{reservedMemory: [{limits: {memory: much}}]} | 4:46  kubelet.reservedMemory[0].limits"
            + ".memory: must be a quantity (500m, 1Gi), not \"much\"",
        "{evictionHard: 5%} | 4:25  kubelet.evictionHard: must be a mapping",
        "{cgroupDriver: cgroupfs} | 4:25  kubelet.cgroupDriver: cgroupDriver is set by Mainstay"
            + " itself",
        "{kind: Kubelet} | 4:17  kubelet.kind: kind is set by Mainstay itself",
        "200 | 4:10  kubelet: must be a mapping"
      })
  void refusesWhatKubeletWouldPassOverOrNotStartWith(String kubelet, String problem) {
    Decoded decoded = decode(kubelet);
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems())
        .singleElement()
        .satisfies(only -> assertThat(only.toString()).startsWith("cluster.yaml:" + problem));
  }

  @Test
  void namesTheReferenceWhereNoKeyIsNear() {
    assertThat(decode("{banana: 1}").problems())
        .singleElement()
        .satisfies(only ->
            assertThat(only.toString()).hasSizeLessThan(250).contains("kubelet-config.v1beta1"));
  }

  @Test
  void aKeyOfALaterVersionIsRefused() {
    String kubelet = "{memoryReservationPolicy: None}";
    assertThat(decode(36, kubelet).problems()).isEmpty();
    assertThat(decode(35, kubelet).problems())
        .singleElement()
        .satisfies(only ->
            assertThat(only.what())
                .contains(
                    "requires Kubernetes 1.36 or later, but the cluster file specifies 1.35.0"));
  }

  /** Kubernetes reads YAML 1.1, and what it reads so had an effect. */
  @ParameterizedTest
  @ValueSource(strings = {"200", "0xc8", "0310", "0b11001000", "2e2", "+200", "200.0", "2_00"})
  void wholeNumbersAreReadAsKubernetesDoes(String number) {
    assertThat(settings("{maxPods: " + number + "}")).isEqualTo(Map.of("maxPods", 200));
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "no", "No", "off", "OFF", "n", "False"})
  void truthIsReadAsKubernetesDoes(String word) {
    assertThat(settings("{failSwapOn: " + word + "}")).isEqualTo(Map.of("failSwapOn", false));
  }

  @Test
  void textIsTextWhateverItLooksLike() {
    assertThat(settings("{systemReserved: {cpu: 1, memory: 1Gi}, clusterDNS: [10.96.0.10]}"))
        .isEqualTo(
            Map.of(
                "systemReserved",
                Map.of("cpu", "1", "memory", "1Gi"),
                "clusterDNS",
                List.of("10.96.0.10")));
  }

  @Test
  void takesWhatKubeletTakes() {
    assertThat(
            settings(
                """

                  resolvConf: ""
                  syncFrequency: 1m0.5s
                  memoryThrottlingFactor: .9
                  featureGates: {NodeSwap: yes}
                  logging: {flushFrequency: 5000000000, verbosity: 2}
                  registerWithTaints: [{key: a, value: 1, effect: NoSchedule}]
                  reservedMemory: [{numaNode: 0, limits: {memory: 1Gi, hugepages-2Mi: 0x10}}]
                  evictionPressureTransitionPeriod: ~
                  kubeReserved: ~
                """))
        .isEqualTo(
            Map.of(
                "resolvConf", "",
                "syncFrequency", "1m0.5s",
                "memoryThrottlingFactor", 0.9,
                "featureGates", Map.of("NodeSwap", true),
                "logging", Map.of("flushFrequency", 5_000_000_000L, "verbosity", 2),
                "registerWithTaints",
                    List.of(Map.of("key", "a", "value", "1", "effect", "NoSchedule")),
                "reservedMemory",
                    List.of(
                        Map.of(
                            "numaNode",
                            0,
                            "limits",
                            Map.of("memory", "1Gi", "hugepages-2Mi", 16)))));
  }

  @Test
  void mergesMappingsAsKubernetesDoes() {
    assertThat(
            settings(
                """

                  evictionHard: &hard {memory.available: 5%, nodefs.available: 10%}
                  evictionSoft: {<<: *hard, memory.available: 8%}
                """))
        .containsEntry("evictionSoft", Map.of("memory.available", "8%", "nodefs.available", "10%"));
    assertThat(decode("{<<: {maxpods: 200}}").problems())
        .singleElement()
        .satisfies(only -> assertThat(only.toString()).contains("4:16  kubelet.maxpods: unknown"));
  }

  @Test
  void ofAStoredDescriptionOnlyWhatTookEffectCounts() {
    String stored =
        FILE.formatted(36, "{maxpods: 200, failSwapOn: 'no'}\nkubeProxy: {mod: nftables}");
    assertThat(ClusterFile.decodeStored(stored, Path.of("cluster.yaml"), Path.of("/")))
        .get()
        .satisfies(spec -> {
          assertThat(spec.settings().kubelet()).isEqualTo(Map.of("failSwapOn", false));
          assertThat(spec.settings().kubeProxy()).isEmpty();
        });
  }

  private static Decoded kubeProxy(String settings) {
    return decode("{}\nkubeProxy: " + settings);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{mod: nftables} | 5:13  kubeProxy.mod: unknown key; did you mean \"mode\"?",
        "{mode: nftable} | 5:19  kubeProxy.mode: must be iptables, ipvs or nftables, not"
            + " \"nftable\"",
        "{banana: 1} | 5:13  kubeProxy.banana: unknown key; for all fields, see"
            + " kubernetes.io/docs/reference/config-api/kube-proxy-config.v1alpha1",
        "{conntrack: {min: few}} | 5:30  kubeProxy.conntrack.min: must be a whole number",
        "{clusterCIDR: 10.0.0.0/8} | 5:26  kubeProxy.clusterCIDR: clusterCIDR is set by Mainstay"
      })
  void refusesWhatKubeProxyWouldPassOverOrNotStartWith(String settings, String problem) {
    assertThat(kubeProxy(settings).problems())
        .singleElement()
        .satisfies(only -> assertThat(only.toString()).startsWith("cluster.yaml:" + problem));
  }

  @Test
  void takesWhatKubeProxyTakes() {
    Decoded decoded =
        kubeProxy(
            """

              mode: ipvs
              ipvs: {strictARP: yes, excludeCIDRs: [192.0.2.0/24]}
              iptables: {minSyncPeriod: 2s}
              conntrack: {maxPerCore: 0, tcpEstablishedTimeout: 24h}
              nodePortAddresses: [primary]
              featureGates: {ContextualLogging: true}
              metricsBindAddress: 0.0.0.0:10249
            """);
    assertThat(decoded.problems()).isEmpty();
    assertThat(decoded.spec().orElseThrow().settings().kubeProxy())
        .containsEntry("ipvs", Map.of("strictARP", true, "excludeCIDRs", List.of("192.0.2.0/24")))
        .containsEntry("conntrack", Map.of("maxPerCore", 0, "tcpEstablishedTimeout", "24h"));
  }

  @Test
  void warnsOfMorePodsThanANodeHasAddressesFor() {
    Decoded decoded = decode("{maxPods: 500}");
    assertThat(decoded.spec()).isPresent();
    assertThat(decoded.problems())
        .singleElement()
        .satisfies(only ->
            assertThat(only.toString())
                .startsWith(
                    "cluster.yaml:4:20  warning: kubelet.maxPods: 500 pods do not fit into a node's"
                        + " /24 pod subnet, which has 253 usable addresses"));
    assertThat(decode("{maxPods: 253}").problems()).isEmpty();
    // another network plugin may give pods their addresses in its own way
    assertThat(decode("{maxPods: 500}\nnetwork: {plugin: none}").problems()).isEmpty();
  }
}
