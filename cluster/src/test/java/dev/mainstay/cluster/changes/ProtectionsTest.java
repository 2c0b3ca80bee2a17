package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.network.policies.PolicyHealth;
import dev.mainstay.cluster.objects.AdminAccess;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.model.components.ProfileSettings;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/**
 * The defaults of policies and of the encryption of Secrets, and what an omitted key may change.
 */
final class ProtectionsTest {
  private static final String NEW = ClusterIds.generate();
  private static final String EARLIER = "3f2b6c1e-0000-8000-8002-5b8d2f6a9c34";
  private static final String WITHOUT_DEFAULTS = "3f2b6c1e-9d4a-4c7b-a1e0-5b8d2f6a9c34";
  private static final String ADOPTED = ClusterIds.ofAdopted("digest");
  private static final String FLAG = "    - --" + EncryptionFile.FLAG + "=";

  private final Bundle bundle;

  ProtectionsTest(@TempDir Path folder) {
    bundle = Fixture.bundle(folder);
  }

  private static ClusterSpec file(String lines) {
    return ClusterFile.decode(
            "name: demo\n"
                + "kubernetes: 1.36.3\n"
                + "masters: {m1: 10.77.0.11, m2: 10.77.0.12, m3: 10.77.0.13}\n"
                + lines,
            Path.of("cluster.yaml"),
            Path.of("/"))
        .spec()
        .orElseThrow();
  }

  private String stored(String id, ClusterSpec file) {
    return new ObjectMapper()
        .readTree(Fixture.description(file, bundle).manifest(id))
        .at("/data/cluster.json")
        .asString();
  }

  /** A running cluster that has stored {@code lines}. */
  private ClusterFacts cluster(String id, String lines, Consumer<FakeHost> change) {
    List<HostFacts> hosts = new ArrayList<>();
    for (NodeSpec node : file("").nodes()) {
      FakeHost host = new FakeHost(node).at(Stage.PROVISIONED, file(""), bundle);
      host.identity =
          Optional.of(new NodeIdentity(id, "demo", node.name().value(), "master", host.machineId));
      change.accept(host);
      hosts.add(host.facts());
    }
    ClusterApi api = Fixture.api(file(""), bundle);
    return Fixture.facts(
        hosts,
        Optional.of(
            Samples.clusterApi(
                api.nodes(),
                api.workloads(),
                api.members(),
                api.endpoints(),
                stored(id, file(lines)),
                api.dns())));
  }

  private ClusterFacts cluster(String id, String lines) {
    return cluster(id, lines, _ -> {});
  }

  private static Consumer<FakeHost> encrypting(String path, String providers) {
    return host ->
        host.runtime =
            Reports.runtime(
                Map.of(
                    "encryption-providers", providers.isEmpty() ? List.of() : List.of(providers)),
                Map.of("kube-apiserver", FLAG + path + "\n"));
  }

  private static ClusterFacts withoutApi(ClusterFacts facts) {
    return Fixture.facts(List.copyOf(facts.hosts().values()), Optional.empty());
  }

  private static ClusterFacts withoutM3(ClusterFacts facts) {
    return Fixture.facts(
        facts.hosts().values().stream().filter(host -> !host.node().value().equals("m3")).toList(),
        facts.api());
  }

  private static boolean encrypts(ClusterSpec file, ClusterFacts facts) {
    return EffectiveSpec.of(file, facts).security().encryptSecrets();
  }

  private static List<String> dropped(String lines, ClusterFacts facts) {
    return dropped(file(lines), facts);
  }

  private static List<String> dropped(ClusterSpec file, ClusterFacts facts) {
    return Protections.dropped(new ClusterState(file, EffectiveSpec.of(file, facts), facts))
        .stream()
        .map(Loss::name)
        .distinct()
        .toList();
  }

  @Test
  void aNewClusterHasBothUnlessItsFileOptsOut() {
    ClusterFacts empty = Fixture.facts(List.of(), Optional.empty());
    ClusterSpec plain = EffectiveSpec.of(file(""), empty, NEW);
    assertThat(plain.network().hasPolicyController()).isTrue();
    assertThat(plain.settings().apiServer())
        .containsEntry(EncryptionFile.FLAG, EncryptionFile.PATH);
    assertThat(Pack.usedBy(EffectiveSpec.ofNewCluster(file(""))))
        .containsExactlyInAnyOrderElementsOf(Pack.DEFAULT);

    ClusterSpec refusing = file("network: {policies: false}\nsecrets: {encrypt: false}");
    for (ClusterSpec spec :
        List.of(
            EffectiveSpec.of(refusing, empty, NEW),
            ClusterApi.recordedIn(stored(NEW, refusing)).orElseThrow())) {
      assertThat(spec.network().hasPolicyController()).isFalse();
      assertThat(spec.settings().apiServer()).doesNotContainKey(EncryptionFile.FLAG);
    }
    assertThat(ClusterApi.recordedIn(stored(NEW, file(""))).orElseThrow().settings())
        .isEqualTo(plain.settings());
  }

