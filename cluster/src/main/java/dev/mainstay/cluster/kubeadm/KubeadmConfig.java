package dev.mainstay.cluster.kubeadm;

import dev.mainstay.cluster.api.OrderedMap;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Controller;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.components.EtcdMetricsUrls;
import dev.mainstay.model.yaml.KubernetesYaml;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Renders the kubeadm configuration (kubeadm.k8s.io/v1beta4). It uses names instead of addresses,
 * so that certificates, etcd members and kubeconfigs stay valid when an address changes.
 */
public final class KubeadmConfig {
  public static final String PATCHES = "/etc/mainstay/patches";
  public static final String DISCOVERY = "/etc/mainstay/kubeadm/discovery.conf";
  public static final String LOCAL_ETCD = "https://127.0.0.1:2379";
  public static final String KUBE_PROXY_MODE = "iptables";
  static final String ETCD_PEERS = "https://0.0.0.0:2380";
  static final String CRI_SOCKET = "unix:///run/containerd/containerd.sock";

  /**
   * How long a new apiserver may take to answer: a small machine needs more than kubeadm's minute.
   */
  private static final Map<String, Object> TIMEOUTS = Map.of("kubernetesAPICall", "4m0s");

  private KubeadmConfig() {}

  /**
   * The properties of a cluster's hosts that affect the kubeadm configuration.
   *
   * @param cgroupV1 whether any host has the old cgroup hierarchy
   * @param conntrackWritable whether every host lets kube-proxy size the connection table
   */
  public record HostTraits(boolean cgroupV1, boolean conntrackWritable) {
    /** What the hosts have in common that kubeadm must know. */
    public static HostTraits of(ClusterFacts facts) {
      return new HostTraits(
          facts.anyHost(host -> host.os().cgroup() == 1),
          facts.hosts().values().stream().allMatch(host -> host.os().conntrackWritable()));
    }
  }

  /** The documents for {@code kubeadm init} on {@code node}. */
  public static String init(ClusterSpec spec, NodeSpec node, HostTraits traits) {
    Map<String, Object> init = document("InitConfiguration");
    init.put("localAPIEndpoint", localEndpoint(node));
    init.put("nodeRegistration", registration(spec, node, traits));
    init.put("patches", Map.of("directory", PATCHES));
    init.put("timeouts", TIMEOUTS);
    return dump(init)
        + dump(clusterConfiguration(spec))
        + dump(kubelet(spec, traits))
        + dump(kubeProxy(spec, traits));
  }

  /** The documents by which {@code kubeadm init phase addon kube-proxy} configures kube-proxy. */
  public static String ofKubeProxy(ClusterSpec spec, NodeSpec node, HostTraits traits) {
    return ofCluster(spec, node) + dump(kubeProxy(spec, traits));
  }

  /**
   * The documents that tell kubeadm about the cluster, on {@code node}. By them {@code kubeadm
   * certs renew} knows how long certificates live and which keys they have: without them it asks
   * the API, and without an API it falls back to its defaults.
   */
  public static String ofCluster(ClusterSpec spec, NodeSpec node) {
    return dump(ofNode(spec, node)) + dump(clusterConfiguration(spec));
  }

  /**
   * What stands before the cluster's own ClusterConfiguration where kubeadm writes the static pods
   * of {@code node} anew.
   *
   * @param patches the folder of the patches that they get
   */
  public static String staticPods(ClusterSpec spec, NodeSpec node, String patches) {
    Map<String, Object> init = ofNode(spec, node);
    init.put("patches", Map.of("directory", patches));
    return dump(init);
  }

  /** What kubeadm has to know of a node that is there already. */
  private static Map<String, Object> ofNode(ClusterSpec spec, NodeSpec node) {
    Map<String, Object> init = document("InitConfiguration");
    init.put("localAPIEndpoint", localEndpoint(node));
    init.put(
        "nodeRegistration",
        OrderedMap.of("name", spec.kubernetesName(node).value(), "criSocket", CRI_SOCKET));
    return init;
  }

