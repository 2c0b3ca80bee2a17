package dev.mainstay.features.autopilot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.certificates.serving.ApprovalRequests;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.ApiServer;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.hosts.containerd.RuntimeClasses;
import dev.mainstay.cluster.network.policies.PolicyManifest;
import dev.mainstay.cluster.network.policies.PolicyRequests;
import dev.mainstay.cluster.nodes.cloud.CloudRequests;
import dev.mainstay.cluster.nodes.data.FindNodeData;
import dev.mainstay.cluster.nodes.data.LocalVolumes;
import dev.mainstay.cluster.nodes.details.InspectNode;
import dev.mainstay.cluster.nodes.details.NodeDetails;
import dev.mainstay.cluster.nodes.drain.FindBlockingBudgets;
import dev.mainstay.cluster.nodes.drain.FindLonePods;
import dev.mainstay.cluster.nodes.labels.ChangeLabels;
import dev.mainstay.cluster.nodes.upgrade.FindRemovedApis;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.rotation.TokenRequests;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.volumes.data.FindVolumeData;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.RuntimeSpec;
import dev.mainstay.ssh.Output;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The requests of features against a real API server. The tests share it, so each has its own
 * nodes.
 */
final class FeatureRequestsE2E {
  private static final ClusterSpec SPEC = Fixture.spec(1, 6);
  private static final String POD =
      """
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: %s, %s},
       spec: {nodeName: %s.demo.internal, containers: [{name: c, image: i}], %s}}
      """;
  private static final String OWNER =
      "ownerReferences: [{apiVersion: apps/v1, kind: %s, name: o, uid: u, controller: true}]";
  private static final String READY =
      "{phase: Running, conditions: [{type: Ready, status: 'True'}]}";
  private static ApiServer server;

  private final RemoteScripts remote;
  private final KubeClient api;
  private final ApiLists lists;
  private final Bundle bundle;
  private final FakeHost master;

  FeatureRequestsE2E(@TempDir Path directory) {
    remote = new RemoteScripts(server);
    api = KubeClient.checking("the test", remote, SPEC.masters());
    lists = new ApiLists("the test", remote, SPEC.masters());
    bundle = Fixture.bundle(directory);
    master = FakeHost.of(SPEC, "m1").at(Stage.PROVISIONED, SPEC, bundle);
  }

