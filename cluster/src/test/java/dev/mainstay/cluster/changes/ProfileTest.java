package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.KubeletDefaults;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.nodes.reconfigure.PlanPermissions;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Profile;
import dev.mainstay.model.SecuritySpec;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.model.components.ProfileSettings;
import dev.mainstay.model.file.PodEncryptionKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProfileTest extends PlannerCase {
  private static final ClusterSpec CIS =
      SPEC.with(new SecuritySpec(false, Optional.of(Profile.CIS)));

  ProfileTest(@TempDir Path folder) {
    super(folder);
  }

  private static ClusterSpec effective(ClusterSpec file, FakeHost... hosts) {
    return EffectiveSpec.of(
        file, Fixture.facts(Stream.of(hosts).map(FakeHost::facts).toList(), Optional.empty()));
  }

  private static void signKubelet(FakeHost host) {
    host.files.put(
        HostPaths.KUBELET_SETTINGS,
        KubeletSettings.file(effective(CIS), new NodeName("m1")).sha256());
    host.fingerprints.put("/var/lib/kubelet/pki/kubelet-server-current.pem", "digest");
  }

  @Test
  void aNewClusterVerifiesKubeletsFromTheStart() {
    ClusterSpec spec = effective(CIS, host("m1"));
    assertThat(spec.settings().apiServer()).containsKey(ProfileSettings.KUBELET_CA);
    assertThat(EffectiveSpec.postponesKubeletVerification(spec)).isFalse();
  }

  @Test
  void aRunningClusterVerifiesKubeletsOnlyOnceAllHaveCertificates() {
    FakeHost[] hosts = allFinished();
    for (FakeHost host : hosts) {
      ClusterSpec spec = effective(CIS, hosts);
      assertThat(spec.settings().apiServer()).doesNotContainKey(ProfileSettings.KUBELET_CA);
      assertThat(spec.settings().kubelet()).containsEntry("serverTLSBootstrap", true);
      assertThat(EffectiveSpec.postponesKubeletVerification(spec)).isTrue();
      signKubelet(host);
    }
    assertThat(effective(CIS, hosts).settings().apiServer())
        .containsKey(ProfileSettings.KUBELET_CA);
  }

  @Test
  void aNodeThatLosesItsCertificateDoesNotTurnTheVerificationOff() {
    FakeHost[] hosts = allFinished();
    hosts[0].manifests.put("kube-apiserver", "- --kubelet-certificate-authority=/ca.crt");
    assertThat(effective(CIS, hosts).settings().apiServer())
        .containsKey(ProfileSettings.KUBELET_CA);
  }

  @Test
  void theUsersAuditPolicyReplacesThatOfTheProfile() {
    ComponentSettings own =
        new ComponentSettings(
            Map.of(),
            Map.of("audit-policy-file", "/etc/kubernetes/pki/audit.yaml"),
            ComponentSettings.ContainerdSettings.NONE);
    ComponentSettings settings = effective(CIS.with(own)).settings();
    assertThat(settings.apiServer()).containsAllEntriesOf(own.apiServer());
    assertThat(settings.apiServerFiles()).isEmpty();
  }

  @Test
  void theStoredConfigurationImpliesTheSameSettings() {
    assertThat(Fixture.api(CIS, bundle).recorded().orElseThrow().settings())
        .isEqualTo(effective(CIS).settings());
  }

  @Test
  void aNewClusterGetsTheBaselineAndAnExistingOneDoesNotChange() {
    ClusterFacts empty = Fixture.facts(List.of(host("m1").facts()), Optional.empty());
    ClusterSpec created = EffectiveSpec.of(SPEC, empty, ClusterIds.generate());
    assertThat(created.settings().apiServer())
        .containsOnlyKeys("profiling", ProfileSettings.KUBELET_CA, EncryptionFile.FLAG);
    assertThat(created.settings().kubelet()).containsEntry("serverTLSBootstrap", true);

    ClusterFacts existing =
        Fixture.facts(List.of(host("m1", Stage.STARTED).facts()), Optional.empty());
    assertThat(EffectiveSpec.of(SPEC, existing, ClusterIds.generate()))
        .isEqualTo(PodEncryptionKey.asNewCluster(SPEC));
    assertThat(ClusterIds.defaultProfile(UUID.randomUUID().toString())).isEmpty();
  }

  @Test
  void theBaselineFollowsFromAnyHostAndFromTheStoredConfiguration() {
    String id = ClusterIds.generate();
    FakeHost worker = host("w1");
    worker.identity = Optional.of(new NodeIdentity(id, "demo", "w1", "worker", ""));
    ClusterSpec spec = effective(SPEC, host("m1"), worker);
    assertThat(spec.security().profile()).contains(Profile.BASELINE);

    String stored = Fixture.api(SPEC, bundle).description().replace(Fixture.ID, id);
    assertThat(ClusterApi.recordedIn(stored).orElseThrow().settings()).isEqualTo(spec.settings());
  }

  @Test
  void explicitSettingsOverrideTheBaseline() {
    ClusterFacts empty = Fixture.facts(List.of(), Optional.empty());
    ComponentSettings own =
        new ComponentSettings(
            Map.of("serverTLSBootstrap", false),
            Map.of("profiling", "true"),
            ComponentSettings.ContainerdSettings.NONE);
    ClusterSpec spec = EffectiveSpec.of(SPEC.with(own), empty, ClusterIds.generate());
    assertThat(spec.settings().apiServer())
        .isEqualTo(Map.of("profiling", "true", EncryptionFile.FLAG, EncryptionFile.PATH));
    assertThat(spec.settings().kubelet()).containsAllEntriesOf(own.kubelet());
    assertThat(EffectiveSpec.postponesKubeletVerification(spec)).isFalse();

    ClusterSpec none = SPEC.with(new SecuritySpec(false, Optional.of(Profile.NONE)));
    assertThat(EffectiveSpec.of(none, empty, ClusterIds.generate()).settings())
        .isEqualTo(KubeletDefaults.addedTo(none).withDefaults(EncryptionFile.SETTINGS).settings());
  }

  @Test
  void permissionsAreSetAfterAJoinAndWhereTheyDiffer() {
    FakeHost[] hosts = allFinished();
    hosts[0].runtime =
        Reports.runtime("restricted /var/lib/etcd\nstat 700 root:root 0 0 0 /var/lib/etcd");
    hosts[1].runtime =
        Reports.runtime("restricted /var/lib/etcd\nstat 700 etcd:etcd 0 0 0 /var/lib/etcd");
    hosts[3].runtime =
        Reports.runtime("restricted /var/lib/etcd\nstat 755 root:root 0 0 0 /var/lib/etcd");
    hosts[4] = host("w2");
    Plan<Action> plan = plan(CIS, Optional.of(Fixture.api(CIS, bundle)), hosts);
    assertThat(Plans.ids(plan))
        .filteredOn(id -> id.startsWith(PlanPermissions.PHASE))
        .containsExactly("nodes/permissions/m1", "nodes/permissions/w2");
    assertThat(Plans.waits(plan, "nodes/permissions/w2", "workers/join/w2")).isTrue();
  }
}
