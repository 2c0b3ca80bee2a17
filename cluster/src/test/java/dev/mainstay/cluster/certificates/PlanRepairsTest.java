package dev.mainstay.cluster.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeCertificates;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PlanRepairsTest {
  private static final ClusterSpec SPEC = Fixture.spec(2, 1);
  private static final String PKI = "/etc/kubernetes/pki/";

  private final Map<NodeName, HostCertificates> seen =
      FakeCertificates.all(SPEC, Duration.ofDays(300));

  private HostCertificates damage(String node, Set<String> spares, String... files) {
    HostCertificates host = Objects.requireNonNull(seen.get(new NodeName(node)));
    Map<String, Certificate> onDisk = new HashMap<>(host.onDisk());
    Map<String, Damage.Kind> damaged = new HashMap<>();
    for (String file : files) {
      onDisk.remove(file);
      damaged.put(file, Damage.Kind.EMPTY);
    }
    HostCertificates changed =
        new HostCertificates(
            onDisk,
            Map.of(),
            true,
            host.authorityKeys(),
            Set.of(),
            new Damage(damaged, spares),
            KeyState.NONE);
    seen.put(new NodeName(node), changed);
    return changed;
  }

  private PlanRenewal.Renewal renewal() {
    return PlanRenewal.ofDue(SPEC, seen, FakeCertificates.NOW);
  }

  private List<Step<Action>> steps() {
    return new Plan<>(renewal().repairs()).steps();
  }

  @Test
  void anEmptyKubeletCertificateIsAnErrorAndIsRenewed() {
    HostCertificates worker = damage("w1", Set.of(), HostCertificates.KUBELET_CLIENT);
    assertThat(CertificateHealth.problems("w1", worker, FakeCertificates.NOW))
        .containsExactly(
            Problem.error(
                CertificateError.CERTIFICATE_FILE_DAMAGED,
                "w1",
                HostCertificates.KUBELET_CLIENT + " is empty",
                "Run `mainstay certs renew`."));
    assertThat(steps()).extracting(Step::id).containsExactly("certificates/kubelet/w1");
  }

  @Test
  void leavesAreReissuedAndSharedFilesAreCopiedFromAnotherMaster() {
    damage(
        "m1",
        Set.of(),
        PKI + "etcd/peer.key",
        PKI + "etcd/ca.key",
        PKI + "sa.key",
        "/etc/kubernetes/admin.conf",
        "/etc/kubernetes/kubelet.conf");
    NodeSpec m2 = Fixture.node(SPEC, "m2");
    assertThat(steps())
        .extracting(Step::action)
        .containsExactly(
            new CertificateAction.Repair(
                Fixture.node(SPEC, "m1"),
                Map.of(PKI + "etcd/ca.key", m2, PKI + "sa.key", m2),
                List.of("etcd-peer", "admin.conf", "kubelet.conf"),
                Set.of()));
  }

  @Test
  void aKubeletWaitsForTheCaOfItsSigner() {
    damage("m1", Set.of(PKI + "ca.crt"), PKI + "ca.crt");
    damage("m2", Set.of(), PKI + "ca.crt");
    damage("w1", Set.of(), HostCertificates.KUBELET_CLIENT);
    assertThat(steps().getLast().after())
        .containsExactlyInAnyOrder("certificates/repair/m1", "certificates/repair/m2");
    assertThat(renewal().problems()).isEmpty();
  }

  @Test
  void aCaIsNeverCreatedAgainOrTakenFromAWorker() {
    damage("m1", Set.of(), PKI + "ca.crt", PKI + "apiserver.crt");
    damage("m2", Set.of(), PKI + "ca.crt");
    damage("w1", Set.of(PKI + "ca.crt"), PKI + "ca.crt");
    assertThat(steps()).extracting(Step::node).containsExactly("w1");
    assertThat(renewal().problems().toString())
        .contains(
            "ca.crt is empty, and no reachable node has an intact copy",
            "the apiserver certificate is damaged");
  }
}
