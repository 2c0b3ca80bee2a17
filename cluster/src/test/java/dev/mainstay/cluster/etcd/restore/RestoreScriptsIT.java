package dev.mainstay.cluster.etcd.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The scripts that restore etcd from a backup, or recover it from a surviving member. */
public final class RestoreScriptsIT extends ScriptSandbox {
  /** A master in the middle of restore r1: etcd is stopped, its old data still in place. */
  public static final String STOPPED_ETCD =
      """
      mkdir -p /var/lib/etcd/member /var/lib/etcd/mainstay-restored/member /var/lib/mainstay/etcd-restore
      echo old > /var/lib/etcd/member/data
      echo new > /var/lib/etcd/mainstay-restored/member/data
      echo 'r1 abc stopped' > /var/lib/mainstay/etcd-restore/state
      printf '#!/bin/bash\\nexit 1\\n' > /usr/local/bin/pgrep
      chmod 755 /usr/local/bin/pgrep
      """;

  @Test
  void swapsDataByRenamesAndCompletesAnInterruptedSwap() throws Exception {
    String look =
        """
        echo "exit $?"; cat /var/lib/etcd/member/data /var/lib/etcd/mainstay-aside-r1/member/data /var/lib/mainstay/etcd-restore/state
        ls /var/lib/etcd
        """;
    String whole = "exit 0\nnew\nold\nr1 abc swapped\nmainstay-aside-r1\nmember\n";
    assertThat(sandbox(STOPPED_ETCD + script("etcd/restore/swap") + " r1\n" + look).out())
        .isEqualTo(whole);
    // killed after the first rename
    String half =
        "mkdir /var/lib/etcd/mainstay-aside-r1; mv /var/lib/etcd/member"
            + " /var/lib/etcd/mainstay-aside-r1/\n";
    assertThat(sandbox(STOPPED_ETCD + half + script("etcd/restore/swap") + " r1\n" + look).out())
        .isEqualTo(whole);
    // and after the second
    String almost = half + "mv /var/lib/etcd/mainstay-restored/member /var/lib/etcd/\n";
    assertThat(sandbox(STOPPED_ETCD + almost + script("etcd/restore/swap") + " r1\n" + look).out())
        .isEqualTo(whole);
    // a second run changes nothing
    assertThat(
            sandbox(
                    STOPPED_ETCD
                        + script("etcd/restore/swap")
                        + " r1\n"
                        + script("etcd/restore/swap")
                        + " r1\n"
                        + look)
                .out())
        .isEqualTo(whole);
  }

  @Test
  void refusesToSwapTheDataOfAMemberThatWasNotStopped() throws Exception {
    Result runs =
        sandbox(
            STOPPED_ETCD
                + "mkdir /var/lib/etcd/member/snap; exec 9> /var/lib/etcd/member/snap/db; flock 9\n"
                + script("etcd/restore/swap")
                + " r1; echo \"exit $?\"; cat /var/lib/etcd/member/data\n");
    assertThat(runs.out()).isEqualTo("exit 1\nold\n");
    assertThat(runs.err()).contains("etcd is still running; no data was moved");
    Result early =
        sandbox(
            STOPPED_ETCD
                + "echo 'r1 abc prepared' > /var/lib/mainstay/etcd-restore/state\n"
                + script("etcd/restore/swap")
                + " r1; echo \"exit $?\"\n"
                + script("etcd/restore/start")
                + " r1; echo \"exit $?\"; cat /var/lib/etcd/member/data /run/calls\n");
    assertThat(early.out()).isEqualTo("exit 1\nexit 1\nold\n");
    assertThat(early.err())
        .contains("has not been stopped yet", "has not switched to the restored data yet");
  }

