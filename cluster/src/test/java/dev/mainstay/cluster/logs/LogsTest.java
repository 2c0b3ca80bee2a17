package dev.mainstay.cluster.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Role;
import dev.mainstay.ssh.Output;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LogsTest {
  private static final ClusterSpec SPEC = Fixture.spec(2, 0);
  private final FakeHosts hosts = new FakeHosts();

  private static LogQuery query(ClusterSpec spec, int limit, String... names) {
    return LogQuery.of(spec, List.of(names), Instant.EPOCH, limit);
  }

  /** Each line's text is its time. */
  private void logsAre(List<Integer> first, List<Integer> second) {
    hosts.answer(
        "logs/read",
        ran ->
            new Output(
                0,
                (ran.node().equals("m1") ? first : second)
                    .stream()
                        .map("line %1$d.000000 etcd %1$d\n"::formatted)
                        .collect(Collectors.joining("", "now 6\n", "")),
                ""));
  }

  @Test
  void theNewestLinesOfAllNodesAreMergedByTime() throws InterruptedException {
    logsAre(List.of(1, 3, 5), List.of(2, 4));
    Logs logs = new ReadLogs(hosts).read(query(SPEC, 4));
    assertThat(logs.lines()).map(LogLine::text).containsExactly("2", "3", "4", "5");
    assertThat(logs.isTruncated()).isTrue();
  }

  @Test
  void aCommandWithLineBreaksIsRemovedFromTheKubeletsLog() throws InterruptedException {
    String log =
        """
        \t~the end of an older hunter~' exited with 1:
         > pod="a/b"
        E0101 "PreStop hook failed" err=<
        \tcommand ~'sh -c login~

        \t~hunter~
        \t~done~' exited with 1:
        \tthe output of the hook
         > pod="a/b"
        """;
    hosts.answer(
        "logs/read",
        new Output(
            0, log.replace("~", "").replaceAll("(?m)^", "line 1.000000 kubelet kubelet[7]: "), ""));
    assertThat(new ReadLogs(hosts).read(query(SPEC, 99, "m1")).lines())
        .map(line -> line.text().replace("kubelet[7]:", "").strip())
        .isEqualTo(log.replaceAll("~.*~", "***").lines().map(String::strip).toList());
  }

  @Test
  void followingShowsEachLineAndEachFailureOnce() throws InterruptedException {
    FollowLogs follow =
        new FollowLogs(
            hosts, query(SPEC, 10), Clock.fixed(Instant.ofEpochSecond(6), ZoneOffset.UTC));
    logsAre(List.of(3), List.of(4, 7));
    assertThat(follow.next().lines()).map(LogLine::text).containsExactly("3", "4");
    logsAre(List.of(3, 6), List.of(4, 7));
    hosts.cut("m2", new Failure.Unreachable(FakeError.HOST_DOWN, "down", "", true));
    Logs second = follow.next();
    assertThat(second.lines()).map(LogLine::text).containsExactly("6", "7");
    assertThat(second.failures()).hasSize(1);
    assertThat(follow.next()).isEqualTo(new Logs(List.of(), false, List.of()));
  }

  @Test
  void followingReportsAnotherFailureAndReadsAFailedLogAgain() throws InterruptedException {
    FollowLogs follow = new FollowLogs(hosts, query(SPEC, 10, "m1"), Clock.systemUTC());
    hosts.answer("logs/read", new Output(1, "", "broken"));
    assertThat(follow.next().failures()).hasSize(1);
    hosts.answer(
        "logs/read", new Output(0, "now 600\nunreadable kubelet\nline 1.000000 etcd a\n", ""));
    assertThat(nextResult(follow).failures())
        .map(Failure::code)
        .containsExactly(LogError.LOG_UNREADABLE);
    hosts.answer(
        "logs/read", new Output(0, "now 601\nline 1.000000 etcd a\nline 2.000000 kubelet b\n", ""));
    assertThat(nextResult(follow).lines()).map(LogLine::text).containsExactly("b");
  }

  /** A round does not wait for a node that is failing. */
  private static Logs nextResult(FollowLogs follow) {
    return await()
        .pollInSameThread()
        .until(follow::next, logs -> !logs.lines().isEmpty() || !logs.failures().isEmpty());
  }

  @Test
  void namesSelectNodesAndComponentsWithinTheLimits() {
    ClusterSpec spec =
        Fixture.spec(
            IntStream.range(1, 60)
                .mapToObj(
                    i -> Fixture.node("n" + i, i <= 3 ? Role.MASTER : Role.WORKER, "192.0.2." + i))
                .toList(),
            ComponentSettings.NONE);
    assertThat(query(spec, 1, "apiserver").nodes()).isEqualTo(spec.masters());
    assertThat(query(spec, 1, "n9.demo.internal", "proxy").components())
        .containsExactly(Component.PROXY);
    assertThatThrownBy(() -> query(spec, 1, "kubelet")).hasMessageContaining("at most 50 nodes");
    assertThatThrownBy(() -> query(spec, 1, "n9", "etcd")).hasMessageContaining("only on masters");
    assertThatThrownBy(() -> query(spec, 1, "etcd", "n1"))
        .hasMessageContaining("no node named etcd");
    assertThatThrownBy(() -> query(spec, 1, "$(id)")).hasMessageContaining("no node or component");
    assertThatThrownBy(() -> query(spec, 0, "n1")).hasMessageContaining("0 lines");
  }
}
