package dev.mainstay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Channel;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The state of masters after health checks. It opens no sockets, and times are plain numbers. */
final class MastersTest {
  private static final NodeSpec M1 = node("m1");
  private static final NodeSpec M2 = node("m2");
  private static final NodeSpec M3 = node("m3");

  private final List<Change> changes = new ArrayList<>();
  private final Masters masters = new Masters(List.of(M1, M2, M3), 0, changes::add);

  private static NodeSpec node(String name) {
    return new NodeSpec(new NodeName(name), Role.MASTER, new Address("192.0.2.1"), SshSpec.DEFAULT);
  }

  /** A master's end that takes nothing and says nothing. */
  private record Silent(InputStream in, OutputStream out) implements Channel {
    @Override
    public void close() {}
  }

  private static Session session() {
    return new Session(
        new Socket(), new Silent(InputStream.nullInputStream(), OutputStream.nullOutputStream()));
  }

  private void readyz(NodeSpec master, long now, int status, boolean etcd) {
    Masters.Check check = masters.check(master, now);
    check.alive(true, "");
    check.readyz(status, etcd);
  }

  private void ready(long now, NodeSpec... which) {
    Stream.of(which).forEach(master -> readyz(master, now, 200, true));
  }

  private void fail(NodeSpec master, long now) {
    masters.check(master, now).alive(false, "connection refused");
  }

  /** All that a new connection would try, in that order. */
  private List<NodeSpec> order() {
    List<NodeSpec> order = new ArrayList<>();
    Set<NodeSpec> tried = new HashSet<>();
    for (Masters.Chosen one = masters.choose(tried); one != null; one = masters.choose(tried)) {
      masters.endOpening(one);
      tried.add(one.master());
      order.add(one.master());
    }
    return order;
  }

  /** Gives {@code master} a connection. */
  private Session connect(NodeSpec master) {
    Set<NodeSpec> others = new HashSet<>(Set.of(M1, M2, M3));
    others.remove(master);
    Masters.Chosen chosen = masters.choose(others);
    Session session = session();
    assertThat(chosen != null && masters.add(chosen, session)).isTrue();
    if (chosen != null) {
      masters.endOpening(chosen);
    }
    return session;
  }

  private Change last() {
    return changes.getLast();
  }