  @BeforeAll
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  static void start(@TempDir Path logs) throws Exception {
    server = new ApiServer(logs);
    server.shell(
        "kubectl create serviceaccount default; kubectl -n kube-system create serviceaccount"
            + " default");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void stopInterfering() {
    server.interference = UnaryOperator.identity();
  }

  private static void create(String... objects) throws InterruptedException {
    server.shell(
        "kubectl create --validate=false -f - <<'EOF'\n"
            + String.join("\n---\n", objects)
            + "\nEOF");
  }

  private static String pod(String name, String node, String metadata) {
    return POD.formatted(name, metadata, node, "");
  }

  private static String node(String name, String metadata, String spec) {
    return "{apiVersion: v1, kind: Node, metadata: {name: %s.demo.internal, %s}, spec: {%s}}"
        .formatted(name, metadata, spec);
  }

  private void setStatus(String path, String status) throws InterruptedException {
    api.change(
        List.of(
            ApiRequest.patch(
                path + "/status",
                "merge-patch+json",
                Manifests.documents("status: " + status).getFirst())));
  }

  private static String podPath(String name) {
    return ApiKind.POD.path("default", name);
  }

  private ClusterFacts facts() {
    return Fixture.facts(List.of(master.facts()), Optional.empty());
  }

  private void run(RunnableAction action) throws InterruptedException {
    action.run(
        new StepContext(
            SPEC,
            facts(),
            bundle,
            remote,
            new Observe(server, Clock.systemUTC()),
            _ -> {},
            Duration.ZERO),
        _ -> {});
  }

  private static Plan<Action> drainOf(String node) {
    Action drain =
        new RunnableAction() {
          @Override
          public boolean run(StepContext context, Progress progress) {
            return false;
          }

          @Override
          public Optional<NodeSpec> drains() {
            return Optional.of(Fixture.node(SPEC, node));
          }
        };
    return new Plan<>(
        List.of(
            new Phase<>(
                "drain",
                "drain",
                List.of(
                    Steps.onCluster(
                        "drain", StepReason.SETTINGS_DIFFER, "drain", Set.of(), drain)))));
  }

  @Test
  void aListHasAllItsPages() throws Exception {
    ApiKind kind = new ApiKind("v1", "ConfigMap", "configmaps", true);
    String path = kind.path("kube-public");
    api.change(
        IntStream.range(0, 501)
            .mapToObj(number ->
                ApiRequest.send("POST", path, kind.named("kube-public", "n" + number).tree()))
            .toList());
    assertThat(
            lists.itemsOfEach(
                List.of(
                    ApiRequest.get(path),
                    ApiRequest.listMetadata(path),
                    ApiRequest.listMetadata(path).with("labelSelector", "none"))))
        .extracting(List::size)
        .containsExactly(501, 501, 0);
    assertThatThrownBy(() -> lists.items(ApiRequest.get("/api/v1/absent")))
        .hasMessageContainingAll("could not check the test", "HTTP 404");
  }

  @Test
  void findsThePodsThatBlockADrain() throws Exception {
    String replica = "labels: {app: web}, " + OWNER.formatted("ReplicaSet");
    create(
        pod("lone", "w1", ""),
        pod("exited", "w1", ""),
        pod("deleted", "w1", ""),
        pod("elsewhere", "w9", ""),
        pod("web", "w1", replica),
        pod("web-pending", "w1", replica),
        pod("web-elsewhere", "w9", replica),
        "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec:"
            + " {minAvailable: 1, unhealthyPodEvictionPolicy: AlwaysAllow, selector: {matchLabels:"
            + " {app: web}}}}");
    setStatus(podPath("exited"), "{phase: Succeeded}");
    setStatus(podPath("web"), READY);
    setStatus(podPath("web-elsewhere"), READY);
    server.shell("kubectl delete pod deleted --wait=false; kubectl get pods");
    assertThat(new FindLonePods(server).find(SPEC, facts(), drainOf("w1")))
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .endsWith("no controller: default/lone");
    assertThat(new FindBlockingBudgets(server).find(SPEC, facts(), drainOf("w1")))
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .endsWith("Affected pods: default/web");
    assertThat(new FindLonePods(server).find(SPEC, facts(), drainOf("m1"))).isEmpty();
  }

  @Test
  void onlyWhoMayExecSetsABackupCommand() throws Exception {
    Path chart = Path.of("../addons/src/main/resources/dev/mainstay/features/addons/builtin");
    create(
        Stream.of(
                Files.readString(chart.resolve("local-storage/objects.yaml"))
                    .split("(?m)^---$", -1))
            .filter(object -> object.contains("name: mainstay-backup-commands"))
            .toArray(String[]::new));
    server.shell(
        """
        kubectl create namespace dumps
        kubectl create clusterrole storage --verb '*' --resource pvc,pvc/status,storageclasses
        kubectl create clusterrolebinding storage --clusterrole storage --group system:authenticated
        kubectl -n dumps create role exec --verb create --resource pods/exec
        kubectl -n dumps create rolebinding exec --role exec --user operator
        """);
    String claim =
        "create -f - <<< '---\n"
            + "{kind: PersistentVolumeClaim, apiVersion: v1, metadata: {name: %s, annotations:"
            + " {%s}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}}'"
            + " --validate=false";
    String command = "mainstay.dev/backup-command";
    String withCommand = claim.formatted("dump", command + ": dump");
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> !isAdmitted("editor", withCommand + " --dry-run=server"));

    for (String controller : List.of("statefulset-controller", "ephemeral-volume-controller")) {
      assertThat(
              isAdmitted(
                  "system:serviceaccount:kube-system:" + controller,
                  withCommand + " --dry-run=server"))
          .as(controller)
          .isTrue();
    }
    assertThat(isAdmitted("editor", claim.formatted("plain", ""))).isTrue();
    assertThat(isAdmitted("editor", "annotate pvc plain " + command + "=id")).isFalse();
    assertThat(
            isAdmitted(
                "editor",
                "patch pvc plain --subresource status -p 'metadata: {annotations: {"
                    + command
                    + ": id}}'"))
        .isFalse();
    assertThat(isAdmitted("operator", "annotate pvc plain " + command + "=id")).isTrue();
    assertThat(isAdmitted("editor", "annotate pvc plain mainstay.dev/backup-container=other"))
        .isFalse();
    assertThat(isAdmitted("editor", "annotate pvc plain other=value")).isTrue();
    assertThat(isAdmitted("editor", "annotate pvc plain " + command + "-")).isTrue();
    create(
        "---\n"
            + "{kind: StorageClass, apiVersion: storage.k8s.io/v1, metadata: {name: dumps,"
            + " annotations: {"
            + command
            + ": id}}, provisioner: p}");
    assertThat(
            isAdmitted("operator", "annotate --overwrite storageclass dumps " + command + "=other"))
        .isFalse();
    server.shell(
        "kubectl delete validatingadmissionpolicies,validatingadmissionpolicybindings"
            + " mainstay-backup-commands");
  }

