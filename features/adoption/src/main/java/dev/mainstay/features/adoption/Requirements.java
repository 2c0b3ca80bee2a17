package dev.mainstay.features.adoption;

import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.certificates.KubeadmCertificate;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Controller;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import dev.mainstay.model.components.ConfigurationFields;
import dev.mainstay.model.components.EtcdMetricsUrls;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Checks that a kubeadm cluster is of a kind that Mainstay can manage, and healthy. A pure
 * function.
 */
final class Requirements {
  private static final String ETCD_DATA = "/var/lib/etcd";
  private static final String DOCS = "https://kubernetes.io/docs/tasks/administer-cluster/";

  private final KubeadmCluster cluster;
  private final Findings findings;
  private final String version;
  private final Map<String, ClusterApi.KubeNode> nodes;

  Requirements(KubeadmCluster cluster, Findings findings) {
    this.cluster = cluster;
    this.findings = findings;
    this.version = cluster.version();
    this.nodes = cluster.master().nodes();
  }

  void check() {
    if (KubernetesVersion.parse(version).filter(KubernetesVersion::isSupported).isEmpty()) {
      findings.refuse(
          "cluster",
          "runs Kubernetes %s, but Mainstay supports 1.%d to 1.%d"
              .formatted(
                  version,
                  KubernetesVersion.SUPPORTED_MINORS.getFirst(),
                  KubernetesVersion.SUPPORTED_MINORS.getLast()),
          "Upgrade an older cluster with kubeadm first: "
              + DOCS
              + "kubeadm/kubeadm-upgrade/. For a newer cluster, upgrade Mainstay.");
    }
    checkCluster(cluster.master());
    cluster.masters().forEach(this::checkMaster);
    cluster.hosts().forEach(this::checkNode);
  }

  /** Checks that the future name of the endpoint is not in use. */
  void checkEndpoint(String name) {
    if (cluster.hosts().stream()
        .map(host -> host.text("endpoint"))
        .anyMatch(url ->
            (url + ":").contains("//" + name + ":")
                && !url.endsWith(name + ":" + ClusterSpec.ENDPOINT_PORT))) {
      findings.refuse(
          "cluster",
          "the current endpoint has the name %s, which Mainstay must resolve to each node's local proxy"
              .formatted(name),
          "First point the kubeconfigs in /etc/kubernetes, kube-proxy and the pod network to"
              + " another name or address that the API server certificates contain.");
    }
  }

  private void checkCluster(KubeadmHost master) {
    if (master.manifest(Controller.MANAGER.component()).flag("cluster-cidr").isEmpty()) {
      findings.refuse(
          "cluster",
          "was created without a pod subnet",
          "On each master, add --allocate-node-cidrs=true and --cluster-cidr with the range of your pod network to %s."
              .formatted(StaticPod.path(Controller.MANAGER.component())));
    }
    if (master
        .object("DaemonSet", "kube-proxy")
        .at("/spec/template/spec/containers/0/env")
        .valueStream()
        .anyMatch(variable -> variable.path("name").asString("").equalsIgnoreCase("https_proxy"))) {
      findings.refuse(
          "kube-proxy",
          "uses an HTTP proxy, which cannot reach the new endpoint",
          "Run `kubectl -n kube-system set env daemonset/kube-proxy HTTPS_PROXY- https_proxy-`.");
    }
    JsonNode gates = master.clusterConfiguration().path("featureGates");
    if (!gates.isEmpty()) {
      findings.refuse(
          "cluster",
          "uses kubeadm feature gates, which a cluster file cannot express: " + gates,
          "Remove featureGates from the ConfigMap kube-system/kubeadm-config.");
    }
  }

