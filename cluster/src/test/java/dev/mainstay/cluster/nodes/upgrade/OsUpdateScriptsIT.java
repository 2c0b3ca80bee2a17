package dev.mainstay.cluster.nodes.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** apt and dpkg are real, with an empty database. dnf and zypper are fakes. */
final class OsUpdateScriptsIT extends ScriptSandbox {
  private void prints(String lines, String... expected) throws Exception {
    Result result =
        sandbox(
            """
            find_updates() { %s; }
            install_updates() { %s; }
            fake() { { cat /usr/local/bin/fake; cat; } > /usr/local/bin/$1; chmod +x /usr/local/bin/$1; }
            fake systemd-run <<< 'exec "${@:3}"'
            """
                    .formatted(
                        script("nodes/upgrade/find-os-updates"),
                        script("nodes/upgrade/install-os-updates"))
                + lines);
    assertThat(result.out().lines()).as(result.err()).containsExactly(expected);
  }

  @Test
  @Tag("apt")
  void aptUpdatesAllButHeldAndExcludedPackages() throws Exception {
    prints(
        """
        for directory in /var/cache /var/log; do mount -t tmpfs sandbox $directory || exit; done
        mkdir -p /etc/apt/{apt.conf,preferences}.d /var/{cache,log}/apt /var/lib/{apt/lists,dpkg/{info,updates}}
        touch /var/lib/dpkg/status
        echo root:x:0:0::/:/bin/sh > /etc/passwd
        echo root:x:0: > /etc/group
        bash ../e2e/package-repository.sh offer 1 reboot app containerd.io held
        echo held hold | dpkg --set-selections
        echo mine > /etc/app.conf
        find_updates
        install_updates
        dpkg-query -W -f '${Package}=${Version}\\n'
        cat /etc/app.conf
        rm /run/reboot-required
        find_updates && echo current
        sed -i '0,/install ok installed/s//install ok half-configured/' /var/lib/dpkg/status
        touch /var/lib/dpkg/updates/0000
        install_updates
        rm -r /var/lib/test-repository/Packages
        find_updates || echo failed
        """,
        "app",
        "reboot",
        "app=2",
        "containerd.io=1",
        "held=1",
        "mine",
        "current",
        "reboot",
        "failed");
  }

  @Test
  void dnfGetsTheProxiesAndWaitsForALock() throws Exception {
    prints(
        """
        echo 'https_proxy="from-file"' > /etc/environment
        unset https_proxy
        fake dnf <<'EOF'
        case $* in
          *makecache) exit 1 ;;
          *check-update) echo 'bash.x86_64  5.2-1  baseos'; exit 100 ;;
          *--exclude=kubelet*upgrade)
            ! mkdir /run/locked || { echo 'Failed to obtain rpm transaction lock'; exit 1; }
            echo "$http_proxy $https_proxy" > /run/upgraded ;;
        esac
        EOF
        fake sleep < /dev/null
        find_updates || echo failed
        http_proxy=from-login install_updates && cat /run/upgraded
        """,
        "failed",
        "from-login from-file");
  }

  @Test
  void zypperRunsNoTransactionThatRemovesOrChangesAnExcludedPackage() throws Exception {
    prints(
        """
        fake zypper <<'EOF'
        case $* in
          *list-updates) printf 'v  | Main | %s | 1 | 2 | x86_64\\n' bash runc ;;
          *--dry-run*) echo "$TRANSACTION" ;;
          *resolution\\ bash) touch /run/reboot-needed; exit 102 ;;
        esac
        EOF
        TRANSACTION='<to-remove>' install_updates || echo refused
        TRANSACTION='<solvable type="package" name="runc"/>' install_updates || echo refused
        find_updates
        TRANSACTION='<solvable type="package" name="bash"/>' install_updates
        """,
        "refused", "refused", "bash", "reboot");
  }
}