  /** Fails if anything else than the policy for backup commands rejects the request. */
  private static boolean isAdmitted(String user, String arguments) throws InterruptedException {
    String output =
        server.shell(
            "kubectl -n dumps --as %s %s 2>&1 && echo admitted || true".formatted(user, arguments));
    assertThat(output).containsAnyOf("admitted", "A backup command runs inside a pod");
    return output.contains("admitted");
  }

  @Test
  void findsTheDataOnANode() throws Exception {
    String volume =
        "{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s}, spec: {capacity: {storage:"
            + " 1}, accessModes: [ReadWriteOnce], %s}}";
    String affinity =
        ", nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key:"
            + " kubernetes.io/hostname, operator: In, values: [%s]}]}]}}";
    String csi = "csi: {driver: d, volumeHandle: h}";
    create(
        volume.formatted(
            "local",
            "local: {path: /d}, claimRef: {namespace: default, name: data}"
                + affinity.formatted("w2.demo.internal")),
        volume.formatted("one", csi + affinity.formatted("a")),
        volume.formatted("several", csi + affinity.formatted("a, b")),
        volume.formatted(
            "unpinned", "hostPath: {path: /d}, claimRef: {namespace: default, name: path}"),
        """
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: path, annotations: {volume.kubernetes.io/selected-node: w2.demo.internal}},
         spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}}
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: osd, labels: {app: rook-ceph-osd}}, spec: {selector: {matchLabels: {a: b}},
         template: {metadata: {labels: {a: b}}, spec: {nodeName: w2.demo.internal, containers: [{name: c, image: i}]}}}}
        ---
        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: replicas.longhorn.io},
         spec: {group: longhorn.io, scope: Namespaced, names: {plural: replicas, kind: Replica}, versions: [
          {name: v1beta1, served: false, storage: false, schema: {openAPIV3Schema: {type: object}}},
          {name: v1beta2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
        """,
        POD.formatted(
            "db",
            OWNER.formatted("StatefulSet"),
            "w2",
            "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]"));
    server.shell("kubectl wait --for condition=Established crd/replicas.longhorn.io");
    create(
        "{apiVersion: longhorn.io/v1beta2, kind: Replica, metadata: {name: r}, spec: {nodeID:"
            + " w2.demo.internal}}");

    KubernetesName node = new KubernetesName("w2.demo.internal");
    FindVolumeData data = new FindVolumeData(remote, SPEC.masters());
    assertThat(data.on(node))
        .map(Loss::what)
        .containsExactly(
            "the local volume default/data",
            "the hostPath volume default/path",
            "a Rook OSD",
            "Longhorn replicas");
    assertThat(new FindNodeData(remote, SPEC.masters()).tiedPods(node))
        .containsExactly("default/db");
    assertThat(LocalVolumes.byNode(lists))
        .isEqualTo(Map.of(node.value(), List.of("default/data"), "a", List.of("one")));
    assertThat(RetirementRequests.hasStatefulPods(api, node.value())).isTrue();
    assertThat(RetirementRequests.hasStatefulPods(api, "m1.demo.internal")).isFalse();
  }

  @Test
  void showsANodeAndWhetherItIsInitialized() throws Exception {
    create(
        node("w3", "", "unschedulable: true"),
        node("w4", "", "taints: [{key: %s, effect: NoSchedule}]".formatted(CloudNodes.TAINT)),
        pod("shown", "w3", ""));
    assertThat(CloudRequests.initialized(api, "w3.demo.internal", "w4.demo.internal", "absent"))
        .containsExactly("w3.demo.internal");
    NodeDetails details = new InspectNode(server).inspect(SPEC, Fixture.node(SPEC, "w3"));
    assertThat(details.kubernetes().orElseThrow().isCordoned()).isTrue();
    assertThat(details.pods().orElseThrow())
        .containsExactly(
            new NodeDetails.NodePod(
                "default", "shown", Optional.of("Pending"), Optional.empty(), 0));
  }