  /**
   * The document for {@code kubeadm upgrade}, which finds the version's static pods in place.
   *
   * @param keepsKubeProxy whether another step gives kube-proxy the version, with its new settings
   */
  public static String upgrade(ClusterSpec spec, String patches, boolean keepsKubeProxy) {
    Map<String, Object> node = new LinkedHashMap<>();
    node.put("certificateRenewal", false);
    // its manifest is in place, too; kubeadm would copy all data before it sees that
    node.put("etcdUpgrade", false);
    node.put("patches", Map.of("directory", patches));
    // what kubeadm could object to comes too late then, and a Job that it runs takes seconds
    node.put(
        "skipPhases",
        keepsKubeProxy ? List.of("preflight", "addon/kube-proxy") : List.of("preflight"));
    Map<String, Object> apply = new LinkedHashMap<>(node);
    apply.put("kubernetesVersion", spec.kubernetes().tag());
    // it asks no questions then
    apply.put("forceUpgrade", true);
    Map<String, Object> upgrade = document("UpgradeConfiguration");
    upgrade.put("apply", apply);
    upgrade.put("node", node);
    return dump(upgrade);
  }

  /** The documents by which kubeadm writes the configuration of {@code node}'s kubelet. */
  public static String ofKubelet(ClusterSpec spec, NodeSpec node, HostTraits traits) {
    return staticPods(spec, node, PATCHES)
        + dump(clusterConfiguration(spec))
        + dump(kubelet(spec, traits));
  }

  /** The documents with all settings of the cluster, as {@code node} gives them to kubeadm. */
  public static String ofAll(ClusterSpec spec, NodeSpec node, HostTraits traits) {
    return ofKubelet(spec, node, traits) + dump(kubeProxy(spec, traits));
  }

  /** The document for {@code kubeadm join} of {@code node}, by the discovery file. */
  public static String join(ClusterSpec spec, NodeSpec node, HostTraits traits, String token) {
    Map<String, Object> join = document("JoinConfiguration");
    Map<String, Object> discovery =
        OrderedMap.of("file", Map.of("kubeConfigPath", DISCOVERY), "tlsBootstrapToken", token);
    join.put("discovery", discovery);
    if (node.isMaster()) {
      join.put("controlPlane", Map.of("localAPIEndpoint", localEndpoint(node)));
    }
    join.put("patches", Map.of("directory", PATCHES));
    join.put("nodeRegistration", registration(spec, node, traits));
    join.put("timeouts", TIMEOUTS);
    return dump(join);
  }

  /** The kubeconfig by which a joining node finds the cluster: its CA, its endpoint, the token. */
  public static String discovery(ClusterSpec spec, String caBase64, String token) {
    Map<String, Object> config = new LinkedHashMap<>();
    config.put("apiVersion", "v1");
    config.put("kind", "Config");
    config.put(
        "clusters",
        List.of(
            OrderedMap.of(
                "name",
                "cluster",
                "cluster",
                OrderedMap.of(
                    "server",
                    "https://" + spec.endpoint(),
                    "certificate-authority-data",
                    caBase64))));
    config.put("users", List.of(OrderedMap.of("name", "join", "user", Map.of("token", token))));
    config.put(
        "contexts",
        List.of(
            OrderedMap.of(
                "name", "join", "context", OrderedMap.of("cluster", "cluster", "user", "join"))));
    config.put("current-context", "join");
    return dump(config);
  }

  /** The patch of kubelet's configuration, which each node has of its own. */
  public static final String KUBELET_PATCH = PATCHES + "/kubeletconfiguration0+strategic.yaml";