  private void checkMaster(KubeadmHost master) {
    String name = master.name();
    PodManifest apiServer = master.manifest(PodManifest.API_SERVER);
    if (!master.hasEtcd()) {
      findings.refuse(
          name,
          "uses an external etcd (%s), but Mainstay runs etcd on the masters"
              .formatted(apiServer.flag("etcd-servers")),
          "Move the etcd members to the masters first (kubeadm's stacked topology), or create a new"
              + " cluster and move the workloads there.");
    }
    for (KubeadmCertificate.Authority ca : KubeadmCertificate.Authority.values()) {
      if (!master.hasEtcd() && ca.key().contains("/etcd/")) {
        continue;
      }
      if (!master.certificates().authorityKeys().contains(ca.key())) {
        findings.refuse(
            name,
            ca.key() + " is missing, so Mainstay could not issue certificates",
            "Put the CA's private key there. An external CA is not supported.");
      } else if (master
          .certificate(ca.certificate())
          .filter(one -> !one.hasEnded(cluster.now()))
          .isEmpty()) {
        findings.refuse(
            name,
            ca.certificate() + " has expired or is damaged",
            "Replace the CA first:"
                + " https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/");
      }
    }
    if (!master.servesApi() && !cluster.hasExpiredCertificates()) {
      findings.refuse(
          name,
          "the API server does not respond on 127.0.0.1:6443: " + master.text("api-error"),
          "If it or etcd has just restarted, try again in a minute. Otherwise, repair this master"
              + " or remove it from the cluster.");
    }
    checkVersion(name, PodManifest.API_SERVER, apiServer.imageTag());
    if (!minor(master.text("kubeadm-version")).equals(minor(version))) {
      findings.refuse(
          name,
          "has no kubeadm of version " + minor(version),
          "Install the kubeadm that matches the cluster. Mainstay compares the cluster's settings"
              + " with its defaults.");
    } else if (master.texts().containsKey("kubeadm-error")) {
      findings.refuse(
          name,
          "kubeadm cannot generate its default configuration: " + master.text("kubeadm-error"),
          "");
    } else {
      PodManifest.COMPONENTS.stream()
          .filter(component ->
              !master.isComparable(component)
                  && (master.hasEtcd() || !component.equals(PodManifest.ETCD)))
          .forEach(component ->
              findings.refuse(
                  name,
                  StaticPod.path(component) + " cannot be compared with kubeadm's default",
                  "Check that the file exists and is a valid manifest."));
    }
    if (master.hasEtcd()) {
      checkEtcd(master);
    }
    ClusterApi.KubeNode node = nodes.get(name);
    String advertised = master.advertisedAddress();
    if (node != null && !node.internalIp().equals(advertised)) {
      findings.refuse(
          name,
          "the API server advertises %s, but the Node has the address %s"
              .formatted(advertised, node.internalIp()),
          adviseNodeIp(advertised));
    }
  }

  private void checkEtcd(KubeadmHost master) {
    PodManifest etcd = master.manifest(PodManifest.ETCD);
    String edit =
        "Correct %s, on one master at a time.".formatted(StaticPod.path(PodManifest.ETCD));
    String data = etcd.flag("data-dir");
    if (!data.equals(ETCD_DATA) || !etcd.onHost(data).equals(Optional.of(ETCD_DATA))) {
      findings.refuse(
          master.name(),
          "etcd keeps its data in %s, but Mainstay requires %s"
              .formatted(etcd.onHost(data).orElse(data), ETCD_DATA),
          "Save an etcd snapshot. Then, on one master at a time, bind-mount that directory at the"
              + " required path in /etc/fstab, and only then change the manifest. Without the"
              + " mount, etcd would start without its data.");
    }
    if (!etcd.flag("name").equals(master.name())) {
      findings.refuse(
          master.name(),
          "the etcd member is named %s, but must have the name of the Node"
              .formatted(etcd.flag("name")),
          edit);
    }
    checkEtcdListener(
        master, "listen-client-urls", 2379, "add " + KubeadmConfig.LOCAL_ETCD + " to the flag");
    checkEtcdListener(
        master,
        EtcdMetricsUrls.FLAG,
        2381,
        etcd.flag(EtcdMetricsUrls.FLAG).equals(ControlPlaneSettings.IPV6_PROBES)
            ? "add " + EtcdMetricsUrls.DEFAULT + " to the flag"
            : "set the flag to http://0.0.0.0:2381, and make sure that the probes use HTTP on that"
                + " port");
    String usual = minor(master.defaultManifest(PodManifest.ETCD).imageTag());
    if (!usual.isEmpty() && !minor(etcd.imageTag()).equals(usual)) {
      findings.refuse(
          master.name(),
          "runs etcd %s, but new masters would get etcd %s".formatted(etcd.imageTag(), usual),
          "Change etcd to that version first.");
    }
  }

