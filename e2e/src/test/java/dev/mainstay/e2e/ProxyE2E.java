package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.model.NodeName;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How local proxies detect failed masters. */
@Order(SharedCluster.ORDER + 3)
@ExtendWith(SharedCluster.class)
final class ProxyE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;

  // A watch prints a table first, and then only changes. A busy master can be down in that table.
  private static final Pattern BACKENDS =
      Pattern.compile("(?m)(?:^w1 .*  | w1: proxy backends: )(.+)$");
  private static final Pattern STATE = Pattern.compile(SharedCluster.NAME + " is (\\w+)");

  // Shell functions for the state of a master's proxy, and for what it reports to other nodes.
  private static final String SAYS =
      """
      state() { echo 'show stat' | socat - UNIX-CONNECT:/run/mainstay-proxy/admin.sock | grep "^$1," | cut -d, -f18; }
      wait_for() { # TEXT COMMAND...
        local end=$((SECONDS + 30))
        until [[ $("${@:2}") = "$1" ]]; do
          [ $SECONDS -lt $end ] || { "${@:2}"; exit 1; }
        done
      }
      says() { { exec 7<> /dev/tcp/127.0.0.1/7444 && printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&7 && read -r -t 2 _ status word <&7; } 2> /dev/null; echo "$status ${word%?}"; }
      """;

  @Test
  void aFrozenApiserverIsDeadAtOnceForItsOwnProxy() {
    // The watch of its CPU time decides. The proxy does not wait for requests to time out.
    CLUSTER.on(
        "m2",
        SAYS
            + """
            wait_for '200 up' says
            apiserver=$(pgrep -x kube-apiserver)
            trap 'kill -CONT $apiserver' EXIT
            kill -STOP $apiserver
            wait_for '503 down' says
            [[ $(state alive,self) = UP* && $(state progress,self) = MAINT ]]
            """);
    CLUSTER.isHealthy(Duration.ofMinutes(1));
  }

  @Test
  void aWatchReportsAMasterThatIsLostAndReturns() {
    CLUSTER.lead("m1");
    NodeName master = new NodeName("m2");
    Running watch = CLUSTER.program.start(CLUSTER.with("status", "--watch"));
    try {
      shows(watch, BACKENDS, "m1 m2 m3");
      CLUSTER.playground.cut(master);
      try {
        shows(watch, BACKENDS, "m1 m3, DOWN m2");
        shows(watch, STATE, "degraded");
      } finally {
        CLUSTER.playground.heal(master);
      }
      shows(watch, BACKENDS, "m1 m2 m3");
      shows(watch, STATE, "healthy");
    } finally {
      watch.kill();
    }
  }

  /** Waits until the last value that the watch has printed for {@code fact} is {@code expected}. */
  private static void shows(Running watch, Pattern fact, String expected) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> {
          String out = Files.readString(watch.out());
          // A summary of failed tests keeps only the first line of a message.
          assertThat(
                  fact.matcher(out)
                      .results()
                      .map(match -> match.group(1))
                      .reduce((_, last) -> last))
              .withFailMessage("expected %s in %s", expected, out.replaceAll("\\s+", " "))
              .hasValue(expected);
        });
  }

  @Test
  void aMasterWithoutAQuorumSaysSoByItsEtcdsOwnWordAndRequestsAreRefused() {
    assertThat(CLUSTER.on("m1", SAYS + "says")).isEqualTo("200 up\n");
    try {
      CLUSTER.on("m2", "pkill -STOP -x etcd");
      CLUSTER.on("m3", "pkill -STOP -x etcd");
      CLUSTER.on("m1", SAYS + "wait_for MAINT state leader,self");
      CLUSTER.on(
          "w1",
          SAYS
              + """
              # The proxy closes a refused connection. An API server would wait for the client to send something.
              connection() { exec 7<> /dev/tcp/127.0.0.1/7443; read -r -t 2 <&7 || [ $? -gt 128 ] || echo closed; }
              wait_for closed connection
              """);
    } finally {
      CLUSTER.on("m2", "pkill -CONT -x etcd");
      CLUSTER.on("m3", "pkill -CONT -x etcd");
    }
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }

  @Test
  @Tag("long")
  void aMasterThatIsCutOffFromTheOthersReportsThatItIsDown() {
    String drop = " INPUT -s m1." + SharedCluster.NAME + ".internal -j DROP";
    try {
      CLUSTER.on("m2", "iptables -w -I" + drop);
      CLUSTER.on("m3", "iptables -w -I" + drop);
      // WatchEtcdIT shows that a master in this state waits for no election.
      CLUSTER.on(
          "m1",
          SAYS
              + """
              wait_for DOWN state others,BACKEND
              wait_for MAINT state leader,self
              wait_for '503 down' says
              """);
    } finally {
      CLUSTER.on("m2", "iptables -w -D" + drop);
      CLUSTER.on("m3", "iptables -w -D" + drop);
    }
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }

  @Test
  void aSessionThatNobodyAcknowledgesEndsAlsoWhereNobodyProbes() {
    // a reload leaves it to a process that looks at no master any more
    CLUSTER.on("w1", "rm -f /run/e2e-*");
    CompletableFuture<String> session =
        CompletableFuture.supplyAsync(() ->
            CLUSTER.on(
                "w1",
                """
                exec 3<> /dev/tcp/127.0.0.1/7443
                port=$(ss -Htnp 'dport = :7443' | grep "pid=$$," | awk '{print $4}' | sed 's/.*://')
                leads=$(echo 'show sess' | socat -t 2 - UNIX-CONNECT:/run/mainstay-proxy/admin.sock |
                  sed -n "s/.*src=127.0.0.1:$port .* srv=\\([^ ]*\\) .*/\\1/p")
                systemctl reload mainstay-proxy
                echo "${leads#last-}" > /run/e2e-leads.new && mv /run/e2e-leads.new /run/e2e-leads
                for n in $(seq 300); do [ ! -e /run/e2e-cut ] || break; sleep 0.1; done
                printf x >&3
                if read -r -t 20 -u 3 || [ $? -le 128 ]; then echo closed; else echo open; fi
                """));
    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> CLUSTER.tryOn("w1", "cat /run/e2e-leads").exit() == 0);
    NodeName master = new NodeName(CLUSTER.on("w1", "cat /run/e2e-leads").strip());
    CLUSTER.playground.cut(master);
    try {
      CLUSTER.on("w1", "touch /run/e2e-cut");
      assertThat(session.join()).isEqualTo("closed\n");
    } finally {
      CLUSTER.playground.heal(master);
    }
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }

  @Test
  void aSessionThatIsShutDownWhileItConnectsIsClosed() {
    String outcome =
        CLUSTER.on(
            "w1",
            """
            drop='OUTPUT -p tcp --syn --dport 6443 -j DROP'
            iptables -w -I $drop
            trap 'iptables -w -D $drop' EXIT
            exec 3<> /dev/tcp/127.0.0.1/7443
            # as when its master is marked down
            echo 'shutdown sessions server masters/'{m1,m2,m3}';' | socat - UNIX-CONNECT:/run/mainstay-proxy/admin.sock
            if read -r -t 10 -u 3 || [ $? -gt 128 ]; then echo open; else echo closed; fi
            """);
    assertThat(outcome.strip()).isEqualTo("closed");
  }

  @Test
  @Tag("long")
  void aProxyThatAFirewallMakesBlindIsNamed() {
    String drop = " INPUT -p tcp --dport 7444 -s w1." + SharedCluster.NAME + ".internal -j DROP";
    CLUSTER.on("m2", "iptables -w -I" + drop);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(CLUSTER.status().path("problems").valueStream())
                .anySatisfy(problem ->
                    assertThat(problem.toString())
                        .contains(
                            "the local proxy marks m2 as down, although it is healthy",
                            "to port 7444 on m2")));
    // on a master that its proxy does not see it cannot fall back
    Result refused = CLUSTER.mainstay("drill", "master-down", "m3", "--yes");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(6);
    assertThat(refused.err())
        .contains("w1: the local proxy marks m2 as down, although it is healthy");
    CLUSTER.on("m2", "iptables -w -D" + drop);
    CLUSTER.isHealthy();
  }
}