  /**
   * The kubelet settings of one node: those that its pool or its entry overrides, and two defaults.
   * The first is the host's own nameserver file, because kubeadm would use the first master's path
   * on all nodes. The second allows cgroup v1, which the settings of a cluster that was created
   * before 1.35 do not.
   */
  public static HostFile kubeletPatch(
      ClusterSpec spec, NodeSpec node, String resolvConf, boolean cgroupV1) {
    Map<String, Object> patch = new LinkedHashMap<>();
    patch.put("resolvConf", resolvConf);
    if (cgroupV1) {
      patch.put("failCgroupV1", false);
    }
    patch.keySet().removeAll(spec.settings().kubelet().keySet());
    patch.putAll(spec.overridesOf(node).kubelet());
    return patch.isEmpty()
        ? HostFile.absent(KUBELET_PATCH)
        : new HostFile(KUBELET_PATCH, "644", KubernetesYaml.of(patch));
  }

  /** The patches that every init, join and upgrade of a master takes. */
  public static List<HostFile> patches(ClusterSpec spec, NodeSpec node) {
    // etcd must see address changes at once: kubelet gives containers a copy of /etc/hosts, the
    // host's own file follows every rewrite in place
    String etcd =
        """
        metadata:
          annotations:
            kubeadm.kubernetes.io/etcd.advertise-client-urls: https://NODE:2379
        spec:
          containers:
          - name: etcd
            volumeMounts:
            - {name: host-hosts, mountPath: /etc/hosts, readOnly: true}
          volumes:
          - {name: host-hosts, hostPath: {path: /etc/hosts, type: File}}
        """
            .replace("NODE", spec.dnsName(node).value());
    // with the address in it kubelet would kill the apiserver again and again after a move
    String apiserver =
        """
        spec:
          containers:
          - name: kube-apiserver
            livenessProbe: {httpGet: {host: 127.0.0.1}}
            readinessProbe: {httpGet: {host: 127.0.0.1}}
            startupProbe: {httpGet: {host: 127.0.0.1}}
        """;
    ApiServerSettings settings = ApiServerSettings.of(spec, Set.of());
    Map<String, Object> notes = new TreeMap<>();
    if (!settings.digest().isEmpty()) {
      notes.put(ApiServerSettings.ANNOTATION, settings.digest());
    }
    if (!settings.flags().isEmpty()) {
      notes.put(StaticPod.FLAGS, settings.names());
    }
    if (!notes.isEmpty()) {
      apiserver = KubernetesYaml.of(Map.of("metadata", Map.of("annotations", notes))) + apiserver;
    }
    String flags = ComponentFlags.ofEtcd(spec, Set.of()).names();
    if (!flags.isEmpty()) {
      etcd = etcd.replace("spec:\n", "    %s: %s\nspec:\n".formatted(StaticPod.FLAGS, flags));
    }
    return List.of(
        new HostFile(PATCHES + "/etcd0+strategic.yaml", "644", etcd),
        new HostFile(PATCHES + "/kube-apiserver0+strategic.yaml", "644", apiserver),
        patch(spec, Controller.MANAGER),
        patch(spec, Controller.SCHEDULER));
  }

  /** Notes which flags the cluster file set, and keeps the probes on loopback whatever is bound. */
  private static HostFile patch(ClusterSpec spec, Controller controller) {
    String path = PATCHES + "/" + controller.component() + "0+strategic.yaml";
    String flags = ComponentFlags.of(controller, spec, Set.of()).names();
    if (flags.isEmpty()) {
      return HostFile.absent(path);
    }
    String patch =
        """
        metadata:
          annotations:
            %s: "%s"
        spec:
          containers:
          - name: %s
            livenessProbe: {httpGet: {host: 127.0.0.1}}
            startupProbe: {httpGet: {host: 127.0.0.1}}
        """
            .formatted(StaticPod.FLAGS, flags, controller.component());
    return new HostFile(
        path,
        "644",
        controller == Controller.SCHEDULER
            ? patch + "    readinessProbe: {httpGet: {host: 127.0.0.1}}\n"
            : patch);
  }

