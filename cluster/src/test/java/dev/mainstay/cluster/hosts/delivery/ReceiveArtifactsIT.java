package dev.mainstay.cluster.hosts.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The scripts that install artifacts on a host. */
final class ReceiveArtifactsIT extends ScriptSandbox {
  private static String header(String state, String content, String name, int size) {
    return "%s %s %d binary %s /usr/local/bin/%s\n"
        .formatted(state, sha256(content), size, name, name);
  }

  @Test
  void installsArtifactsAndRecordsThem() throws Exception {
    Path stream =
        input(
            header("send", "one", "a", 3)
                + header("send", "second", "b", 6)
                + "\nplain 3\noneplain 6\nsecond");
    Result result =
        sandbox(
            """
            %s - - < %s && cat /usr/local/bin/a /usr/local/bin/b && stat -c %%a /usr/local/bin/a
            cut -d' ' -f1,2,4 /var/lib/mainstay/installed
            ls /var/lib/mainstay/artifacts
            """
                .formatted(script("hosts/delivery/receive"), stream));
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .isEqualTo(
            "onesecond755\n%s 3 /usr/local/bin/a\n%s 6 /usr/local/bin/b\nindex\n"
                .formatted(sha256("one"), sha256("second")));
  }

  @Test
  void installsHelmWhileTheOtherBinariesWaitForAnUpgrade() throws Exception {
    Path stream =
        input(
            header("send", "one", "kubelet", 3)
                + header("send", "two", "helm", 3).replace("/bin/", "/lib/mainstay/")
                + "\nplain 3\noneplain 3\ntwo");
    Result result =
        sandbox(
            "%s binaries-wait - < %s; cut -d' ' -f4 /var/lib/mainstay/installed; cat /usr/local/lib/mainstay/helm"
                .formatted(script("hosts/delivery/receive"), stream));
    assertThat(result.out()).as(result.err()).isEqualTo("/usr/local/lib/mainstay/helm\ntwo");
  }

  @Test
  void restartsWhatRunsWithTheProgramOfBefore() throws Exception {
    Path stream = input(header("send", "one", "containerd", 3) + "\nplain 3\none");
    Result result =
        sandbox(
            """
            for unit in containerd kubelet; do
              cp "$(command -v sleep)" /usr/local/bin/$unit
              /usr/local/bin/$unit 30 > /dev/null &
              echo $! > /run/$unit.service
            done
            trap 'kill $(jobs -p)' EXIT
            cat > /usr/local/bin/systemctl <<'EOF'
            #!/bin/bash
            case $1 in show) cat "/run/${*: -1}" ;; restart) echo "$*" ;; esac
            EOF
            %1$s - - < %2$s
            echo configured
            touch /etc/mainstay/containerd.toml
            %1$s - - < %2$s
            """
                .formatted(script("hosts/delivery/receive"), stream));
    assertThat(result.out()).isEqualTo("configured\nrestart containerd.service\n");
  }

  @Test
  void keepsArtifactsThatArrivedBeforeTheConnectionBroke() throws Exception {
    Path torn =
        input(
            header("send", "one", "a", 3)
                + header("send", "second", "b", 6)
                + "\nplain 3\noneplain 6\nsec");
    Path rest =
        input(
            header("have", "one", "a", 3) + header("send", "second", "b", 6) + "\nplain 6\nsecond");
    Result result =
        sandbox(
            """
            %1$s - - < %2$s; echo "exit $?"
            ls /usr/local/bin/a /usr/local/bin/b 2> /dev/null
            : > /var/lib/mainstay/artifacts/%5$s # as a power cut leaves it
            %3$s
            %1$s - - < %4$s; echo "exit $?"
            cat /usr/local/bin/a /usr/local/bin/b
            """
                .formatted(
                    script("hosts/delivery/receive"),
                    torn,
                    script("hosts/delivery/received"),
                    rest,
                    sha256("second")));
    assertThat(result.out()).isEqualTo("exit 75\n%s\nexit 0\nonesecond".formatted(sha256("one")));
    assertThat(result.err())
        .startsWith("mainstay-error: transfer-incomplete\nb did not arrive completely");
  }