  /** In an IPv6 cluster, kubeadm makes etcd listen on [::1] instead of 127.0.0.1. */
  private void checkEtcdListener(KubeadmHost master, String flag, int port, String edit) {
    String urls = master.manifest(PodManifest.ETCD).flag(flag);
    if (!urls.matches(".*//(127.0.0.1|localhost|0.0.0.0|\\[::]):" + port + "\\b.*")) {
      findings.refuse(
          master.name(),
          "etcd's --%s does not include 127.0.0.1 with the default port".formatted(flag),
          "In %s, %s. This restarts etcd, so edit one master at a time."
              .formatted(StaticPod.path(PodManifest.ETCD), edit));
    }
  }

  private void checkKubeletAddresses(KubeadmHost host) {
    String health = host.kubeletConfiguration().path("healthzBindAddress").asString("127.0.0.1");
    if (!List.of("127.0.0.1", "0.0.0.0", "::").contains(health)) {
      findings.refuse(
          host.name(),
          "the kubelet serves its health check on %s, but Mainstay uses 127.0.0.1"
              .formatted(health),
          "Set healthzBindAddress to 127.0.0.1 in /var/lib/kubelet/config.yaml, and restart the"
              + " kubelet.");
    }
    ClusterApi.KubeNode node = nodes.get(host.name());
    boolean isIpv6 = cluster.master().advertisedAddress().contains(":");
    if (!host.isMaster() && node != null && node.internalIp().contains(":") != isIpv6) {
      findings.refuse(
          host.name(),
          "the first address of the Node is not in the IP family of the masters",
          adviseNodeIp(isIpv6 ? "IPV6_ADDRESS" : "IPV4_ADDRESS"));
    }
  }

  private static String adviseNodeIp(String address) {
    return "Add --node-ip=%s to KUBELET_EXTRA_ARGS in /etc/default/kubelet (with RPM packages, also in /etc/sysconfig/kubelet), and restart the kubelet."
            .formatted(address)
        + " In a dual-stack cluster, add the node's other address after a comma.";
  }

  private void checkNode(KubeadmHost host) {
    String name = host.name();
    KubeadmHost master = cluster.master();
    if (!host.text("ca").equals(master.text("ca"))) {
      findings.refuse(
          name,
          "/etc/kubernetes/pki/ca.crt differs from the one on " + master.name(),
          "Check the address. If the node belongs to this cluster, copy that file from the"
              + " master.");
      return;
    }
    if (!KubeadmCluster.domainOf(name).equals(KubeadmCluster.domainOf(master.name()))) {
      findings.refuse(
          name,
          "the name is not in the same domain as " + master.name(),
          "All Nodes must have short names, or all the same domain. Drain and reset this node, and"
              + " join it again with `--node-name`.");
    }
    checkVersion(name, "the kubelet", host.text("kubelet-version").replace("Kubernetes ", ""));
    checkRuntime(host);
    checkStaticPods(host);
    checkKubeletAddresses(host);
    ClusterApi.KubeNode node = nodes.get(name);
    if (master.servesApi() && node == null) {
      findings.refuse(
          name,
          "the cluster has no Node with this name",
          "Restart the kubelet so that it registers the node, or leave this host out.");
    } else if (node != null && !node.ready()) {
      findings.note(
          name,
          "the node is not Ready",
          "The adoption stops at this node unless its kubelet and its pod network work.");
    }
  }