  @Test
  void aConnectionThatIsBeingOpenedCountsAlready() {
    ready(1, M1, M2, M3);
    List<NodeSpec> chosen = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Masters.Chosen one = masters.choose(Set.of());
      chosen.add(one == null ? M1 : one.master());
    }
    assertThat(chosen).containsExactly(M1, M2, M3);
  }

  @Test
  void theOffsetSaysWhoIsFirstAmongEquals() {
    Masters others = new Masters(List.of(M1, M2, M3), 40_001, changes::add);
    Masters.Chosen first = others.choose(Set.of());
    assertThat(first == null ? M1 : first.master()).isEqualTo(M2);
  }

  @Test
  void aMasterWithoutEtcdIsNotTriedEvenWhereNoOtherIsReady() {
    ready(1, M1);
    readyz(M2, 1, 500, true);
    readyz(M3, 1, 500, false);
    assertThat(order()).containsExactly(M1, M2);
    fail(M1, 2);
    fail(M1, 3);
    assertThat(order()).containsExactly(M2, M1);
  }

  @Test
  void aConnectionIsNotAddedToAMasterThatWentDownWhileItWasOpened() {
    ready(1, M1, M2, M3);
    Masters.Chosen chosen = masters.choose(Set.of(M2, M3));
    fail(M1, 2);
    fail(M1, 3);
    ready(4, M1);
    ready(5, M1);
    assertThat(masters.states()).containsEntry(M1, MasterState.READY);
    assertThat(chosen == null || masters.add(chosen, session())).isFalse();
  }

  @Test
  void connectionsOfAMasterThatIsDownAreClosedOnceAnotherHasAnsweredSinceItFailed() {
    ready(1, M1, M2, M3);
    connect(M1);
    connect(M1);
    fail(M1, 10);
    fail(M1, 11);
    assertThat(changes)
        .containsExactly(new Change(M1.name(), MasterState.DOWN, 0, "connection refused"));
    ready(10, M2); // began no later than the first failure
    fail(M1, 12);
    assertThat(changes).hasSize(1);
    ready(13, M2);
    fail(M1, 14);
    assertThat(last()).isEqualTo(new Change(M1.name(), MasterState.DOWN, 2, "connection refused"));
  }

  @Test
  void connectionsStayWhereAllMastersFailAtOnce() {
    ready(1, M1, M2, M3);
    Stream.of(M1, M2, M3).forEach(this::connect);
    for (long now = 10; now < 20; now++) {
      for (NodeSpec master : List.of(M1, M2, M3)) {
        fail(master, now);
      }
    }
    assertThat(changes).hasSize(3).extracting(Change::sessions).containsOnly(0);
    ready(20, M1, M2, M3);
    ready(21, M1, M2, M3);
    assertThat(changes).extracting(Change::sessions).containsOnly(0);
    assertThat(masters.close()).hasSize(3);
  }

  @Test
  void aCheckFromBeforeAnotherMasterCameBackClosesNoConnection() {
    ready(1, M1, M2, M3);
    Stream.of(M1, M2, M3).forEach(this::connect);
    for (long now = 10; now < 12; now++) {
      for (NodeSpec master : List.of(M1, M2, M3)) {
        fail(master, now);
      }
    }
    Masters.Check during = masters.check(M2, 12);
    ready(13, M1);
    ready(14, M1);
    during.alive(false, "the TLS handshake did not complete within one second");
    assertThat(changes).extracting(Change::sessions).containsOnly(0);
    fail(M2, 15);
    assertThat(last()).isEqualTo(new Change(M2.name(), MasterState.DOWN, 1, "connection refused"));
  }

  @Test
  void connectionsLeaveAMasterWithoutEtcdOnceAnotherWasReadySince() {
    ready(1, M1, M2, M3);
    connect(M1);
    connect(M2);
    readyz(M1, 10, 500, false);
    readyz(M1, 11, 500, false);
    assertThat(last().state()).isEqualTo(MasterState.DRAINING);
    assertThat(last().sessions()).isZero();
    ready(12, M2);
    readyz(M1, 13, 500, false);
    assertThat(last())
        .isEqualTo(
            new Change(
                M1.name(),
                MasterState.DRAINING,
                1,
                "/readyz returned 500 because its etcd does not respond"));
    assertThat(masters.close()).hasSize(1);
  }

  @Test
  void aMasterThatIsNotReadyForOtherReasonsKeepsItsConnections() {
    ready(1, M1, M2, M3);
    connect(M1);
    for (long now = 10; now < 20; now++) {
      ready(now, M2, M3);
      readyz(M1, now, 500, true);
    }
    assertThat(changes)
        .containsExactly(new Change(M1.name(), MasterState.DRAINING, 0, "/readyz returned 500"));
  }

  @Test
  void aCheckThatEndsAfterALaterOneChangesNothing() {
    ready(1, M1, M2, M3);
    Masters.Check slow = masters.check(M1, 2);
    Masters.Check slower = masters.check(M1, 3);
    ready(4, M1);
    slow.alive(false, "late");
    slower.alive(false, "late");
    slow.readyz(500, false);
    slower.silent("late");
    assertThat(masters.states()).containsEntry(M1, MasterState.READY);
    assertThat(changes).isEmpty();
  }

  @Test
  void forbiddenCountsAsReadyUnlessAnotherMasterAllowsIt() {
    readyz(M1, 1, 403, true);
    assertThat(masters.states()).containsEntry(M1, MasterState.READY);
    ready(1, M2);
    readyz(M3, 1, 403, true);
    assertThat(masters.states()).containsEntry(M3, MasterState.DRAINING);
    assertThat(masters.why(M3)).contains("RBAC");
    readyz(M3, 2, 401, true);
    readyz(M3, 3, 401, true);
    assertThat(masters.states()).containsEntry(M3, MasterState.READY);
    assertThat(masters.why(M3)).isEmpty();
  }

  @Test
  void aLateHandshakeIsAFailureWhereNoConnectionGetsAnswers() {
    ready(1, M1, M2, M3);
    connect(M1);
    masters.check(M1, 2).late();
    assertThat(masters.states()).containsEntry(M1, MasterState.READY);
    masters.check(M1, 3).late();
    assertThat(masters.states()).containsEntry(M1, MasterState.DOWN);
  }

  @Test
  void theFirstHandshakesMayBeLateWithoutAMasterBeingDown() {
    masters.check(M1, 1).late();
    masters.check(M1, 2).late();
    ready(3, M1);
    assertThat(masters.states()).containsEntry(M1, MasterState.READY);
    assertThat(changes).isEmpty();
  }

  @Test
  void aMasterThatIsFrozenFromTheStartIsReportedWhenItReturns() {
    for (int now = 1; now <= 5; now++) {
      masters.check(M1, now).late();
    }
    ready(6, M1);
    ready(7, M1);
    assertThat(changes).extracting(Change::state).containsExactly(MasterState.READY);
  }

  @Test
  void readinessIsAskedForEveryOtherTimeWhileNothingChanges() {
    assertThat(masters.check(M1, 1).asksReadiness()).isTrue();
    assertThat(masters.check(M1, 2).asksReadiness()).isTrue();
    ready(3, M1);
    assertThat(masters.check(M1, 4).asksReadiness()).isFalse();
    assertThat(masters.check(M1, 5).asksReadiness()).isTrue();
  }

  @Test
  void openingMayTakeLongerAfterItFailedAndNoLongerThanASecondPerRoundTrip() {
    Duration first = masters.roundTrip(M1);
    masters.notReached(M1, first);
    assertThat(masters.roundTrip(M1)).isGreaterThan(first.multipliedBy(2));
    assertThat(masters.roundTrip(M2)).isEqualTo(first);
    for (int i = 0; i < 5; i++) {
      masters.notReached(M1, masters.roundTrip(M1));
    }
    assertThat(masters.roundTrip(M1)).isEqualTo(Duration.ofSeconds(1));
    masters.reached(M1, Duration.ZERO);
    assertThat(masters.roundTrip(M1)).isEqualTo(Duration.ofMillis(500));
  }

  @Test
  void afterClosingNothingIsAddedOrReported() {
    ready(1, M1, M2, M3);
    Masters.Chosen chosen = masters.choose(Set.of());
    assertThat(masters.close()).isEmpty();
    assertThat(chosen == null || masters.add(chosen, session())).isFalse();
    fail(M1, 2);
    fail(M1, 3);
    assertThat(changes).isEmpty();
  }
}