  @Test
  void refusesAnArtifactWithAnotherDigest() throws Exception {
    Path wrong = input(header("send", "one", "a", 3) + "\nplain 3\ntwo");
    Result result =
        sandbox(
            """
            %s - - < %s; echo "exit $?"
            ls /usr/local/bin/a /var/lib/mainstay/artifacts 2> /dev/null
            """
                .formatted(script("hosts/delivery/receive"), wrong));
    assertThat(result.out()).isEqualTo("exit 65\n/var/lib/mainstay/artifacts:\nindex\n");
    assertThat(result.err())
        .isEqualTo(
            "a arrived with SHA-256 %s instead of %s\n".formatted(sha256("two"), sha256("one")));
  }

  @Test
  void aTruncatedListOfArtifactsChangesNothing() throws Exception {
    String list = header("send", "one", "a", 3);
    Path whole = input(list + "\nplain 3\none");
    Path cut = input(list.substring(0, 40));
    Result result =
        sandbox(
            """
            %1$s - - < %2$s; echo "exit $?"
            %1$s - - < %3$s; echo "exit $?"
            cat /usr/local/bin/a
            """
                .formatted(script("hosts/delivery/receive"), whole, cut));
    assertThat(result.out()).isEqualTo("exit 0\nexit 75\none");
    assertThat(result.err()).contains("the list of artifacts did not arrive completely");
  }

  @Test
  void anArchiveTakesThePlaceOfTheOneBeforeItWhole() throws Exception {
    Result result =
        sandbox(
            """
            send() { # VERSION
              mkdir -p /run/new/bin && echo "echo $1" > /run/new/bin/say
              tar -cf /run/tools.tar -C /run/new .
              { echo "send $(sha256sum < /run/tools.tar | cut -d' ' -f1) $(stat -c %%s /run/tools.tar) archive tools /usr/local/lib/ours/tools"; echo; gzip /run/tools.tar; stat -c 'gzip %%s' /run/tools.tar.gz; cat /run/tools.tar.gz; rm /run/tools.tar.gz; } | %s - -
              bash /usr/local/lib/ours/tools/bin/say
            }
            send one
            send two
            ls /usr/local/lib/ours | wc -l
            cut -d' ' -f4 /var/lib/mainstay/installed
            grep -c 'reload mainstay-proxy' /run/calls
            """
                .formatted(script("hosts/delivery/receive")));
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("one\ntwo\n2\n/usr/local/lib/ours/tools/bin/.\n2\n");
  }

  @Test
  void aNewControllerThatStartsRestartsItsServiceButNotTheShellService() throws Exception {
    Result result =
        sandbox(
            """
            send() { # NAME VERSION
              mkdir -p /run/new/lib /etc/mainstay && echo "$2" > /run/new/lib/version
              rm -rf /run/new/bin
              [ $1 != java ] || install -D <(printf '#!/bin/sh\\n[ %%s != broken ]' $2) /run/new/bin/java
              tar -cf /run/a.tar -C /run/new .
              local size=$(stat -c %%s /run/a.tar) sum=$(sha256sum < /run/a.tar | cut -d' ' -f1)
              { printf 'send %%s\\n\\nplain %%s\\n' "$sum $size archive $1 /usr/local/lib/mainstay/$1" $size; cat /run/a.tar; } | %s binaries-wait -
            }
            send controller 1
            touch /run/calls; grep -c restart /run/calls
            echo 'exec java dev.mainstay.controller.Main' > /etc/mainstay/node-failover.sh
            send controller 2; send java broken; send java 3; send keepalived 4
            grep -c 'try-restart --no-block mainstay-node-failover.service' /run/calls
            tools=/usr/local/lib/mainstay/tools
            source %s
            remove_unused_runtime node-failover
            ls /usr/local/lib/mainstay | cut -d- -f1 | uniq
            cut -d' ' -f4 /var/lib/mainstay/installed
            """
                .formatted(
                    script("hosts/delivery/receive"),
                    Path.of(
                            "src/main/resources/dev/mainstay/cluster/hosts/delivery/prelude-archives.sh")
                        .toAbsolutePath()));
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("0\n2\nkeepalived\n/usr/local/lib/mainstay/keepalived/lib/.\n");
    assertThat(result.err()).containsOnlyOnce("the node controller does not start");
  }