  @Test
  void undoesARestoreUntilAMemberWasStarted() throws Exception {
    String undo =
        script("etcd/restore/undo")
            + " r1; echo \"exit $?\"; cat /var/lib/etcd/member/data; ls /var/lib/etcd; ls"
            + " /var/lib/mainstay/etcd-restore; grep -c 'start kubelet' /run/calls\n";
    String whole = "undone\nexit 0\nold\nmember\n1\n";
    assertThat(sandbox(STOPPED_ETCD + undo).out()).isEqualTo(whole);
    String half =
        "mkdir /var/lib/etcd/mainstay-aside-r1; mv /var/lib/etcd/member"
            + " /var/lib/etcd/mainstay-aside-r1/\n";
    assertThat(sandbox(STOPPED_ETCD + half + undo).out()).isEqualTo(whole);
    assertThat(sandbox(STOPPED_ETCD + script("etcd/restore/swap") + " r1\n" + undo).out())
        .isEqualTo(whole);
    Result started =
        sandbox(
            STOPPED_ETCD + "echo 'r1 abc started' > /var/lib/mainstay/etcd-restore/state\n" + undo);
    assertThat(started.out()).startsWith("exit 1\n");
    assertThat(started.err()).contains("already runs with the restored data");
  }

  /** A master that was started on the data of restore r1; its old data is set aside. */
  private static final String STARTED =
      STOPPED_ETCD
          + """
          rm -rf /var/lib/etcd/mainstay-restored
          mkdir -p /var/lib/etcd/mainstay-aside-r1/member/snap /var/lib/mainstay/backup/etcd-r1
          echo before > /var/lib/etcd/mainstay-aside-r1/member/snap/db
          echo 'r1 abc started' > /var/lib/mainstay/etcd-restore/state
          """;

  private static final String KEPT =
      """
      echo "exit $?"; cat /var/lib/mainstay/etcd-restore/state; ls /var/lib/etcd
      cd /var/lib/mainstay/backup; grep -r . . | sort
      """;

  private static final String MOVED =
      """
      aside /var/lib/mainstay/backup/etcd-r1/member
      exit 0
      r1 abc done
      member
      ./etcd-r1/member/snap/db:before
      """;

  @Test
  void movesOldDataByARename() throws Exception {
    Result result =
        sandbox(
            STARTED
                + """
                before=$(stat -c %%i /var/lib/etcd/mainstay-aside-r1/member/snap/db)
                %s r1
                %s
                [ "$before" = "$(stat -c %%i etcd-r1/member/snap/db)" ] && echo the same file
                """
                    .formatted(script("etcd/restore/finish"), KEPT));
    assertThat(result.err()).isEmpty();
    assertThat(result.out()).isEqualTo(MOVED + "the same file\n");
  }

  @Test
  void copiesOldDataToAnotherMountOnlyWithEnoughSpace() throws Exception {
    // mv also copies between two mounts of one file system
    for (String elsewhere : List.of("-t tmpfs -o size=1g t", "--bind /run/disk")) {
      Result room =
          sandbox(
              STARTED
                  + "mkdir /run/disk; mount %s /var/lib/mainstay/backup\n".formatted(elsewhere)
                  + script("etcd/restore/finish")
                  + " r1\n"
                  + KEPT);
      assertThat(room.err()).isEmpty();
      assertThat(room.out()).describedAs(elsewhere).isEqualTo(MOVED);
    }
    String full =
        "mkdir /run/disk; mount -t tmpfs -o size=200m t /run/disk; mkdir /run/disk/backup\n";
    for (String elsewhere :
        List.of(
            "mount --bind /run/disk/backup /var/lib/mainstay/backup\n",
            "mkdir /run/disk/etcd; cp -a /var/lib/etcd/. /run/disk/etcd; mount --bind"
                + " /run/disk/etcd /var/lib/etcd; mount --bind /run/disk/backup"
                + " /var/lib/mainstay/backup\n")) {
      Result none =
          sandbox(STARTED + full + elsewhere + script("etcd/restore/finish") + " r1\n" + KEPT);
      assertThat(none.out())
          .describedAs(elsewhere)
          .startsWith("exit 0\nr1 abc done\nmainstay-aside-r1\nmember\n")
          .doesNotContain("before");
      assertThat(none.err())
          .contains("No space left on device: /var/lib/mainstay/backup/etcd-r1 has ")
          .contains("the old data stays in /var/lib/etcd/mainstay-aside-r1\n");
      Result needed =
          sandbox(
              STARTED
                  + full
                  + elsewhere
                  + script("etcd/restore/set-aside")
                  + " r1; echo \"exit $?\"; ls /var/lib/etcd/mainstay-aside-r1\n");
      assertThat(needed.out()).isEqualTo("exit 1\nmember\n");
    }
  }

