package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.checks.pods.OutcomeError;
import dev.mainstay.cluster.failover.FailoverError;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.logs.Component;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FinalCheckTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 0);
  private static final Problem DNS =
      Problem.error(OutcomeError.DNS_FAILING, "coredns", "no response", "");

  private static List<Problem> broken(Causes causes, Problem... problems) {
    ClusterStatus status =
        new ClusterStatus(
            SPEC,
            ClusterStatus.State.DEGRADED,
            new ClusterStatus.Etcd(1, 1, "m1", 0),
            List.of(),
            List.of(problems),
            List.of(),
            List.of(),
            causes);
    return FinalCheck.broken(
        new ShowStatus.Look(Fixture.facts(List.of(), Optional.empty()), status), Instant.EPOCH);
  }

  @Test
  void aBrokenComponentIsReportedByItsCause() {
    Problem cause =
        Problem.error(StatusError.KERNEL_PARAMETER_CHANGED, "m1", "forwarding is off", "");
    assertThat(broken(Causes.NONE, DNS)).containsExactly(DNS);
    assertThat(broken(new Causes(Map.of(DNS, cause), Map.of()), DNS, cause)).containsExactly(cause);
  }

  @Test
  void backupsWebhooksAndWarningsDoNotFailAnApply() {
    assertThat(
            broken(
                Causes.NONE,
                DNS.asWarning(),
                Problem.error(StatusError.BACKUP_UPLOAD_FAILING, "m1", "denied", ""),
                Problem.error(
                    OutcomeError.PODS_REJECTED, "kube-apiserver", "a webhook is down", "")))
        .isEmpty();
  }

  @Test
  void aClusterWhoseApiDidNotRespondIsNotKnownToWork() {
    assertThat(FinalCheck.unknown(Fixture.facts(List.of(), Optional.empty())))
        .extracting(Problem::what)
        .singleElement()
        .asString()
        .contains("the API did not respond");
  }

  @ParameterizedTest
  @CsvSource({"bind: address already in use, 1", "leaderelection lost, 0"})
  void aControllerFailsAnApplyUnlessItHasOnlyLostItsApiServer(String log, int causes) {
    Problem down = Problem.warning(StatusError.COMPONENT_DOWN, "m1", "kube-scheduler is down", "");
    Outage outage =
        new Outage(
            new NodeName("m1"),
            Component.KUBE_SCHEDULER,
            Outage.Kind.EXITED,
            Optional.empty(),
            "1",
            Optional.of(log));
    assertThat(broken(new Causes(Map.of(), Map.of(down, outage)), down)).hasSize(causes);
  }

  @Test
  void nodeControllersFailAnApplyOnlyIfNoMajorityWorks() {
    Problem m1 = Problem.warning(FailoverError.NODE_CONTROLLER_FAILING, "m1", "has no report", "");
    Problem m2 = Problem.warning(FailoverError.NODE_CONTROLLER_FAILING, "m2", "has no report", "");
    assertThat(broken(Causes.NONE, m1)).containsExactly(m1);
    assertThat(FinalCheck.failedControllers(Fixture.spec(3, 0), List.of(m1, m1))).isEmpty();
    assertThat(FinalCheck.failedControllers(Fixture.spec(3, 0), List.of(m1, m2))).hasSize(2);
  }
}
