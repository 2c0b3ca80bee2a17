package dev.mainstay.cluster.network.policies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks which chains and sets the cleanup removes. The E2E tests run it on a real filter table.
 */
final class PolicyScriptsIT extends ScriptSandbox {
  private static final String NODE =
      """
      cp /usr/local/bin/fake /usr/local/bin/crictl
      printf '#!/bin/sh\\ncat /run/filter\\n' > /usr/local/bin/iptables-save
      printf '#!/bin/sh\\ncat\\n' > /usr/local/bin/iptables-restore
      printf '#!/bin/sh\\n' > /usr/local/bin/ip6tables-save
      cat > /usr/local/bin/ipset <<'EOF'
      #!/bin/bash
      if [ "$1" = list ]; then printf '%s\\n' KUBE-SRC-A inet6:KUBE-DST-B kube-router-pod-subnets KUBE-CLUSTER-IP; else echo "ipset $*"; fi
      EOF
      chmod 755 /usr/local/bin/ip*
      cat > /run/filter <<'EOF'
      *filter
      :FORWARD ACCEPT [0:0]
      :KUBE-FORWARD - [0:0]
      :KUBE-ROUTER-FORWARD - [0:0]
      :KUBE-ROUTER-SERVICES - [0:0]
      :KUBE-POD-FW-A - [0:0]
      -A FORWARD -m comment --comment "kube-router netpol - X" -j KUBE-ROUTER-FORWARD
      -A FORWARD -j KUBE-FORWARD
      -A KUBE-ROUTER-FORWARD -j KUBE-POD-FW-A
      COMMIT
      EOF
      """;
  private static final String MARKER = "mkdir -p /var/lib/mainstay/network-policies\n";

  private String clean(String setUp) throws Exception {
    Result result =
        sandbox(
            NODE
                + setUp
                + script("network/policies/clean")
                + " controller\n"
                + "ls /var/lib/mainstay 2> /dev/null");
    assertThat(result.err()).isEmpty();
    return result.out();
  }

  /** Starts a process that looks like a kube-router with {@code flag}. */
  private static String kubeRouter(String flag) {
    return """
    cp /bin/bash /run/kube-router
    mkfifo /run/started /run/never
    /run/kube-router -c 'echo > /run/started; read -r _ < /run/never' %s &
    read -r _ < /run/started
    """
        .formatted(flag);
  }

  @Test
  void removesOnlyTheChainsAndSetsOfPolicies() throws Exception {
    assertThat(clean(MARKER + kubeRouter("--run-firewall=false")))
        .isEqualTo(
            """
            *filter
            -D FORWARD -m comment --comment "kube-router netpol - X" -j KUBE-ROUTER-FORWARD
            -F KUBE-ROUTER-FORWARD
            -F KUBE-POD-FW-A
            -X KUBE-ROUTER-FORWARD
            -X KUBE-POD-FW-A
            COMMIT
            ipset destroy KUBE-SRC-A
            ipset destroy inet6:KUBE-DST-B
            """);
  }

  @Test
  void leavesTheRulesOfAKubeRouterThatTheUserRuns() throws Exception {
    for (String setUp : List.of("", MARKER + kubeRouter("--run-firewall=true"))) {
      assertThat(clean(setUp)).isEmpty();
    }
  }

  @Test
  void aModuleIsMissingOnlyIfThatIsKnown() throws Exception {
    String kernel =
        """
        printf '#!/bin/sh\\necho "# Kernel"; echo CONFIG_BUILT_IN=y; echo CONFIG_LOADABLE=m; echo CONFIG_BLOCKED=m\\n' > /usr/local/bin/gzip
        printf '#!/bin/sh\\n[ -e /run/container ]\\n' > /usr/local/bin/systemd-detect-virt
        printf '#!/bin/sh\\ncase $2 in loadable) echo insmod ;; blocked) echo install /bin/false ;; *) exit 1 ;; esac\\n' > /usr/local/bin/modprobe
        chmod 755 /usr/local/bin/*
        """;
    String check =
        script("network/policies/missing-modules")
            + " built_in:BUILT_IN loadable:LOADABLE blocked:BLOCKED absent:ABSENT\n";
    String container = "touch /run/container\n";

    assertThat(sandbox(kernel + check).out().lines()).containsExactly("blocked", "absent");
    assertThat(sandbox(kernel + container + check).out().lines()).containsExactly("absent");
    assertThat(
            sandbox(kernel + container + "echo '#!/bin/sh' > /usr/local/bin/gzip\n" + check).out())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"iptables, 0, 0", "iptables, 3, 3", "iptables, 99, 40", "nftables, 99, 0"})
  void theControllerStartsAfterKubeProxyButDoesNotDependOnIt(String mode, int delay, int pauses)
      throws Exception {
    ClusterSpec spec =
        ClusterFile.decode(
                "name: demo\nkubernetes: %s\nmasters: {m1: 192.0.2.1}\nkubeProxy: {mode: %s}\n"
                    .formatted(KubernetesVersion.DEFAULT, mode),
                Path.of("cluster.yaml"),
                Path.of("/"))
            .spec()
            .orElseThrow();
    String start =
        PolicyManifest.of(spec, "image")
            .text()
            .replaceFirst("(?s).*\n +- \\|\n(.*?) +- sh\n.*", "$1");
    Result result =
        sandbox(
            """
            cd /usr/local/bin; : > /run/pauses
            printf '#!/bin/sh\\necho >> /run/pauses\\n' > sleep
            printf '#!/bin/sh\\n[ $(wc -l < /run/pauses) -lt %d ] || echo -A KUBE-SERVICES -j KUBE-NODEPORTS\\n' > iptables-save
            printf '#!/bin/sh\\necho "$1" $(wc -l < /run/pauses)\\n' > kube-router
            printf '#!/bin/sh\\necho "$2 $3"\\n' > iptables
            chmod 755 sleep iptables iptables-save kube-router
            PATH=$PWD:$PATH sh -s -- --flag << 'EOF'
            %sEOF
            """
                .formatted(delay, start));
    String jump =
        mode.equals("iptables")
            ? "-N KUBE-ROUTER-FORWARD\n-N KUBE-SERVICES\n-I KUBE-ROUTER-FORWARD\n"
            : "";
    assertThat(result.out())
        .isEqualTo("-D KUBE-ROUTER-FORWARD\n" + jump + "--flag " + pauses + "\n");
  }

  @Test
  void theControllerIsReadyOnlyAfterACompleteSynchronization() throws Exception {
    String probe =
        PolicyManifest.of(Fixture.spec(1, 0), "image")
            .text()
            .replaceFirst("(?s).*\\[/bin/sh, -c, \"(.*?)\"].*", "$1");
    Result result =
        sandbox(
            NODE
                + """
                accept='-m mark --mark 0x20000/0x20000 -j ACCEPT'
                for rule in "KUBE-NWPLCY-TAIL $accept" "KUBE-ROUTER-FORWARD $accept" 'KUBE-ROUTER-FORWARD -j KUBE-NWPLCY-TAIL'; do
                  echo "-A $rule" > /run/filter
                  %s && echo ready || echo starting
                done
                """
                    .formatted(probe));
    assertThat(result.out().lines()).containsExactly("starting", "ready", "ready");
  }
}