  @Test
  void aSnapshotReadsTheObjectsThatOnlyADefaultRequires() throws InterruptedException {
    FakeHosts hosts = new FakeHosts();
    Features.snapshot(new Observe(hosts, Clock.systemUTC()))
        .ask(file(""), file("").masters().getFirst());

    assertThat(hosts.ran.getFirst().arguments())
        .anyMatch(path -> path.endsWith("/clusterroles/mainstay-network-policies"));
  }

  @Test
  void anEarlierClusterGetsTheEncryptionButKeepsItsChoiceOfPolicies() {
    for (String id : List.of(EARLIER, WITHOUT_DEFAULTS)) {
      ClusterFacts facts = cluster(id, "");
      ClusterSpec spec = EffectiveSpec.of(file(""), facts);
      assertThat(spec.security().encryptSecrets()).isTrue();
      assertThat(spec.network().policies()).isFalse();
      assertThat(encrypts(file("secrets: {encrypt: false}"), facts)).isFalse();

      assertThat(facts.recorded().orElseThrow().settings().apiServer())
          .doesNotContainKey(EncryptionFile.FLAG);
      assertThat(
              ClusterApi.recordedIn(stored(id, EffectiveSpec.toStore(file(""), spec, id)))
                  .orElseThrow()
                  .settings()
                  .apiServer())
          .containsKey(EncryptionFile.FLAG);
    }
  }

  @Test
  void adoptedClustersAndOwnConfigurationsAreNotEncryptedByDefault() {
    assertThat(encrypts(file(""), cluster(ADOPTED, ""))).isFalse();
    assertThat(encrypts(file(""), cluster(NEW, "", encrypting("/etc/own.yaml", "")))).isFalse();
    assertThat(encrypts(file("").withDefaults(EncryptionFile.SETTINGS), cluster(NEW, "")))
        .isFalse();
  }

  @Test
  void theEncryptionStartsOnlyWithAllMastersAndNeverByAutopilot() {
    ClusterSpec ofAutopilot = file("").with(EffectiveSpec.AS_APPLIED, true);
    for (ClusterFacts plain :
        List.of(
            cluster(EARLIER, ""),
            cluster(EARLIER, "", encrypting(EncryptionFile.PATH, "identity")))) {
      assertThat(encrypts(file(""), plain)).isTrue();
      assertThat(encrypts(file(""), withoutApi(plain))).isFalse();
      assertThat(encrypts(file(""), withoutM3(plain))).isFalse();
      assertThat(encrypts(ofAutopilot, plain)).isFalse();
    }
  }

