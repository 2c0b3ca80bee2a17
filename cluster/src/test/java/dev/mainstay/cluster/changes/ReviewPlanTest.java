package dev.mainstay.cluster.changes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.facts.NodeRuntime;
import dev.mainstay.cluster.facts.StaticPodState;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.hosts.delivery.PlanMissingImages;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReviewPlanTest extends PlannerCase {
  private static final String REJECTION =
      "control-plane failed calling webhook \"guard.example.com\": service not found\n";

  private final FakeHosts remote = new FakeHosts();
  private final FakeHost[] hosts = allFinished();

  ReviewPlanTest(@TempDir Path folder) {
    super(folder);
  }

  private ClusterFacts facts(Optional<ClusterApi> api) {
    return Fixture.facts(Stream.of(hosts).map(FakeHost::facts).toList(), api);
  }

  private List<Problem> review() throws InterruptedException {
    return new ReviewPlan(
            remote,
            Plans.input(SPEC, facts(Optional.of(Fixture.api(SPEC, bundle))), bundle),
            change(hosts))
        .warnings();
  }

  private static NodeRuntime runtime(StaticPodState staticPods, Set<String> missingImages) {
    return new NodeRuntime(
        staticPods,
        missingImages,
        List.of(),
        Optional.empty(),
        OptionalInt.empty(),
        false,
        NodeRuntime.NONE.encryption(),
        Map.of(),
        false,
        NodeRuntime.NONE.preparation(),
        NodeRuntime.NONE.setup(),
        NodeRuntime.NONE.tunnel());
  }

  @Test
  void anEmptyPlanWarnsOnlyIfTheClusterDoesNotWork() throws Exception {
    assertThat(review()).isEmpty();
    assertThat(remote.ran).noneMatch(ran -> ran.script().matches("(changes|nodes)/.*"));
    remote.answer("checks/pods/inspect", new Output(0, "read-only /var\nend ok\n", ""));
    assertThat(review().toString()).contains("/var is read-only");
  }

  @Test
  void aWebhookThatRejectsPodsStopsAnUpgradeBeforeItBegins() {
    hosts[1].kubelet = "v1.36.1";
    remote.answer("changes/admission", new Output(0, REJECTION, ""));
    assertThatThrownBy(this::review)
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("guard.example.com");
  }

  @Test
  void anInterruptedUpgradeResumesDespiteTheWebhook() throws Exception {
    hosts[1].kubelet = "v1.36.1";
    hosts[1].traces.add("/var/lib/mainstay/upgrade");
    remote.answer("changes/admission", new Output(0, REJECTION, ""));
    assertThat(review().toString()).contains("warning", "guard.example.com");
  }

  @Test
  void aCopyOfAManifestStopsOnlyAPlanThatReplacesItsPod() throws Exception {
    List<StaticPodState.Duplicate> copy =
        List.of(new StaticPodState.Duplicate("copy.bak", "kube-scheduler.yaml", "kube-scheduler"));
    hosts[0].runtime = runtime(new StaticPodState(copy, List.of(), List.of()), Set.of());
    assertThat(review()).isEmpty();
    hosts[0].runtime =
        runtime(
            new StaticPodState(
                copy,
                List.of(new StaticPodState.Stale("kube-scheduler", "runs old flags")),
                List.of()),
            Set.of());
    assertThatThrownBy(this::review)
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("m1: copy.bak");
  }

  @Test
  void missingImagesComeFromTheBundleOfTheManifestsVersionWithoutAnApi() throws Exception {
    hosts[0].runtime =
        runtime(
            NodeRuntime.NONE.staticPods(),
            Set.of("registry.k8s.io/kube-apiserver:v1.36.3", "example.com/own:1"));
    List<KubernetesVersion> asked = new ArrayList<>();
    Phase<Action> phase =
        PlanMissingImages.plan(
            SPEC.with(new KubernetesVersion(1, 37, 2)),
            facts(Optional.empty()),
            (version, _) -> {
              asked.add(version);
              return bundle;
            },
            new ArrayList<>());
    assertThat(asked).containsExactly(new KubernetesVersion(1, 36, 3));
    assertThat(phase.steps())
        .singleElement()
        .extracting(Step::what)
        .asString()
        .startsWith("import registry.k8s.io/kube-apiserver:v1.36.3 for the static pods");
  }

  @Test
  void aPlanMadeWithoutTheApiIsPartialUnlessTheClusterIsNew() {
    Changes blind =
        new Changes(
            SPEC,
            facts(Optional.empty()),
            bundle,
            List.of(),
            found(hosts),
            List.of(),
            Optional.empty(),
            List.of());
    assertThat(blind.isPartial()).isTrue();
    assertThat(blind.warnings().toString()).contains("may be incomplete");
    assertThat(changes(found(hosts)).isPartial()).isFalse();
  }

  @Test
  void anUpgradeDoesNotOverwriteACoreDnsWithoutKubeadmsService() {
    hosts[1].kubelet = "v1.36.1";
    remote.answer(
        "nodes/settings/edits",
        new Output(
            0,
            "live "
                + Base64.getEncoder()
                    .encodeToString("{\"items\": [{\"kind\": \"Deployment\"}]}".getBytes(UTF_8)),
            ""));
    assertThatThrownBy(this::review).hasMessageContaining("is not kubeadm's");
  }

  @Test
  void theStoredConfigurationCountsOnlyIfItIsNotTheTarget() {
    ClusterApi api = Fixture.api(SPEC, bundle);
    Changes changes =
        new Changes(
            SPEC,
            facts(Optional.of(api)),
            bundle,
            List.of(),
            new Plan<>(List.of()),
            List.of(),
            Optional.empty(),
            List.of());
    assertThat(changes.contents()).doesNotContain(api.description());
    assertThat(changes.replacedDigest(SPEC)).isEmpty();
    assertThat(changes.replacedDigest(Fixture.spec(5, 4))).isNotEmpty();
  }
}