  private static Map<String, Object> clusterConfiguration(ClusterSpec spec) {
    String wildcard = "*." + spec.domain();
    Map<String, Object> cluster = document("ClusterConfiguration");
    cluster.put("clusterName", spec.name().value());
    cluster.put("kubernetesVersion", spec.kubernetes().tag());
    cluster.put("controlPlaneEndpoint", spec.endpoint());
    cluster.put("encryptionAlgorithm", "ECDSA-P256");
    CertificateSpec lives = spec.certificates();
    if (!lives.validity().equals(CertificateSpec.DEFAULT.validity())) {
      cluster.put("certificateValidityPeriod", GoDuration.text(lives.validity()));
    }
    if (!lives.caValidity().equals(CertificateSpec.DEFAULT.caValidity())) {
      cluster.put("caCertificateValidityPeriod", GoDuration.text(lives.caValidity()));
    }
    cluster.put(
        "networking",
        OrderedMap.of(
            "podSubnet",
            spec.network().pods().toString(),
            "serviceSubnet",
            spec.network().services().toString(),
            "dnsDomain",
            spec.network().dnsDomain()));

    if (!spec.network().dns().managed()) {
      cluster.put("dns", Map.of("disabled", true));
    }
    if (!spec.network().hasKubeProxy()) {
      // kubeadm stores this in the cluster, so upgrades skip kube-proxy too
      cluster.put("proxy", Map.of("disabled", true));
    }

    Map<String, String> flags = new TreeMap<>(spec.settings().apiServer());
    // kubeadm would copy etcd's advertise-client-urls with $(NODE_NAME) unexpanded
    flags.put("etcd-servers", LOCAL_ETCD);
    flags.putIfAbsent(
        ApiServerSettings.SHUTDOWN_DELAY.getKey(), ApiServerSettings.SHUTDOWN_DELAY.getValue());
    List<String> names =
        new ArrayList<>(List.of("127.0.0.1", "localhost", spec.domain().endpointName(), wildcard));
    names.addAll(spec.certSANs());
    Map<String, Object> apiServer = OrderedMap.of("certSANs", names, "extraArgs", arguments(flags));
    List<ApiServerSettings.Volume> volumes = ApiServerSettings.of(spec, Set.of()).volumes();
    if (!volumes.isEmpty()) {
      apiServer.put(
          "extraVolumes", volumes.stream().map(ApiServerSettings.Volume::forKubeadm).toList());
    }
    cluster.put("apiServer", apiServer);
    new TreeMap<>(spec.settings().controllers())
        .forEach((controller, its) ->
            cluster.put(controller.key(), Map.of("extraArgs", arguments(new TreeMap<>(its)))));

    Map<String, String> etcdFlags = new TreeMap<>(spec.settings().etcd());
    etcdFlags.putAll(etcdUrls("$(NODE_NAME)"));
    if (spec.masters().getFirst().address().isIpv6()) {
      // where its health is asked for; kubeadm would take [::1]
      etcdFlags.putIfAbsent(EtcdMetricsUrls.FLAG, EtcdMetricsUrls.DEFAULT);
    }
    Map<String, Object> etcd = new LinkedHashMap<>();
    etcd.put("dataDir", "/var/lib/etcd");
    etcd.put("serverCertSANs", List.of(wildcard));
    etcd.put("peerCertSANs", List.of(wildcard));
    etcd.put(
        "extraEnvs",
        List.of(
            OrderedMap.of(
                "name",
                "NODE_NAME",
                "valueFrom",
                Map.of("fieldRef", Map.of("fieldPath", "spec.nodeName")))));
    etcd.put("extraArgs", arguments(etcdFlags));
    cluster.put("etcd", Map.of("local", etcd));
    return cluster;
  }

