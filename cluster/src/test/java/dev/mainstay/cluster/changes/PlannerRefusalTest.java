package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.kubeadm.StaticPodTest;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Domain;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.components.ApiServerFlags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes that the planner refuses. */
final class PlannerRefusalTest extends PlannerCase {
  PlannerRefusalTest(@TempDir Path folder) {
    super(folder);
  }

  @Test
  void twoEtcdClustersAreNothingToGoOnWith() {
    ClusterApi api = Fixture.api(SPEC, bundle);
    ClusterApi recovered = Fixture.withMembers(api, api.members().subList(0, 1));
    ClusterApi old =
        Samples.clusterApi(
            api.nodes(),
            api.workloads(),
            api.members(),
            api.endpoints(),
            api.description(),
            api.stored(),
            api.dns(),
            Set.of("m1.demo.internal"),
            700,
            Set.of("m1.demo.internal"),
            false,
            Map.of());
    assertThatThrownBy(() -> plan(SPEC, Optional.of(recovered), allFinished()))
        .as("as the survivor sees it")
        .isInstanceOf(Failure.Refused.class)
        .hasMessageStartingWith("m2, m3: this master is in a different etcd cluster");
    assertThatThrownBy(() -> plan(SPEC, Optional.of(old), allFinished()))
        .as("as those see it who were away")
        .isInstanceOf(Failure.Refused.class)
        .hasMessageStartingWith("m1: this master has newer etcd data")
        .hasMessageContaining("those masters missed a recovery or restore");
    assertThat(plan(SPEC, Optional.of(api), allFinished()).isEmpty()).isTrue();
    ClusterFacts facts =
        Fixture.facts(
            java.util.Arrays.stream(allFinished()).map(FakeHost::facts).toList(), Optional.of(old));
    NodeRemoval recoveredOne =
        new NodeRemoval(
            SPEC.masters().getFirst(),
            NodeRemoval.Cause.REBUILT,
            facts.host(SPEC.masters().getFirst().name()),
            Optional.empty(),
            true,
            Set.of());
    Map<NodeName, HostFacts> hosts = new HashMap<>(facts.hosts());
    hosts.computeIfPresent(new NodeName("m1"), (name, host) -> host.unfinished());
    assertThatThrownBy(() -> Plans.of(SPEC, facts.leaving(hosts, List.of(recoveredOne)), bundle))
        .as("--replace m1 would take the newer data away")
        .isInstanceOf(Failure.Refused.class)
        .hasMessageStartingWith("m1: this master has newer etcd data");
  }

  @Test
  void refusesAHostOfAnotherClusterOfTheSameName() {
    FakeHost stranger = host("m2", Stage.EMPTY);
    stranger.identity = Optional.of(new NodeIdentity("other-id", "demo", "m2", "master", ""));
    refuses(
        "m2 belongs to another cluster called demo (id other-id, not " + Fixture.ID + ")",
        Optional.empty(),
        host("m1", Stage.PROVISIONED),
        stranger);
  }

  @Test
  void refusesANodeThatIsNotMainstays() {
    ClusterApi api = Fixture.api(SPEC, bundle);
    List<ClusterApi.KubeNode> nodes = new ArrayList<>(api.nodes());
    nodes.add(Samples.kubeNode("gpu-1", true, "v1.36.3", "10.77.0.99", "", "", false));
    refuses(
        "gpu-1 is a node that Mainstay did not create",
        Optional.of(
            Samples.clusterApi(
                nodes,
                api.workloads(),
                api.members(),
                api.endpoints(),
                api.description(),
                api.dns())),
        host("m1", Stage.PROVISIONED));
  }

