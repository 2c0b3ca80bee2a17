package dev.mainstay.cluster.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs inspection scripts while the programs that they call fail. */
final class FailedReadsIT extends ScriptSandbox {
  private static final String MASTER =
      REAL_CERTIFICATES
          + """
          mkdir -p /usr/local/sbin /run/systemd/system /var/lib/etcd/member/wal
          echo 'nameserver 192.0.2.1' > /etc/resolv.conf
          touch /var/lib/kubelet/config.yaml
          echo "abc $(stat -c '%s %Y %n' /etc/hosts)" > /var/lib/mainstay/installed
          """;

  /** The programs are taken from a trace, so one that is added later is included by itself. */
  @ParameterizedTest
  @CsvSource({
    "observe/observe, 0 /etc/hosts",
    "etcd/members/look, ''",
    "certificates/certificates, disk"
  })
  void aKilledProgramNeverMakesSomethingLookAbsent(String name, String arguments) throws Exception {
    Result result =
        sandbox(
            MASTER
                + """
                inspect() { %s %s > /run/output; }
                # The first four vary. Missing values of the others stop a plan, or only limit it.
                facts() { /bin/grep -vE '^(clock|disk|disk-free-mib|free|architecture|cpus|ready) ' /run/output; }
                (set -x; export SHELLOPTS BASH_XTRACEFD=20; inspect) 20> /run/trace 2> /dev/null || echo "fails by itself"
                expected=$(facts)
                for program in $(awk '/^[+]+ [a-z0-9-]+( |$)/ {print $2}' /run/trace | sort -u); do
                  [ "$(type -t "$program")" = file ] && [ "$program" != bash ] || continue
                  printf '#!/bin/sh\\nkill -9 $$\\n' > /run/killed
                  /bin/install /run/killed "/usr/local/sbin/$program"
                  if ! inspect 2> /dev/null; then echo stopped; elif [ "$(facts)" != "$expected" ]; then echo "unnoticed: $program"; fi
                  /bin/rm "/usr/local/sbin/$program"
                done
                """
                    .formatted(script(name), arguments));
    assertThat(result.out().lines()).as(result.err()).containsOnly("stopped");
  }

  @Test
  void unknownFreeSpaceIsNotAFullDisk() throws Exception {
    Result result =
        sandbox(
            MASTER
                + """
                printf '#!/bin/sh\\n[ "$1" != -fc ] && exec /usr/bin/stat "$@"\\n' > /usr/local/sbin/stat
                chmod +x /usr/local/sbin/stat
                %s 0 > /run/output; echo $?; grep disk-free-mib /run/output
                """
                    .formatted(script("observe/observe")));
    assertThat(result.out()).as(result.err()).isEqualTo("74\n");
  }

  @Test
  void anUnreadableFileIsNotAMissingOne() throws Exception {
    Result result =
        sandbox(
            MASTER
                + """
                for file in /etc/mainstay/{stage,node.json} /etc/resolv.conf /etc/kubernetes/manifests/etcd.yaml; do
                  mv $file /run/original
                  # reading this fails with an I/O error
                  ln -s /proc/self/mem $file
                  %s 0 > /dev/null; echo $?
                  mv /run/original $file
                done
                """
                    .formatted(script("observe/observe")));
    assertThat(result.out().lines()).as(result.err()).containsOnly("74");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nodes/settings/edits",
        "changes/admission",
        "lock/members",
        "observe/deleted-nodes"
      })
  void aQueryFailsIfItsServerDoesNotRespond(String name) throws Exception {
    Result result =
        sandbox(
            """
            printf '#!/bin/sh\\necho Unable to connect to the server >&2; exit 1\\n' | tee /usr/local/bin/kubectl > /usr/local/bin/etcdctl
            %s > /dev/null || echo failed
            """
                .formatted(fed(name, "", "v1.36.3", "coredns")));
    assertThat(result.out()).isEqualTo("failed\n");
    assertThat(result.err()).contains("Unable to connect");
  }
}