  private void checkStaticPods(KubeadmHost host) {
    List<String> standard = PodManifest.COMPONENTS.stream().map(StaticPod::path).toList();
    for (String path : host.filesIn("/etc/kubernetes/manifests")) {
      if (standard.contains(path)) {
        continue;
      }
      String pod = Manifests.first(host.file(path)).at("/metadata/name").asString("");
      if (PodManifest.COMPONENTS.contains(pod)) {
        findings.add(
            Problem.error(
                HostError.DUPLICATE_STATIC_POD,
                host.name(),
                "%s also defines %s, so the running settings are unknown".formatted(path, pod),
                "Move the extra file out of that directory."));
      } else {
        findings.note(
            host.name(),
            path + " stays in effect, but new nodes do not get it",
            adviseOnStaticPod(new PodManifest(Manifests.first(host.file(path)))));
      }
    }
  }

  private static String adviseOnStaticPod(PodManifest pod) {
    if (pod.volumes().stream()
        .noneMatch(
            volume -> volume.hostPath().matches("/etc/kubernetes(/(super-)?admin\\.conf)?"))) {
      return "Mainstay does not renew this pod's credentials. If it uses a copy of admin.conf,"
          + " mount /etc/kubernetes/admin.conf itself instead.";
    }
    return (pod.image().contains("kube-vip")
            ? "kube-vip needs no change, because it reaches the API server over loopback."
            : "The server in admin.conf changes to the local proxy, which the pod reaches only with"
                + " `hostNetwork: true`.")
        + " Mainstay restarts the pod whenever it renews admin.conf.";
  }

  private void checkRuntime(KubeadmHost host) {
    JsonNode kubelet = host.kubeletConfiguration();
    String socket =
        Stream.concat(
                UnitFiles.kubeletFlags(host)
                    .filter(flag -> flag.startsWith("--container-runtime-endpoint="))
                    .map(flag -> flag.replaceFirst(".*=", "")),
                Stream.of(
                        kubelet,
                        Manifests.first(host.file("/var/lib/kubelet/instance-config.yaml")))
                    .map(config -> config.path("containerRuntimeEndpoint").asString("")))
            .filter(endpoint -> !ConfigurationFields.isContainerd(endpoint))
            .findFirst()
            .orElse("");
    if (!socket.isEmpty()) {
      findings.refuse(
          host.name(),
          "uses %s (%s), but Mainstay supports only containerd"
              .formatted(socket.contains("crio") ? "CRI-O" : "another container runtime", socket),
          "Switch the node to containerd first: "
              + DOCS
              + "migrating-from-dockershim/change-runtime-containerd/");
    } else if (host.text("containerd-config").isEmpty() && !host.hasManagedRuntime()) {
      findings.refuse(
          host.name(),
          "containerd.service is not running, or its configuration is invalid",
          "Check `systemctl status containerd` and `containerd config dump`.");
    }
    if (!kubelet.path("cgroupDriver").asString("").equals("systemd")) {
      findings.refuse(
          host.name(),
          "the kubelet does not use the systemd cgroup driver",
          "Change the driver first, which restarts the node's pods: "
              + DOCS
              + "kubeadm/configure-cgroup-driver/");
    }
  }

  private void checkVersion(String node, String component, String its) {
    if (!its.equals(version)) {
      findings.refuse(
          node,
          "%s has the version %s, but the cluster runs %s"
              .formatted(component, its.isEmpty() ? "(unknown)" : its, version),
          "Bring all nodes to the same version with kubeadm first.");
    }
  }

  private static String minor(String version) {
    return version.replaceFirst("^v?(\\d+\\.\\d+).*", "$1");
  }
}
