package dev.mainstay.cluster.etcd.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeEtcd;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;

final class DefragmentEtcdTest {
  /** A member whose database is full. */
  private static EtcdFacts full(String leader) {
    String status =
        """
        [{"Status": {"header": {"cluster_id": 1, "member_id": 2, "revision": 900}, "version": "3.6.8",
          "dbSize": 2147483648, "leader": %s, "errors": ["memberID:2 alarm:NOSPACE "]}}]
        """
            .formatted(leader);
    return EtcdFacts.parse(
        new NodeName("m1"),
        "stage provisioned\nstatus %s\nend ok\n"
            .formatted(
                Base64.getEncoder().encodeToString(status.getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void defragmentsOneMemberAfterTheOtherAndTheLeaderLast() {
    assertThat(DefragmentEtcd.plan(new FakeEtcd(3).view()).steps())
        .extracting(Step::id)
        .containsExactly(
            "etcd/compact", "etcd/defragment/m2", "etcd/defragment/m3", "etcd/defragment/m1");
  }

  @Test
  void refusesWhereOneMoreSilentMemberCostsTheQuorum() {
    assertThatThrownBy(() -> DefragmentEtcd.plan(new FakeEtcd(3).dead("m3").view()))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("2 of 3 etcd members are healthy");
  }

  @Test
  void aMemberWhoseDatabaseIsFullStillTakesPartInTheQuorum() {
    EtcdFacts full = full("2");
    assertThat(full.healthy()).isTrue();
    assertThat(full.status().orElseThrow().full()).isTrue();
    assertThat(full("0").healthy()).isFalse();
  }
}