  @Test
  void findsARemovedApiInTheMetrics() throws Exception {
    master.kubelet = "v1.36.1";
    api.get(ApiRequest.get("/api/v1/componentstatuses"));
    assertThat(new FindRemovedApis(server).find(SPEC, facts())).isEmpty();
    // No API that this server enables has a date of removal.
    server.interference =
        output ->
            new Output(
                0, output.stdout().replace("removed_release=\"\"", "removed_release=\"1.36\""), "");
    assertThat(new FindRemovedApis(server).find(SPEC, facts()))
        .extracting(Problem::where)
        .contains("v1 componentstatuses");
  }

  @Test
  void createsAndDeletesRuntimeClasses() throws Exception {
    run(new RuntimeClasses.Change(Set.of("crun", "kata"), Set.of()));
    run(new RuntimeClasses.Change(Set.of("crun"), Set.of("kata", "absent")));
    assertThat(
            server.shell(
                "kubectl get runtimeclasses -l app.kubernetes.io/managed-by=mainstay -o"
                    + " 'jsonpath={.items[*].handler} {..manager} {..nodeSelector}'"
                    + " --show-managed-fields"))
        .isEqualTo("crun mainstay {\"%scrun\":\"true\"}".formatted(RuntimeSpec.LABEL_PREFIX));
  }

  @Test
  void awaitsAndRemovesThePolicyController() throws Exception {
    PolicyManifest manifest = PolicyRequests.manifest(SPEC);
    String labels =
        "namespace: kube-system, "
            + OWNER.formatted("DaemonSet")
            + ", labels: {k8s-app: "
            + PolicyRequests.NAME
            + ", "
            + ClusterApi.Workload.DIGEST
            + ": '%s'}";
    create(
        manifest.text(),
        pod("ready", "w4", labels.formatted(manifest.digest())),
        pod("pulling", "w5", labels.formatted(manifest.digest())),
        pod("new", "w6", labels.formatted(manifest.digest())),
        pod("outdated", "w9", labels.formatted("old")),
        pod("other", "w9", "namespace: kube-system"));
    setStatus(ApiKind.POD.path("kube-system", "ready"), READY);
    setStatus(
        ApiKind.POD.path("kube-system", "pulling"),
        "{containerStatuses: [{name: c, state: {waiting: {reason: ErrImagePull}}}]}");
    assertThat(PolicyRequests.waiting(lists, SPEC, manifest))
        .containsExactly(
            "m1 (no pod)",
            "w1 (no pod)",
            "w2 (no pod)",
            "w3 (no pod)",
            "w5 (ErrImagePull)",
            "w6 (starting)");

    String objects =
        "kubectl -n kube-system get clusterrolebindings,clusterroles,serviceaccounts,daemonsets -o"
            + " name --field-selector metadata.name="
            + PolicyRequests.NAME;
    assertThat(server.shell(objects)).hasLineCount(4);
    run(PolicyRequests.removal());
    run(PolicyRequests.removal());
    assertThat(server.shell(objects)).isEmpty();
    assertThat(lists.items(ApiRequest.get(ApiKind.POD.path("kube-system"))))
        .filteredOn(pod -> !pod.path("metadata").has("deletionTimestamp"))
        .extracting(pod -> pod.at("/metadata/name").asString())
        .containsExactly("other");
  }

  @Test
  void readsTheNodesThatAutopilotHasRetired() throws Exception {
    List<String> none = List.of();
    List<String> blocked = List.of("old1.demo.internal", "old2.demo.internal");
    List<String> kept = List.of("old2.demo.internal");
    assertThat(RetirementRequests.retired(lists, SPEC)).isEqualTo(List.of(none, none, none));
    run(RetirementRequests.block(blocked));
    create(
        node("old1", "", "taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]"),
        node("old2", "", ""),
        node("old3", "", ""),
        pod("fenced", "old1", OWNER.formatted("StatefulSet")),
        pod("not-fenced", "old2", OWNER.formatted("StatefulSet")));
    for (String node : List.of("old1", "old2", "old3", "absent")) {
      run(RetirementRequests.retire(node + ".demo.internal"));
    }
    assertThat(server.shell("kubectl get nodes -o name")).doesNotContain("old1", "old3");
    assertThat(RetirementRequests.retired(lists, SPEC)).isEqualTo(List.of(blocked, blocked, kept));
    server.shell("kubectl delete validatingadmissionpolicybinding mainstay-retired-nodes");
    assertThat(RetirementRequests.retired(lists, SPEC)).isEqualTo(List.of(kept, none, kept));
    run(RetirementRequests.block(none));
    assertThat(server.shell("kubectl get validatingadmissionpolicies -o name")).isEmpty();
  }