  @Test
  void keepsOldDataExactlyOnceAfterAnInterruptedRun() throws Exception {
    String finish = script("etcd/restore/finish") + " r1\n" + KEPT;
    String kept = "/var/lib/mainstay/backup/etcd-r1";
    String aside = "/var/lib/etcd/mainstay-aside-r1";
    // interrupted during the copy
    assertThat(
            sandbox(
                    STARTED
                        + "mkdir -p %1$s/member.part/snap; echo bef > %1$s/member.part/snap/db\n"
                            .formatted(kept)
                        + finish)
                .out())
        .isEqualTo(MOVED);
    // interrupted after the copy, and while the source was deleted
    String copied = "cp -a %s/member %s/\n".formatted(aside, kept);
    assertThat(sandbox(STARTED + copied + finish).out()).isEqualTo(MOVED);
    assertThat(sandbox(STARTED + copied + "rm %s/member/snap/db\n".formatted(aside) + finish).out())
        .isEqualTo(MOVED);
    // interrupted after the rename; a recovery continues from there, too
    String renamed = "mv %s/member %s/\n".formatted(aside, kept);
    assertThat(sandbox(STARTED + renamed + finish).out())
        .isEqualTo(MOVED.substring(MOVED.indexOf("exit 0")));
    assertThat(
            sandbox(
                    STARTED
                        + renamed
                        + "rm -r /var/lib/etcd/member\n"
                        + script("etcd/restore/set-aside")
                        + " r1; echo \"exit $?\"; ls /var/lib/etcd\n")
                .out())
        .isEqualTo("exit 0\n");
    // data of an earlier run is there already
    assertThat(
            sandbox(
                    STARTED
                        + "mkdir -p %1$s/member/snap; echo older > %1$s/member/snap/db\n"
                            .formatted(kept)
                        + finish)
                .out())
        .isEqualTo(
            """
            aside /var/lib/mainstay/backup/etcd-r1-2/member
            exit 0
            r1 abc done
            member
            ./etcd-r1-2/member/snap/db:before
            ./etcd-r1/member/snap/db:older
            """);
  }

  /** Runs {@code lines} where m2 and m3 listen and m4 to m6 do not. */
  private Result amongOthers(String lines) throws Exception {
    return sandbox(
        STOPPED_ETCD
            + """
            rm /var/lib/mainstay/etcd-restore/state
            cat > /usr/local/bin/etcdctl <<'EOF'
            #!/bin/bash
            case $* in *m3.demo.internal*) echo '[{"Status":{"header":{"revision":5000},"leader":0}}]' ;; *m?.demo.internal*) exit 1 ;; esac
            EOF
            echo '192.0.2.3 m3.demo.internal m3' >> /etc/hosts
            ip link add v0 type veth peer name v1
            for address in 1 2 3 4; do ip address add 192.0.2.$address/24 dev v0; done
            ip link set v0 up; ip link set v1 up
            for address in 5 6; do ip neigh add 192.0.2.$address lladdr 02:00:00:00:00:01 dev v0; done
            listen 192.0.2.2:10250
            listen 192.0.2.3:2379
            %s
            """
                .formatted(lines));
  }

