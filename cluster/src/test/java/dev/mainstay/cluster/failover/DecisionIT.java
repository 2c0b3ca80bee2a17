package dev.mainstay.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the decision that the masters run. */
final class DecisionIT extends ScriptSandbox {
  /** Each master with a quorum decides in turn. Arguments: masters, workers, then broken links. */
  private static final String PARTITION =
      """
      masters=($(seq -f m%g $1)) links=("${@:3}")
      nodes=("${masters[@]}" $(seq -f w%g $2))
      is_cut() { for link in "${links[@]}"; do [[ $1-$2 != $link && $2-$1 != $link ]] || return 0; done; return 1; }
      declare -A votes=() states=()
      for master in "${masters[@]}"; do
        reached=1
        for peer in "${masters[@]}"; do [ $peer = $master ] || is_cut $master $peer || reached=$((reached + 1)); done
        [ $((2 * reached)) -gt $1 ] || continue
        for node in $(for peer in "${nodes[@]}"; do
          if [ $peer = $master ]; then :; elif is_cut $master $peer; then echo $peer - down 900; else echo $peer - up 50; fi
        done | suspects 800 | grep few | cut -d' ' -f1); do
          decide suspect=1 state=${states[$node]:-} others=${votes[$node]:-0} masters=$1
          votes[$node]=$((${votes[$node]:-0} + 1))
          [ $action != pronounce ] || { states[$node]=dead; echo $node; }
        done
      done | sort | xargs
      """;

  private String run(String script, String arguments) throws Exception {
    Result result =
        sandbox(
            "set -f; "
                + installed(Scripts.assemble("# Needs: failover/decision\n" + script))
                + " "
                + arguments);
    assertThat(result.err()).isEmpty();
    return result.out().strip();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a dead worker                  | 3 2 w1-*                  | w1
          a dead master                  | 3 2 m1-*                  | m1
          one link to a worker           | 3 2 m1-w1                 | ''
          one link between masters       | 3 2 m1-m2                 | ''
          different links                | 3 2 m1-w1 m2-w2           | ''
          a master without its workers   | 3 2 m1-w*                 | ''
          links to a majority            | 3 2 m1-w1 m2-w1           | w1
          two links of five              | 5 2 m1-w1 m2-w1           | ''
          half of the masters            | 4 2 m1-w1 m2-w1           | ''
          no quorum                      | 3 9 m1-* m2-* w1-*        | ''
          one of two masters             | 2 2 m1-*                  | ''
          a single master                | 1 1 w1-*                  | ''
          two of five nodes              | 3 2 m1-* w1-*             | ''
          one of three zones             | 3 3 ?1-?[23]              | m1 w1
          a dead master and a bad link   | 3 6 m1-* m2-w1            | m1
          all workers                    | 3 9 m*-w*                 | ''
          eleven of many                 | 3 60 w1-* w1?-*           | ''
          """)
  void onlyAMajorityDeclaresAFewNodesDead(String situation, String cluster, String dead)
      throws Exception {
    assertThat(run(PARTITION, cluster)).as(situation).isEqualTo(dead);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a blocked port              | down 150 up 10 up 10 up 10                   | ''
          a stalled proxy             | up 5000 up 10 up 10 up 10                    | ''
          a node that is booting      | unknown 5000 up 10 up 10 up 10               | ''
          a second node about to fail | down 800 up 600 up 10 up 10                  | ''
          a node that died long ago   | down 800 down 99000 up 10 up 10              | 800 99000
          most nodes, one by one      | down 800 down 99000 down 999000 up 10        | ''
          """)
  void aSuspectFailsItsProbesAndSendsNothing(String situation, String nodes, String suspects)
      throws Exception {
    assertThat(
            run(
                "printf 'n - %s %s\\n' \"$@\" | suspects 800 | grep few | cut -d' ' -f4 | sort -n |"
                    + " xargs",
                nodes))
        .as(situation)
        .isEqualTo(suspects);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          suspect=1                                                 | vote
          suspect=1 voted=1                                         | none
          voted=1 others=2                                          | withdraw
          suspect=1 others=2 renewing=1 quiet=11                    | none
          suspect=1 others=1 renewing=1 quiet=25                    | pronounce
          suspect=1 others=1 state=returned outdated=1 flaps=1      | pronounce
          suspect=1 others=1 state=returned outdated=1 flaps=2      | none
          suspect=1 others=2 state=dead outdated=1 overdue=1        | revert
          state=fenced outdated=1                                   | revert
          state=fenced                                              | none
          suspect=1 voted=1 others=1 state=dead quiet=20            | isolate
          suspect=1 voted=1 others=1 state=dead overdue=1 quiet=5   | isolate
          suspect=1 voted=1 others=1 state=dead overdue=1 quiet=15  | replace
          suspect=1 voted=1 state=dead overdue=1 quiet=99           | none
          """)
  void theLeaseOutweighsTheVotes(String facts, String action) throws Exception {
    assertThat(run("decide masters=3 \"$@\"; echo $action", facts)).isEqualTo(action);
  }

  @Test
  void theLastNodeToReturnFromAMassFailureIsNoSuspect() throws Exception {
    assertThat(
            run(
                "printf '%s - %s %s\\n' \"$@\" | suspects 800 'w1 w2'",
                "w1 down 99000 w2 up 10 m2 up 10 m3 up 10"))
        .isEqualTo("w1 - down 99000 many");
  }

  @ParameterizedTest
  @CsvSource({
    "dead 300 0, yes",
    "fence-failed 70 59, no",
    "fence-failed 70 60, yes",
    "fence-failed 0 60, no"
  })
  void fencingIsTriedEveryMinuteForFiveMinutes(String times, String isDue) throws Exception {
    assertThat(run("is_time_to_fence \"$@\" && echo yes || echo no", times)).isEqualTo(isDue);
  }
}