  @Test
  void anEncryptionThatHasStartedContinuesWhateverIsStored() {
    for (String providers : List.of("identity key-1-ab", "key-1-ab identity", "")) {
      ClusterFacts facts = cluster(EARLIER, "", encrypting(EncryptionFile.PATH, providers));
      assertThat(encrypts(file(""), withoutM3(withoutApi(facts)))).isTrue();
      assertThat(encrypts(file("").with(EffectiveSpec.AS_APPLIED, true), facts)).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          network.policies | network: {policies: true} | network: {policies: false}
          network.firewall | network: {firewall: true} | network: {firewall: false}
          secrets.encrypt  | secrets: {encrypt: true}  | secrets: {encrypt: false}
          profile          | profile: baseline         | profile: none
          profile          | profile: cis              | profile: baseline
          """)
  void omittingAKeyNeedsConsentButTurningItOffDoesNot(String key, String on, String off) {
    ClusterFacts facts = cluster(ADOPTED, on);
    assertThat(dropped("", facts)).containsExactly(key);
    assertThat(dropped(on, facts)).isEmpty();
    assertThat(dropped(off, facts)).isEmpty();
    assertThat(dropped("", cluster(ADOPTED, off))).hasSize(off.contains("baseline") ? 1 : 0);
  }

  @Test
  void aKeyThatEqualsTheDefaultMayBeOmitted() {
    String all = "network: {policies: true, firewall: true}\nsecrets: {encrypt: true}\nprofile: ";
    assertThat(dropped("", cluster(NEW, all + "baseline"))).isEmpty();
    assertThat(dropped("", cluster(NEW, all + "cis"))).containsExactly("profile");
  }

  @Test
  void aSiteDoesNotReturnToHttpUnnoticed() {
    String https = "addons: {ingress: {https: {email: ops@example.org, domains: [example.org]}}}";
    assertThat(dropped("addons: {ingress: {}}", cluster(NEW, https)))
        .containsExactly("addons.ingress.https");
    assertThat(dropped(https, cluster(NEW, https))).isEmpty();
    String two = https.replace("[example.org]", "[example.org, shop.example.org]");
    assertThat(dropped(https, cluster(NEW, two))).containsExactly("addons.ingress.https");
    assertThat(dropped(two, cluster(NEW, https))).isEmpty();
    assertThat(dropped("", cluster(NEW, https))).isEmpty();
    ClusterSpec ofAutopilot = file("addons: {ingress: {}}").with(EffectiveSpec.AS_APPLIED, true);
    assertThat(dropped(ofAutopilot, cluster(NEW, https))).isEmpty();
  }

  @Test
  void backupsDoNotLoseTheirEncryptionUnnoticed() {
    String recipient =
        "etcd: {backup: {recipient:"
            + " age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p}}";
    assertThat(dropped("", cluster(NEW, recipient))).containsExactly("etcd.backup.recipient");
    assertThat(dropped(recipient, cluster(NEW, recipient))).isEmpty();
  }

  @Test
  void theHostsShowProtectionsThatTheStoredConfigurationDoesNot() {
    ClusterSpec cis = ProfileSettings.addedTo(file("profile: cis"), true);
    ClusterFacts restored =
        cluster(
            WITHOUT_DEFAULTS,
            "",
            host -> {
              String manifest =
                  "spec:\n  containers:\n  - command:\n"
                      + cis.settings().apiServer().entrySet().stream()
                          .map(flag -> "    - --" + flag + "\n")
                          .collect(Collectors.joining())
                      + FLAG
                      + "/etc/own.yaml\n";
              host.manifests.put("kube-apiserver", manifest);
              host.runtime = Reports.runtime(Map.of("policy-rules", List.of("1")), host.manifests);
              host.files.put(HostService.FIREWALL.unitFile(), "digest");
            });
    for (ClusterFacts facts : List.of(restored, withoutApi(restored))) {
      assertThat(dropped("", facts))
          .containsExactly("network.policies", "network.firewall", "secrets.encrypt", "profile");
    }
  }

  @Test
  void anUnreviewedPlanMustAcceptEachProtectionByName() throws InterruptedException {
    PlanInput input = Plans.input(file(""), cluster(ADOPTED, "network: {policies: true}"), bundle);
    Changes changes =
        Changes.of(input, new Plan<>(List.of(AdminAccess.repair())), List.of())
            .withLosses(new FakeHosts(), ApplyContext.PLAIN);

    String danger = changes.danger().orElseThrow();
    assertThat(danger).startsWith("This protection is lost: the enforcement of NetworkPolicies");
    List<String> names = Loss.names(danger, changes.warnings());
    assertThat(names).containsExactly("kubeadm:cluster-admins", "network.policies");
    assertThatThrownBy(() -> new RequireConsent(changes, ApplyContext.PLAIN).forAll())
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refusal ->
                assertThat(refusal.advice())
                    .contains(
                        "apply --accept-loss kubeadm:cluster-admins --accept-loss network.policies"
                            + " --yes"));
    new RequireConsent(
            changes, ApplyContext.of(RunOptions.NONE.acceptingLosses(names), Consent.Level.NONE))
        .forAll();
  }

  @Test
  void aPolicyThatNothingEnforcesIsAnErrorUntilTheFileDecides() {
    ClusterFacts plain = cluster(EARLIER, "");
    ClusterApi api = plain.api().orElseThrow();
    ClusterFacts facts =
        Fixture.facts(
            List.copyOf(plain.hosts().values()),
            Optional.of(
                new ClusterApi(
                    api.nodes(),
                    api.workloads(),
                    api.members(),
                    api.endpoints(),
                    api.description(),
                    api.stored(),
                    api.dns(),
                    Set.of(),
                    0,
                    Set.of(),
                    false,
                    Map.of(),
                    true,
                    Map.of(),
                    api.recorded(),
                    ApiResponses.NONE)));

    assertThat(PolicyHealth.problems(EffectiveSpec.of(file(""), facts), facts))
        .singleElement()
        .matches(Problem::isError);
    assertThat(
            PolicyHealth.problems(
                EffectiveSpec.of(file("network: {policies: false}"), facts), facts))
        .isEmpty();
    assertThat(PolicyHealth.problems(EffectiveSpec.of(file(""), plain), plain)).isEmpty();
  }
}