  private static final String M2 = " m2.demo.internal 192.0.2.2";
  // its address differs from the one in /etc/hosts
  private static final String M3 = " m3.demo.internal 192.0.2.4";
  private static final String SILENT =
      " m4.demo.internal 192.0.2.4 m5.demo.internal 192.0.2.5 m6.demo.internal 192.0.2.6";
  private static final String ALIVE =
      "mainstay-error: master-still-running\n"
          + "some masters are unreachable from the control machine, but this host can still reach"
          + " them: ";

  @Test
  void findsALiveMasterByAnyOfItsPortsAndAddresses() throws Exception {
    Result result =
        amongOthers(script("etcd/restore/others") + SILENT + M2 + M3 + "; echo \"exit $?\"");
    assertThat(result.out()).isEqualTo("exit 6\n");
    assertThat(result.err())
        .isEqualTo(
            ALIVE
                + "m2 (port 10250 is open), m3 (etcd is running at revision 5000, port 2379 is"
                + " open)\n");
  }

  @Test
  void probesMastersInParallel() throws Exception {
    Result result =
        amongOthers(
            """
            # Each of the 18 probes waits until all have started.
            cat > /usr/local/bin/timeout <<'EOF'
            #!/bin/bash
            echo >> /run/probes
            until [ "$(wc -l < /run/probes)" -ge 18 ]; do sleep 0.1; done
            exec /usr/bin/timeout "$@"
            EOF
            chmod 755 /usr/local/bin/timeout
            """
                + script("etcd/restore/others")
                + SILENT
                + "; echo \"exit $?\"; wc -l < /run/probes");
    assertThat(result.err()).isEmpty();
    assertThat(result.out()).isEqualTo("exit 0\n18\n");
  }

  @Test
  void refusesToRebuildWhileTheSurvivorReachesAnotherLiveMaster() throws Exception {
    String rebuild =
        script("etcd/restore/rebuild")
            + " r1 m1.demo.internal 1000000000"
            + M2
            + "; echo \"exit $?\"\n";
    String state = "/var/lib/mainstay/etcd-restore/state";
    String look =
        "cat /run/calls /var/lib/etcd/member/data; ls /var/lib/etcd /var/lib/mainstay/etcd-restore";
    Result fresh = amongOthers(rebuild + look);
    assertThat(fresh.err()).isEqualTo(ALIVE + "m2 (port 10250 is open)\n");
    assertThat(fresh.out())
        .isEqualTo(
            """
            exit 6
            old
            /var/lib/etcd:
            mainstay-restored
            member

            /var/lib/mainstay/etcd-restore:
            """);
    // an interrupted recovery does not continue either
    for (String stage : List.of("prepared", "swapped")) {
      Result begun =
          amongOthers(
              "echo 'r1 recover %1$s' > %2$s\n".formatted(stage, state)
                  + rebuild
                  + "cat /run/calls /var/lib/etcd/member/data "
                  + state);
      assertThat(begun.err()).isEqualTo(ALIVE + "m2 (port 10250 is open)\n");
      assertThat(begun.out()).isEqualTo("exit 6\nold\nr1 recover " + stage + "\n");
    }
    // once the rebuilt member serves, a live master may be in its cluster
    Result started =
        amongOthers(
            "echo 'r1 recover started' > %s\n".formatted(state)
                + "echo 'echo ok' >> /usr/local/bin/kubectl\n"
                + rebuild
                + "cat "
                + state);
    assertThat(started.out()).contains("\nexit 0\nr1 recover started\n");
  }

  @Test
  void aSnapshotWithoutAClusterIdMustContainTheClustersCa() throws Exception {
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                cp /usr/local/bin/{fake,etcdutl}
                for file in /etc/kubernetes/pki/{etcd/ca,ca}.crt; do
                  %s r "$(sha256sum < $file | cut -c1-64)" "$(wc -c < $file)" m1 m1=url 1 - < $file
                  grep -c ^etcdutl /run/calls
                done
                """
                    .formatted(script("etcd/prepare")));
    assertThat(result.out().lines()).as(result.err()).containsExactly("0", "1");
    assertThat(result.err()).containsOnlyOnce("a cluster with another CA");
  }
}