  @Test
  void refusesAnotherDomainAlsoOfAClusterThatIsSilent() {
    ClusterSpec spec =
        Samples.clusterSpec(
            SPEC.name(),
            new Domain("k8s.internal"),
            SPEC.kubernetes(),
            SPEC.nodes(),
            SPEC.network(),
            SPEC.settings(),
            SPEC.certificates());
    for (Optional<ClusterApi> api :
        List.of(Optional.<ClusterApi>empty(), Optional.of(Fixture.api(SPEC, bundle)))) {
      assertThatThrownBy(() -> plan(spec, api, host("m1", Stage.PROVISIONED)))
          .isInstanceOf(Failure.Refused.class)
          .hasMessage(
              "m1 is a node in the domain demo.internal, but the cluster file specifies"
                  + " k8s.internal");
    }
  }

  @Test
  void refusesWhatCountsOnlyWhenAClusterIsMade() {
    ClusterSpec network =
        Samples.clusterSpec(
            SPEC.name(),
            SPEC.domain(),
            SPEC.kubernetes(),
            SPEC.nodes(),
            Samples.networkSpec(
                Networks.parse("10.100.0.0/16").orElseThrow(),
                SPEC.network().services(),
                NetworkSpec.Plugin.NONE,
                List.of()),
            SPEC.settings(),
            SPEC.certificates());
    assertThatThrownBy(() -> plan(network, Optional.of(Fixture.api(SPEC, bundle)), allFinished()))
        .hasMessageEndingWith(
            """
            :
              network.pods: 10.100.0.0/16 instead of 10.244.0.0/16
              network.plugin: none instead of flannel\
            """);

    FakeHost founder = host("m1", Stage.JOINED);
    founder.manifests.put(
        "kube-controller-manager",
        """
        spec:
          containers:
          - command:
            - kube-controller-manager
            - --cluster-cidr=10.244.0.0/16
        """);
    assertThatThrownBy(() -> plan(network, Optional.empty(), founder))
        .as("kubeadm made it, and the run broke off")
        .isInstanceOf(Failure.Refused.class)
        .hasMessageEndingWith(":\n  network.pods: 10.100.0.0/16 instead of 10.244.0.0/16");
    assertThat(plan(SPEC, Optional.empty(), founder).isEmpty()).isFalse();
  }

  @Test
  void refusesSettingsThatLivingClustersCannotTakeAtOnce() {
    String issuer = "    - --service-account-issuer=https://kubernetes.default.svc.cluster.local\n";
    FakeHost[] hosts = allFinished();
    for (FakeHost host : hosts) {
      if (host.node.isMaster()) {
        host.manifests.put(
            "kube-apiserver",
            StaticPodTest.APISERVER
                .replace("10.77.0.11", host.node.address().value())
                .replace("    - --etcd", issuer + "    - --etcd"));
      }
    }
    Optional<ClusterApi> api = Optional.of(Fixture.api(SPEC, bundle));
    assertThatThrownBy(
            () -> plan(withFlag("service-account-issuer", "https://other", ""), api, hosts))
        .hasMessageEndingWith(
            ":\n  apiServer.service-account-issuer: https://other instead of"
                + " https://kubernetes.default.svc.cluster.local");
    String encryption = "encryption-provider-config";
    String path = ApiServerFlags.path(encryption);
    for (String keyFirst :
        List.of(
            "resources:\n- resources: [secrets]\n  providers:\n  - aescbc: {}\n  - identity: {}\n",
            "{\"resources\": [{\"providers\": [{\"secretbox\": {}}]}]}")) {
      assertThatThrownBy(() -> plan(withFlag(encryption, path, keyFirst), api, hosts))
          .isInstanceOf(Failure.Refused.class)
          .hasMessageContaining("could not read what the first master encrypts");
    }
    assertThat(
            ids(
                plan(
                    withFlag(encryption, path, "providers:\n  - identity: {}\n  - aescbc: {}\n"),
                    api,
                    hosts)))
        .contains("masters/amend/m1");
  }

  private static ClusterSpec withFlag(String flag, String value, String file) {
    return SPEC.with(
        new ComponentSettings(
            Map.of(),
            Map.of(flag, value),
            file.isEmpty() ? Map.of() : Map.of(flag, file),
            Map.of(),
            ComponentSettings.ContainerdSettings.NONE,
            Map.of(),
            Map.of(),
            List.of(),
            Map.of()));
  }
}