  @Test
  void whatCameOverASlowLineIsThereForOtherHosts() throws Exception {
    String word = "sesame";
    String list = "\n%s 3 a\n%s 6 b\n".formatted(sha256("one"), sha256("second"));
    Result result =
        sandbox(
            """
            # no systemd in a sandbox
            cat > /usr/local/bin/systemd-run <<'EOF'
            #!/bin/bash
            while [[ $1 = --* ]]; do case $1 in --unit | --property) shift 2 ;; *) shift ;; esac; done
            "$@" < /dev/null > /dev/null 2>&1 &
            echo $! > /run/sharing
            EOF
            chmod 755 /usr/local/bin/systemd-run
            { printf '%1$s'; printf one | gzip > /run/one; stat -c 'gzip %%s' /run/one; cat /run/one; printf 'plain 6\nsecond'; } | %2$s - share
            ls /var/lib/mainstay/artifacts
            %3$s
            %4$s; echo "exit $?"
            %5$s; echo "exit $?"
            cat /var/lib/mainstay/artifacts/{%6$s,%7$s}
            kill $(< /run/sharing)
            %8$s; ls -d /var/lib/mainstay/shared 2> /dev/null
            """
                .formatted(
                    (header("send", "one", "a", 3) + header("send", "second", "b", 6) + "\n")
                        .replace("\n", "\\n"),
                    script("hosts/delivery/receive"),
                    fed("hosts/delivery/share", word),
                    fed("hosts/delivery/fetch", "another word" + list, "127.0.0.1"),
                    fed("hosts/delivery/fetch", word + list, "127.0.0.1"),
                    sha256("one"),
                    sha256("second"),
                    script("hosts/delivery/stop-sharing")));
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("kept for others\nindex\nexit 75\nexit 0\nonesecond");
    assertThat(result.err())
        .startsWith(
            "mainstay-error: peer-transfer-stalled\n"
                + "a did not arrive completely: the transfer from 127.0.0.1 stalled or was closed");
  }

  @Test
  void nothingIsKeptForOthersThatCameOverAFastLine() throws Exception {
    Result result =
        sandbox(
            """
            %s - share < %s
            ls /var/lib/mainstay
            %s; echo "exit $?"
            """
                .formatted(
                    script("hosts/delivery/receive"),
                    input(header("send", "one", "a", 3) + "\nplain 3\none"),
                    fed("hosts/delivery/fetch", "word", "127.0.0.1")));
    assertThat(result.out()).isEqualTo("artifacts\ninstalled\nexit 1\n");
    assertThat(result.err()).isEqualTo("TCP port 7446 on 127.0.0.1 does not respond\n");
  }

  @Test
  void aHostThatRelaysHasItsToolsThoughTheRestNeverComes() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /run/new/bin && touch /run/new/bin/socat
            tar -cf /run/tools -C /run/new . && gzip -k /run/tools
            {
              echo "send $(sha256sum < /run/tools | cut -d' ' -f1) 10240 archive tools /usr/local/lib/tools"
              echo '%s'
              stat -c 'gzip %%s' /run/tools.gz
              cat /run/tools.gz
            } | %s - share; echo "exit $?"
            ls /usr/local/lib/tools/bin
            ls /var/lib/mainstay/shared | wc -l
            """
                .formatted(header("send", "one", "a", 3), script("hosts/delivery/receive")));
    assertThat(result.out()).as(result.err()).isEqualTo("exit 75\nsocat\n1\n");
  }
}