  /** The flags with which etcd listens on every address, and is known as {@code name}. */
  static Map<String, String> etcdUrls(String name) {
    return Map.of(
        "listen-peer-urls",
        ETCD_PEERS,
        "listen-client-urls",
        "https://0.0.0.0:2379",
        "advertise-client-urls",
        "https://" + name + ":2379",
        "initial-advertise-peer-urls",
        "https://" + name + ":2380");
  }

  private static Map<String, Object> kubelet(ClusterSpec spec, HostTraits traits) {
    Map<String, Object> kubelet = new LinkedHashMap<>();
    kubelet.put("apiVersion", "kubelet.config.k8s.io/v1beta1");
    kubelet.put("kind", "KubeletConfiguration");
    kubelet.put("cgroupDriver", "systemd");
    if (traits.cgroupV1() && spec.kubernetes().minor() >= 35) {
      // from 1.35 on kubelet does not start on cgroup v1 unless told to
      kubelet.put("failCgroupV1", false);
    }
    kubelet.putAll(new TreeMap<>(spec.settings().kubelet()));
    return kubelet;
  }

  private static Map<String, Object> kubeProxy(ClusterSpec spec, HostTraits traits) {
    Map<String, Object> proxy = new LinkedHashMap<>();
    proxy.put("apiVersion", "kubeproxy.config.k8s.io/v1alpha1");
    proxy.put("kind", "KubeProxyConfiguration");
    proxy.put("mode", KUBE_PROXY_MODE);
    if (!traits.conntrackWritable()) {
      proxy.put("conntrack", OrderedMap.of("maxPerCore", 0, "min", 0));
    }
    proxy.putAll(new TreeMap<>(spec.settings().kubeProxy()));
    return proxy;
  }

  private static Map<String, Object> registration(
      ClusterSpec spec, NodeSpec node, HostTraits traits) {
    Map<String, Object> registration = new LinkedHashMap<>();
    registration.put("name", spec.kubernetesName(node).value());
    registration.put("criSocket", CRI_SOCKET);
    registration.put("imagePullPolicy", "IfNotPresent");
    List<String> ignored = new ArrayList<>();
    // the hostname is the owner's and need not be the node's name
    ignored.add("Hostname");
    // what lies there beside is nothing to etcd: the folder of a disk's own, a snapshot of
    // somebody's
    if (node.isMaster()) {
      ignored.add("DirAvailable--var-lib-etcd");
    }
    if (traits.cgroupV1()) {
      ignored.add("SystemVerification");
    }
    registration.put("ignorePreflightErrors", ignored);
    // from the beginning: else pods come before the taint does
    node.marks()
        .taints()
        .ifPresent(taints ->
            registration.put("taints", taints.stream().map(KubeadmConfig::taint).toList()));
    return registration;
  }

  /** {@code KEY=VALUE:EFFECT} as it stands in a Node. */
  private static Map<String, Object> taint(String text) {
    int colon = text.lastIndexOf(':');
    int equals = text.indexOf('=');
    Map<String, Object> taint = new LinkedHashMap<>();
    taint.put("key", text.substring(0, equals < 0 ? colon : equals));
    if (equals >= 0) {
      taint.put("value", text.substring(equals + 1, colon));
    }
    taint.put("effect", text.substring(colon + 1));
    return taint;
  }

  private static Map<String, Object> localEndpoint(NodeSpec node) {
    return OrderedMap.of("advertiseAddress", node.address().value(), "bindPort", 6443);
  }

  private static List<Object> arguments(Map<String, String> flags) {
    List<Object> arguments = new ArrayList<>();
    flags.forEach((name, value) -> arguments.add(OrderedMap.of("name", name, "value", value)));
    return arguments;
  }

  private static Map<String, Object> document(String kind) {
    return OrderedMap.of("apiVersion", "kubeadm.k8s.io/v1beta4", "kind", kind);
  }

  private static String dump(Map<String, Object> document) {
    return "---\n" + KubernetesYaml.of(document);
  }
}
