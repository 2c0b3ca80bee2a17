package dev.mainstay.features.adoption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.certificates.KubeadmCertificate;
import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.etcd.ClusterBackups;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.hosts.delivery.DeliveryAction;
import dev.mainstay.cluster.hosts.preflight.Preflight;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.nodes.join.Rebuild;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.BundleImages;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlanAdoptionTest {
  private final PlainHost master = new PlainHost("m1", "10.77.0.11");
  private final PlainHost worker = new PlainHost("w1", "10.77.0.21");
  private final ClusterSpec spec =
      PlainHost.spec(
          PlainHost.file(master, worker).replace("workers:", "  m2: 10.77.0.12\nworkers:"));
  private final Bundle bundle;

  PlanAdoptionTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
  }

  private FakeHost plain(String name) {
    FakeHost host = FakeHost.of(spec, name);
    host.foreignNode = Optional.of("");
    host.kubeconfigs.put("kubelet", "https://10.77.0.11:6443");
    host.fingerprints.put("/etc/kubernetes/pki/ca.crt", PlainHost.CA);
    return host;
  }

  private ClusterFacts facts(FakeHost first) {
    return Fixture.facts(
        List.of(first.facts(), FakeHost.of(spec, "m2").facts(), plain("w1").facts()),
        Optional.empty());
  }

  private Plan<Action> plan(FakeHost first) {
    return new PlanAdoption(
            spec,
            facts(first),
            bundle,
            Features.files(spec),
            AdoptionGuard.check(spec, PlainHost.cluster(master, worker)))
        .plan();
  }

  @Test
  void backupsComeFirstAndNoClientMovesBeforeTheEndpointWorks() {
    Plan<Action> plan = plan(plain("m1"));
    List<String> order =
        List.of(
            "backup/w1/files",
            "backup/m1/snapshot",
            "hosts/m1/configure",
            "hosts/m1/verify",
            "hosts/w1/configure",
            "hosts/w1/verify",
            "certificates/m1/names",
            "endpoint/m1/configmaps",
            "nodes/m1/finish",
            "nodes/w1/finish");

    for (int i = 1; i < order.size(); i++) {
      assertThat(Plans.waits(plan, "adopt/" + order.get(i), "adopt/" + order.get(i - 1)))
          .as(order.get(i))
          .isTrue();
    }
    assertThat(plan.steps()).noneMatch(step -> step.node().equals("m2"));
    assertThat(Plans.step(plan, "adopt/hosts/w1/configure").action().writtenFiles())
        .filteredOn(file -> file.path().equals(ProxyConfig.PATH))
        .singleElement()
        .satisfies(proxy -> assertThat(proxy.content()).contains("@m1:6443").doesNotContain("m2"));
  }

  @Test
  void imagesThatANodeHasAreNotSentToIt() {
    String pause = BundleImages.require(bundle, "pause");
    worker.texts.put("complete-images", "example.com/app:1\n" + pause);
    Plan<Action> plan = plan(plain("m1"));
    assertThat(((AdoptAction.KeepImages) Plans.step(plan, "adopt/hosts/w1/pin").action()).images())
        .extracting(Artifact::reference)
        .containsExactly(pause);
    assertThat(sentTo(plan, "w1")).isNotEmpty().doesNotContain(pause);
    assertThat(sentTo(plan, "m1")).contains(pause);
  }

  private static Stream<String> sentTo(Plan<Action> plan, String node) {
    return ((DeliveryAction.Deliver) Plans.step(plan, "adopt/hosts/" + node + "/deliver").action())
        .artifacts().stream().map(Artifact::reference);
  }

  @Test
  void aResumedAdoptionLeavesFinishedNodesAlone() {
    Plan<Action> plan = plan(FakeHost.of(spec, "m1").at(Stage.PROVISIONED, spec, bundle));

    assertThat(Plans.ids(plan))
        .contains("adopt/nodes/w1/finish")
        .filteredOn(id -> id.contains("/m1/"))
        .containsExactly("adopt/backup/m1/snapshot");
  }

  @Test
  void anInterruptedAdoptionIsOnlyAWarningAboutTheRemainingNodes() {
    assertThatThrownBy(() -> facts(plain("m1")).requireManaged(spec))
        .hasMessageContaining("nodes: m1, w1");

    ClusterFacts interrupted = facts(FakeHost.of(spec, "m1").at(Stage.PROVISIONED, spec, bundle));
    interrupted.requireManaged(spec);
    assertThat(interrupted.pendingAdoption(spec).orElseThrow().what()).endsWith("nodes: w1");
  }

  @Test
  void aMasterThatAwaitsAdoptionIsNotEmptyForARebuild(@TempDir Path directory) throws IOException {
    ClusterBackup backup = ClusterBackups.in(directory, "10.96.0.0/12");
    assertThatThrownBy(() -> Rebuild.of(spec, facts(plain("m1")), backup))
        .hasMessageContaining("m1: the cluster cannot be rebuilt on this host");
  }

  @Test
  void expiredCertificatesAreRenewedInAPlanOfTheirOwn() {
    master.certificate(KubeadmCertificate.ETCD_SERVER.file(), -1);
    master.certificate(HostCertificates.KUBELET_CLIENT, -1);
    Plan<Action> plan = plan(plain("m1"));

    assertThat(Plans.waits(plan, "adopt/certificates/m1/renew", "adopt/certificates/m1/kubelet"))
        .isTrue();
    assertThat(Plans.waits(plan, "adopt/certificates/m1/kubelet", "adopt/backup/m1/files"))
        .isTrue();
    assertThat(Plans.ids(plan)).noneMatch(id -> id.startsWith("adopt/hosts"));
  }

  @Test
  void aNodeOfAClusterWithAnotherCaIsRefused() {
    FakeHost first = plain("m1");
    assertThat(Preflight.check(spec, facts(first))).isEmpty();

    first.fingerprints.replaceAll((_, _) -> "other");
    assertThat(Preflight.check(spec, facts(first)))
        .extracting(Problem::code)
        .containsExactly(ProvisionError.HOST_IN_OTHER_CLUSTER);
  }

  private Plan<Action> nextPlan(ClusterSpec file) {
    ClusterSpec running = PlainHost.spec(PlainHost.file(master, worker));
    List<FakeHost> hosts = file.nodes().stream().map(FakeHost::new).toList();
    hosts.stream()
        .filter(host -> running.nodes().contains(host.node))
        .forEach(host -> host.at(Stage.PROVISIONED, running, bundle));
    PodManifest.COMPONENTS.forEach(component ->
        hosts.getFirst().manifests.put(component, master.files.get(StaticPod.path(component))));
    ClusterApi api = Fixture.withDnsOn(Fixture.api(running, bundle), List.of("m1", "m1"));
    return Plans.of(
        file,
        Fixture.facts(hosts.stream().map(FakeHost::facts).toList(), Optional.of(api)),
        bundle);
  }

  @Test
  void anAdoptedMasterDoesNotRestartWhileAnotherIsMissing() {
    assertThat(Plans.ids(nextPlan(spec)))
        .contains("masters/join/m2")
        .doesNotContain("masters/amend/m1");
  }

  @Test
  void stepsThatNeedTheApiWaitForTheRestartOfTheOnlyMaster() {
    Plan<Action> plan = nextPlan(PlainHost.spec(PlainHost.file(master, worker)));

    assertThat(Plans.waits(plan, "cluster/addons/dns-spread", "masters/amend/m1")).isTrue();
    assertThat(Plans.step(plan, "masters/amend/m1").action().writtenFiles().toString())
        .contains("--shutdown-delay-duration=5s", "--advertise-client-urls=https://m1:2379");
  }

  @Test
  void theOwnersDnsServerGetsNoStepsAndStaticPodsGetTheirAdditions() {
    Plan<Action> plan =
        nextPlan(
            PlainHost.spec(
                PlainHost.file(master, worker)
                    + "dns: {managed: false}\n"
                    + "staticPods: {etcd: {env: [{name: GOGC, value: 50}]}}"));
    assertThat(Plans.ids(plan))
        .contains("cluster/settings/kubeadm-config")
        .noneMatch(id -> id.contains("dns"));
    assertThat(Plans.step(plan, "masters/amend/m1").action().writtenFiles())
        .filteredOn(file -> file.path().equals(StaticPod.path("etcd")))
        .singleElement()
        .extracting(HostFile::content)
        .asString()
        .contains("name: GOGC", "https://m1:2379");
  }

  @Test
  void aReleaseIsTheCauseOfAPendingAdoption() {
    FakeHost released = plain("m1");
    released.traces.add("/etc/mainstay/unmanaged");
    assertThatThrownBy(() -> facts(released).requireManaged(spec))
        .isInstanceOfSatisfying(
            Failure.class, failure -> assertThat(failure.code().id()).isEqualTo("adoption-pending"))
        .cause()
        .hasMessageContaining("a released cluster");
  }
}
