package dev.mainstay.e2e;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.HostOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Deletes every API object that Kubernetes does not restore, and every file that kubeadm or
 * Mainstay wrote on a master and a worker. The lists come from a new cluster, not from Mainstay's
 * declarations. Each entry must be back after one apply, or after the advice, or be listed here as
 * harmless.
 */
@Order(SharedCluster.ORDER + 21)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SweepE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final List<String> HOSTS = List.of("m3", "w1");
  private static final String ADMINISTRATORS = "ClusterRoleBinding//kubeadm:cluster-admins";

  /** Why nothing needs what a pattern matches. Each pattern must match something. */
  private static final Map<String, String> HARMLESS =
      Map.ofEntries(
          entry(
              "Secret/kube-system/bootstrap-token-.*",
              "each join issues a token, and the masters renew the recovery tokens"),
          entry(
              "Role.*/kubeadm:bootstrap-signer-clusterinfo",
              "only joins without a discovery file read cluster-info anonymously"),
          entry(
              "Role.*/kube-system/kube-proxy",
              "kubeadm joins a node without reading the settings of kube-proxy"),
          entry(
              "/var/lib/kubelet/instance-config.yaml",
              "kubeadm detects the socket, and writes the file at the next upgrade"),
          entry(
              "/var/lib/kubelet/pki/kubelet-(client|server)-2.*",
              "the reissued certificate has another name"),
          entry(
              "/var/lib/mainstay/kubelet-read/.*",
              "only a later loss of the original needs it, which then has advice"),
          entry(
              "/var/lib/mainstay/(log/.*|metrics/.*|renewal/.*|runs|artifacts/index)",
              "a log, or a record that its next writer creates"));

  /** These the node controller restores by itself, so the status may not see them missing. */
  private static final String SELF_RESTORED = ".*(mainstay:node-controller|mainstay-fencing)";

  /** Kinds of which Kubernetes creates every object, or whose objects are records of the past. */
  private static final String RUNTIME_KINDS =
      "(events|leases|nodes|pods|certificatesigningrequests|servicecidrs)([.].*)?";

  /** Lists files without the content of containerd, etcd, pods and the unpacked archives. */
  private static final String FILES =
      """
      find /etc /usr/local /opt /var/lib/mainstay /var/lib/kubelet/{pki,*.yaml,*.env} -path '/usr/local/lib/mainstay/*' -prune -print -o ! -type d -print 2> /dev/null || true
      """;

  private static final Map<String, Set<String>> REMAINING = new HashMap<>();
  private static final Map<String, Integer> COUNTS = new TreeMap<>();
  private static final Set<String> USED = new HashSet<>();

  @BeforeAll
  static void createCluster() {
    SharedCluster.makeHosts(
        PreparedHost.SPEC
            .with(new NodeName("m3"), HostOptions.DEFAULT)
            .with(new NodeName("w1"), HostOptions.DEFAULT));
    Map<String, Set<String>> before = new HashMap<>();
    HOSTS.forEach(host -> before.put(host, files(host)));
    CLUSTER.applyTwice();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !CLUSTER.kubectl("get namespaces").contains("mainstay-verify"));
    for (String host : HOSTS) {
      Set<String> written = files(host);
      written.removeAll(before.getOrDefault(host, Set.of()));
      REMAINING.put(host, written);
    }
  }

  private static Set<String> files(String host) {
    return new TreeSet<>(CLUSTER.on(host, FILES).lines().toList());
  }

  /** The objects that Kubernetes has not created, as {@code KIND/NAMESPACE/NAME}. */
  private static Set<String> objects() {
    String kinds =
        CLUSTER
            .kubectl("api-resources --verbs list,delete -o name")
            .lines()
            .filter(kind -> !kind.matches(RUNTIME_KINDS))
            .collect(Collectors.joining(","));
    List<JsonNode> all =
        JsonMapper.shared()
            .readTree(
                CLUSTER.kubectl("get -A --show-managed-fields -o json " + kinds + " 2> /dev/null"))
            .path("items")
            .valueStream()
            .toList();
    Set<String> ofControllers =
        all.stream()
            .filter(SweepE2E::isDefault)
            .flatMap(binding -> binding.path("subjects").valueStream())
            .map(subject -> "ServiceAccount/kube-system/" + subject.path("name").asString())
            .collect(Collectors.toSet());
    Set<String> objects = new TreeSet<>();
    for (JsonNode object : all) {
      JsonNode metadata = object.path("metadata");
      List<String> managers = metadata.path("managedFields").findValuesAsString("manager");
      boolean isOfKubernetes =
          isDefault(object)
              || metadata.has("ownerReferences")
              || (!managers.isEmpty()
                  && managers.stream()
                      .allMatch(name ->
                          name.matches("kube-(apiserver|controller-manager)|api-priority.*")));
      String id =
          String.join(
              "/",
              object.path("kind").asString(),
              metadata.path("namespace").asString(""),
              metadata.path("name").asString());
      if (!isOfKubernetes
          && !ofControllers.contains(id)
          && !id.matches("ServiceAccount/.*/default")) {
        objects.add(id);
      }
    }
    return objects;
  }

  private static boolean isDefault(JsonNode object) {
    return object.at("/metadata/labels").has("kubernetes.io/bootstrapping");
  }

  private static void delete(Collection<String> objects) {
    CLUSTER.on(
        "m1",
        objects.stream()
            .map(id -> id.split("/", -1))
            .collect(
                Collectors.groupingBy(
                    id -> id[1].isEmpty() ? "default" : id[1],
                    Collectors.mapping(id -> id[0] + "/" + id[2], Collectors.joining(" "))))
            .entrySet()
            .stream()
            .map(each ->
                "kubectl --kubeconfig /etc/kubernetes/admin.conf delete --ignore-not-found"
                    + " --wait=false -n "
                    + each.getKey()
                    + " "
                    + each.getValue())
            .collect(Collectors.joining(" && ")));
  }

  private static boolean isHarmless(String entry) {
    Optional<String> pattern = HARMLESS.keySet().stream().filter(entry::matches).findFirst();
    pattern.ifPresent(USED::add);
    return pattern.isPresent();
  }

  private static String problems() {
    return CLUSTER.status().path("problems").toString();
  }

  /** One apply must be enough. */
  private static void repair() {
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.applyChangesNothing();
  }

  private static void count(String outcome, long cases) {
    COUNTS.merge(outcome, (int) cases, Integer::sum);
  }

  private static void areBack(String what, Set<String> deleted, Set<String> present) {
    List<String> needed = deleted.stream().filter(entry -> !isHarmless(entry)).toList();
    assertThat(needed.stream().filter(entry -> !present.contains(entry)))
        .as("not restored")
        .isEmpty();
    count(what + " restored", needed.size());
    count(what + " harmless", deleted.size() - needed.size());
  }

  @Test
  @Order(1)
  void everyObjectIsNamedAndRestored() {
    Set<String> objects = objects();
    List<String> namespaces = objects.stream().filter(id -> id.startsWith("Namespace/")).toList();
    List<String> others =
        objects.stream()
            .filter(id -> !namespaces.contains(id) && !id.equals(ADMINISTRATORS))
            .toList();
    // Without the stored configuration, the objects of flannel and of the policy controller are
    // expected only while their DaemonSets exist, and WireGuard's only with its list of peers.
    List<String> workloads =
        others.stream()
            .filter(id ->
                id.matches(
                    "DaemonSet/(kube-flannel/.*|.*-network-policies)|ConfigMap/.*-wireguard"))
            .toList();
    List<String> first = others.stream().filter(id -> !workloads.contains(id)).toList();
    delete(first);
    assertThat(problems())
        .contains(
            first.stream()
                .filter(id -> !isHarmless(id) && !id.matches(SELF_RESTORED))
                .map(id -> id.replaceFirst("//?", " "))
                .toList());
    delete(List.of(ADMINISTRATORS));
    assertThat(CLUSTER.mainstay("apply", "--yes").toString()).contains("[loss-not-accepted]");
    CLUSTER.succeeds("apply", "--yes", "--accept-loss", "kubeadm:cluster-admins");
    CLUSTER.applyChangesNothing();
    delete(workloads);
    assertThat(problems())
        .contains(
            "DaemonSet kube-flannel/kube-flannel-ds",
            "policies-not-enforced",
            "wireguard-peers-outdated");
    delete(namespaces);
    repair();
    areBack("objects", objects, objects());
  }

  @Test
  @Order(2)
  void editsAreRepairedAndWhatUsersOwnSurvives() {
    String subject = "'{\"subjects\": [{\"kind\": \"User\", \"name\": \"ann\"}]}'";
    List<String> edits =
        List.of(
            "patch clusterrolebinding kubeadm:kubelet-bootstrap -p " + subject,
            "patch clusterrolebinding kubeadm:node-proxier -p " + subject,
            "patch clusterrole flannel -p '{\"rules\": []}'",
            "patch clusterrole system:coredns -p '{\"rules\": []}'",
            "-n kube-system patch role kubeadm:kubelet-config -p '{\"rules\": []}'",
            "-n kube-system patch configmap kubeadm-config -p '{\"data\": null}'",
            "-n kube-system patch configmap kube-proxy -p '{\"data\": {\"config.conf\": \"\"}}'",
            "-n kube-public patch configmap cluster-info -p '{\"data\": {\"kubeconfig\": null}}'",
            "-n kube-flannel patch configmap kube-flannel-cfg -p '{\"data\": {\"net-conf.json\":"
                + " null}}'",
            "-n kube-system patch service kube-dns --type merge -p '{\"spec\": {\"selector\":"
                + " {\"k8s-app\": \"none\"}, \"ports\": [{\"port\": 54}]}}'");
    CLUSTER.kubectl(
        "-n kube-system get configmap coredns -o yaml | sed 's/cache 30/cache 31/' | kubectl"
            + " --kubeconfig /etc/kubernetes/admin.conf replace -f -");
    CLUSTER.kubectl("-n kube-system scale deployment coredns --replicas 3");
    CLUSTER.kubectl("-n kube-system set resources daemonset kube-proxy --requests memory=33Mi");
    CLUSTER.kubectl(
        "-n kube-flannel patch daemonset kube-flannel-ds -p '{\"spec\": {\"minReadySeconds\":"
            + " 1}}'");
    edits.forEach(CLUSTER::kubectl);
    assertThat(problems())
        .contains(
            edits.stream()
                .map(edit -> edit.replaceFirst(".*patch \\S+ (\\S+) .*", "$1") + " ")
                .toList());
    CLUSTER.succeeds("apply", "--yes");
    assertThat(problems()).doesNotContain("object-damaged");
    assertThat(CLUSTER.kubectl("get clusterrolebinding kubeadm:kubelet-bootstrap -o wide"))
        .contains("ann", "system:bootstrappers");
    assertThat(
            CLUSTER.kubectl(
                "-n kube-system get configmap/coredns deployment/coredns daemonset/kube-proxy -o"
                    + " yaml"))
        .contains("cache 31", "replicas: 3", "memory: 33Mi");
    assertThat(CLUSTER.kubectl("-n kube-flannel get daemonset -o yaml"))
        .contains("minReadySeconds: 1");
    count("objects edited and repaired", edits.size());
  }

  @Test
  @Order(2)
  void editedSettingsAreRestored() {
    Map<String, String> edits =
        Map.of(
            "-n kube-system get configmap kube-proxy",
                "s/:7443/:7442/; s/oomScoreAdj: null/oomScoreAdj: 17/",
            "-n kube-system get configmap kubeadm-config", "s/:7443/:7442/",
            "-n kube-system get configmap kubelet-config",
                "s/serverTLSBootstrap: true/serverTLSBootstrap: false/",
            "-n kube-flannel get configmap kube-flannel-cfg", "s/10.244.0.0/10.245.0.0/");
    edits.forEach((query, edit) ->
        CLUSTER.kubectl(
            "%s -o json | sed '%s' | kubectl --kubeconfig /etc/kubernetes/admin.conf replace -f -"
                .formatted(query, edit)));
    assertThat(problems())
        .contains(
            "sets server to",
            "sets controlPlaneEndpoint to",
            "sets serverTLSBootstrap to",
            "sets Network to");
    repair();
    assertThat(CLUSTER.kubectl("get configmaps -A -o json"))
        .contains("oomScoreAdj: 17")
        .doesNotContain(":7442", "10.245.0.0", "serverTLSBootstrap: false");
    CLUSTER.on("m1", "kubeadm upgrade node phase kubelet-config --dry-run");
    count("objects edited and repaired", edits.size());
  }

  /**
   * Removes the remaining files of both hosts that match {@code pattern} from the list, and returns
   * them.
   */
  private static Map<String, Set<String>> take(String pattern) {
    Map<String, Set<String>> batch = new HashMap<>();
    REMAINING.forEach((host, files) -> {
      Set<String> its =
          files.stream().filter(file -> file.matches(pattern)).collect(Collectors.toSet());
      assertThat(its).as(pattern).isNotEmpty();
      files.removeAll(its);
      batch.put(host, its);
    });
    return batch;
  }

  private static void deleteAndRepair(String pattern, String... named) {
    Map<String, Set<String>> batch = take(pattern);
    batch.forEach((host, files) -> CLUSTER.on(host, "rm -rf " + String.join(" ", files)));
    assertThat(problems()).contains(named);
    repair();
    batch.forEach((host, files) -> areBack("files", files, files(host)));
  }

  @Test
  @Order(3)
  void emptiedFilesAreRepaired() {
    List<String> files =
        List.of(
            "/etc/kubernetes/manifests/kube-controller-manager.yaml",
            "/etc/kubernetes/pki/sa.key",
            "/etc/kubernetes/admin.conf",
            "/var/lib/kubelet/kubeadm-flags.env",
            "/etc/mainstay/haproxy.cfg");
    CLUSTER.on("m3", "truncate -s 0 " + String.join(" ", files));
    assertThat(problems()).contains(files);
    repair();
    assertThat(CLUSTER.on("m3", "find " + String.join(" ", files) + " -empty")).isEmpty();
    count("files emptied and repaired", files.size());
  }

  @Test
  @Order(4)
  void theIdentityOfAHostHasAdvice() {
    Map<String, Set<String>> batch = take("/etc/mainstay/(stage|node.json)");
    batch.forEach((host, files) -> CLUSTER.on(host, "rm " + String.join(" ", files)));
    Result refused = CLUSTER.mainstay("apply", "--yes");
    assertThat(refused.toString()).contains("node-identity-lost");
    for (JsonNode problem : CLUSTER.status().path("problems")) {
      if (problem.path("code").asString().equals("node-identity-lost")) {
        CLUSTER.on(
            problem.path("where").asString(), problem.path("advice").asString().split("`", -1)[1]);
      }
    }
    repair();
    batch.forEach((_, files) -> count("files with advice", files.size()));
  }

  @Test
  @Order(5)
  void theFilesOfKubeadmAreRestored() {
    // Without both kubelet.conf and config.yaml, a worker counts as reset.
    deleteAndRepair(
        "/etc/kubernetes/(pki/.*|.*[.]conf)|/var/lib/kubelet/pki/.*", "certificate-file-damaged");
    deleteAndRepair(
        "/etc/kubernetes/.*|/var/lib/kubelet/.*", "etcd.yaml", "config.yaml", "kubeadm-flags.env");
  }

  @Test
  @Order(6)
  void theFilesOfMainstayAreRestored() {
    // The status can name a binary only while the record of the installation exists.
    CLUSTER.on("w1", "rm /usr/local/bin/crictl");
    assertThat(problems()).contains("/usr/local/bin/crictl");
    deleteAndRepair(".*", "haproxy.cfg", "/etc/mainstay/address", "/var/lib/mainstay/hosts");
  }

  /** The repairs must also hold for what a node needs only when it boots. */
  @Test
  @Order(7)
  void theClusterSurvivesARebootAndIsWhole() {
    for (String host : HOSTS) {
      CLUSTER.playground.stop(new NodeName(host));
      CLUSTER.playground.start(new NodeName(host));
    }
    await().atMost(Duration.ofMinutes(3)).until(() -> CLUSTER.mainstay("verify").exit() == 0);
    CLUSTER.isHealthy(Duration.ofMinutes(2));
    Secrets secrets = new Secrets(CLUSTER);
    secrets.create("swept");
    secrets.areEncrypted(SharedCluster.MASTERS);
    try (IsolatedPods pods =
        new IsolatedPods(CLUSTER, "m3." + SharedCluster.DOMAIN, "w1." + SharedCluster.DOMAIN, 2)) {
      pods.check(true);
    }
    assertThat(REMAINING.values()).allMatch(Set::isEmpty);
    assertThat(USED).isEqualTo(HARMLESS.keySet());
    System.out.println("e2e: the sweep: " + COUNTS);
  }
}