  @Test
  void approvesOnlyTheRequestThatItHasListed() throws Exception {
    String pem =
        server.shell(
            "openssl req -config /dev/null -new -key $ca.key -subj"
                + " /O=system:nodes/CN=system:node:w1 | base64 -w0");
    String request =
        "{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name:"
            + " %s}, spec: {signerName: %s, usages: [server auth], request: '%s'}}";
    String serving = request.formatted("serving", "kubernetes.io/kubelet-serving", pem);
    create(serving, request.formatted("other", "example.com/other", pem));
    ApprovalRequests requests = new ApprovalRequests(remote, server.node());
    List<JsonNode> replaced = requests.list();
    assertThat(replaced).hasSize(1);
    server.shell("kubectl delete csr serving");
    create(serving);
    String conditions = "kubectl get csr -o 'jsonpath={..conditions[*].type}'";
    assertThat(requests.approve(replaced)).isFalse();
    assertThat(server.shell(conditions)).isEmpty();
    assertThat(requests.approve(requests.list())).isTrue();
    assertThat(server.shell(conditions)).isEqualTo("Approved");
  }

  @Test
  void simpleWritesWorkOnAMasterWithoutCurl() throws Exception {
    String path = ApiKind.CONFIG_MAP.path("default", "plain");
    ApiRequest create =
        ApiRequest.send(
            "POST",
            ApiKind.CONFIG_MAP.path("default"),
            ApiKind.CONFIG_MAP.named("default", "plain").tree());
    ApiRequest patch = ApiRequest.merge(path, Manifests.documents("data: {a: b}").getFirst());
    ApiRequest outdated =
        ApiRequest.merge(path, Manifests.documents("metadata: {resourceVersion: '1'}").getFirst());
    ApiRequest delete = ApiRequest.delete(path);
    // The server has its own mount namespace.
    String eachCurl =
        "for curl in /usr/bin/curl /usr/local/lib/mainstay/tools/libexec/curl; do %s $curl; done";
    server.shell(eachCurl.formatted("mount --bind /dev/null"));
    try {
      assertThatThrownBy(() -> api.write(List.of(create, patch.with("dryRun", "All"))))
          .hasMessageContaining("curl");
      List<ApiResponse> responses =
          api.write(List.of(patch, create, create, patch, outdated, delete, delete));
      assertThat(responses)
          .map(ApiResponse::status)
          .containsExactly(404, 200, 409, 200, 409, 200, 404);
      assertThat(responses.getFirst().message()).isEqualTo("configmaps \"plain\" not found");
      assertThat(responses.get(3).body().at("/data/a").asString()).isEqualTo("b");
    } finally {
      server.shell(eachCurl.formatted("umount"));
    }
  }

  @Test
  void changesTheLabelsAndTaintsOfANode() throws Exception {
    create(node("labeled", "labels: {old: a}", "taints: [{key: old, effect: NoSchedule}]"));
    String changes =
        "label @ new=b old- -- annotate @ note=c -- taint @ new=d:NoExecute old:NoSchedule- --"
            + " provider-id @ first -- provider-id @ second --";
    run(new ChangeLabels(List.of(changes.replace("@", "labeled.demo.internal").split(" ", -1))));
    assertThat(
            server.shell(
                "kubectl get node labeled.demo.internal -o 'jsonpath={.metadata.labels.*} {..note}"
                    + " {..providerID} {..taints[*].key}'"))
        .isEqualTo("b c first new node.kubernetes.io/not-ready");
  }

  @Test
  void removesOnlyServiceAccountTokensFromSecrets() throws Exception {
    TokenRequests.reissue(api);
    String secret =
        "{apiVersion: v1, kind: Secret, type: %s, data: {token: dA==, other: bw==}, metadata:"
            + " {name: %s, annotations: {kubernetes.io/service-account.name: default}}}";
    create(
        secret.formatted("kubernetes.io/service-account-token", "a"),
        secret.formatted("Opaque", "b"));
    TokenRequests.reissue(api);
    assertThat(
            server.shell(
                "kubectl get secrets a b -o 'jsonpath={range"
                    + " .items[*]}{.data.token},{.data.other};{end}'"))
        .isEqualTo(",bw==;dA==,bw==;");
  }

  @Test
  void reportsAKubeletThatTheApiServerCannotReach() throws Exception {
    create(node("no-address", "", ""));
    assertThat(
            remote.read(
                server.node(),
                "probing",
                "certificates/serving/kubelets",
                List.of("absent", "no-address.demo.internal"),
                StepContext.API_DEADLINE))
        .hasLineCount(1)
        .startsWith("unreachable-kubelet no-address.demo.internal no preferred addresses");
  }
}
