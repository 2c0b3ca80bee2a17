package dev.mainstay.features.adoption;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.certificates.KubeadmCertificate;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Mutable: builds the inspection of a node that kubeadm has set up with its defaults. */
final class PlainHost {
  static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
  static final String CA = "ab".repeat(32);
  static final String KUBELET = "/var/lib/kubelet/config.yaml";
  static final String CRI = "[plugins.\"io.containerd.grpc.v1.cri\"";

  final Map<String, String> files = new TreeMap<>();
  final Map<String, String> texts = new TreeMap<>();
  final Set<String> keys = new HashSet<>();
  private final Map<String, Certificate> certificates = new TreeMap<>();
  private final List<String> units = new ArrayList<>();
  private final NodeSpec login;
  private final String name;

  PlainHost(String name, String address) {
    this.name = name;
    this.login =
        Fixture.node(
            KubeadmCluster.shortName(name),
            name.startsWith("m") ? Role.MASTER : Role.WORKER,
            address);
    String containerd =
        "version = 2\nroot = \"/var/lib/containerd\"\n"
            + CRI
            + "]\n  max_concurrent_downloads = 3\n";
    texts.putAll(
        Map.of(
            "ca",
            CA,
            "endpoint",
            "https://10.77.0.11:6443",
            "kubelet-version",
            "Kubernetes v1.36.3",
            "containerd-version",
            "containerd 1.7.24",
            "containerd-config",
            containerd,
            "containerd-defaults",
            containerd));
    files.put(
        KUBELET, "cgroupDriver: systemd\nclusterDomain: cluster.local\nrotateCertificates: true\n");
    certificate(HostCertificates.KUBELET_CLIENT, 100);
    if (login.isMaster()) {
      texts.put("default-config", files.get(KUBELET));
      texts.put("kubeadm-version", "v1.36.3");
      texts.put(
          "objects",
          "{\"items\": [{\"kind\": \"Deployment\", \"metadata\": {\"name\": \"coredns\"}},"
              + " {\"kind\": \"Service\", \"metadata\": {\"name\": \"kube-dns\"}}]}");
      manifest(
          "kube-apiserver",
          "--advertise-address=" + address,
          "--service-cluster-ip-range=10.96.0.0/12",
          "--allow-privileged=true");
      manifest("kube-controller-manager", "--cluster-cidr=10.244.0.0/16");
      manifest("kube-scheduler");
      manifest(
          "etcd",
          "--name=" + name,
          "--data-dir=/var/lib/etcd",
          "--listen-client-urls=https://127.0.0.1:2379",
          "--listen-peer-urls=https://" + address + ":2380",
          "--listen-metrics-urls=http://127.0.0.1:2381");
      for (KubeadmCertificate.Authority ca : KubeadmCertificate.Authority.values()) {
        certificate(ca.certificate(), 1000);
        keys.add(ca.key());
      }
      certificate(
          KubeadmCertificate.APISERVER.file(),
          100,
          "DNS:" + name,
          "DNS:kubernetes",
          "DNS:k8s.example.com",
          "IP:10.96.0.1",
          "IP:" + address);
    }
  }

  private void manifest(String component, String... flags) {
    String text =
        """
        metadata: {name: %1$s}
        spec:
          volumes:
          - {name: data, hostPath: {path: /var/lib/etcd}}
          containers:
          - image: registry.k8s.io/%1$s:v1.36.3
            volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
            command:
            - %1$s
        """
            .formatted(component);
    files.put(StaticPod.path(component), text);
    Stream.of(flags).forEach(flag -> flag(component, flag));
    texts.put("default-" + component, files.get(StaticPod.path(component)));
  }

  void certificate(String file, int daysLeft, String... names) {
    certificates.put(
        file,
        new Certificate(
            "CN=system:node:" + name,
            "",
            List.of(names),
            List.of(),
            Instant.EPOCH,
            NOW.plus(Duration.ofDays(daysLeft)),
            false,
            ""));
  }

  void flag(String component, String flag) {
    files.merge(
        StaticPod.path(component),
        "    - " + JsonMapper.shared().writeValueAsString(flag) + "\n",
        String::concat);
  }

  void edit(String component, String text, String replacement) {
    files.computeIfPresent(
        StaticPod.path(component), (_, manifest) -> manifest.replace(text, replacement));
  }

  void mount(String component, String hostPath, String mountPath) {
    edit(
        component,
        "volumes:\n",
        "volumes:\n  - {name: %s, hostPath: {path: %s}}\n".formatted(mountPath, hostPath));
    edit(
        component,
        "volumeMounts:\n",
        "volumeMounts:\n    - {name: %1$s, mountPath: %1$s}\n".formatted(mountPath));
  }

  void unit(String unit, String path, String content) {
    units.add(unit + " " + path);
    files.put(path, content);
  }

  void containerd(String lines) {
    texts.merge("containerd-config", lines + "\n", String::concat);
  }

  private String node() {
    return """
    {"metadata": {"name": "%s", "labels": {"kubernetes.io/os": "linux", "team": "blue"}},
     "spec": {"taints": [{"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}]},
     "status": {"addresses": [{"type": "InternalIP", "address": "%s"}], "conditions": [{"type": "Ready", "status": "True"}]}}
    """
        .formatted(name, login.address());
  }

  static KubeadmCluster cluster(PlainHost... hosts) {
    String nodes =
        Stream.of(hosts)
            .map(PlainHost::node)
            .collect(Collectors.joining(",", "{\"items\": [", "]}"));
    Stream.of(hosts)
        .filter(host -> host.login.isMaster())
        .forEach(host -> host.texts.put("nodes", nodes));
    return new KubeadmCluster(
        Stream.of(hosts)
            .map(host ->
                new KubeadmHost(
                    host.login,
                    host.files,
                    host.texts,
                    host.units,
                    Samples.hostCertificates(
                        host.certificates, Map.of(), true, host.keys, Set.of())))
            .toList(),
        NOW);
  }

  /** The cluster file that {@code adopt} writes for {@code hosts}. */
  static String file(PlainHost... hosts) {
    Findings findings = new Findings();
    KubeadmCluster cluster = cluster(hosts);
    DescribeCluster description = new DescribeCluster(cluster, findings);
    ClusterName name = new ClusterName("demo");
    String text = description.text(name, description.domain(name), Map.of());
    AdoptionReport.of(DiscoverCluster.decode(text, findings), cluster, findings);
    return text;
  }

  static ClusterSpec spec(String file) {
    return DiscoverCluster.decode(file, new Findings());
  }
}
