package dev.mainstay.cluster.nodes.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** apt and dpkg are real, with an empty database. dnf and zypper are fakes. */
final class OsUpdateScriptsIT extends ScriptSandbox {
  private static final String APT =
      """
      for directory in /var/cache /var/log; do mount -t tmpfs sandbox $directory || exit; done
      mkdir -p /etc/apt/{apt.conf,preferences}.d /var/{cache,log}/apt /var/lib/{apt/lists,dpkg/{info,updates}}
      touch /var/lib/dpkg/status
      echo root:x:0:0::/:/bin/sh > /etc/passwd
      echo root:x:0: > /etc/group
      """;

  private void prints(String lines, String... expected) throws Exception {
    Result result =
        sandbox(
            """
            [ ! -d /boot ] || mount -t tmpfs -o size=10m sandbox /boot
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
        APT
            + """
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
  @Tag("apt")
  void aFailedRefreshQuotesOnlyItsFirstError() throws Exception {
    prints(
        APT
            + """
            echo 'deb [trusted=yes] file:/run/missing ./' > /etc/apt/sources.list
            find_updates 2>&1 | cut -d' ' -f1-10
            """,
        "mainstay-error: os-update-failed",
        "apt-get exited with status 100: E: Failed to fetch file:/run/missing/./Packages");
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

  @Test
  @Tag("apt")
  void oldKernelsAreRemovedAndAFullBootPartitionStopsTheUpdate() throws Exception {
    prints(
        APT
            + """
            fake uname <<< 'echo 6.1.0-2-amd64'
            bash ../e2e/package-repository.sh offer 1 no-reboot linux-image-6.1.0-{1,2,3,4}-amd64 linux-image-amd64 unused-library
            sed -i '/^Package: linux-image-6/,/^$/d' /var/lib/test-repository/Packages
            apt-mark auto linux-image-6.1.0-{1,2,3,4}-amd64 unused-library > /dev/null
            for version in 2 4; do head -c 2M /dev/zero | tee /boot/vmlinuz-6.1.0-$version-amd64 > /boot/initrd.img-6.1.0-$version-amd64; done
            find_updates > /dev/null
            install_updates 2>&1
            dpkg-query -W -f '${Package}=${Version}\\n'
            mount -o remount,size=20m /boot
            install_updates && dpkg-query -W -f '${Version}\\n' linux-image-amd64
            """,
        "mainstay-error: host-out-of-space",
        "the updates need 6 MiB in /boot, which has 2 MiB free",
        "linux-image-6.1.0-2-amd64=1",
        "linux-image-6.1.0-4-amd64=1",
        "linux-image-amd64=1",
        "unused-library=1",
        "2");
  }

  /** dpkg asks for the reboot in the middle of its work, and continues when the test lets it. */
  @Test
  @Tag("apt")
  void aRebootWaitsUntilDpkgHasFinished() throws Exception {
    prints(
        APT
            + """
            mkdir -p /run/slow/DEBIAN
            printf '%%s\\n' 'Package: slow' 'Version: 1' 'Architecture: all' 'Maintainer: a' 'Description: b' > /run/slow/DEBIAN/control
            printf '#!/bin/sh\\necho > /run/started; read go < /run/continue\\n' > /run/slow/DEBIAN/postinst
            chmod -R 755 /run/slow
            mkfifo /run/started /run/continue
            dpkg-deb -Znone --build /run/slow > /dev/null
            install_slowly() { dpkg -i /run/slow.deb > /dev/null & read -r _ < /run/started; }
            fake crictl < /dev/null
            fake systemd-run <<< '[[ $* != *reboot ]] || echo "${@:6}" > /run/timer'
            fake sleep <<< '! mkdir /run/waited 2> /dev/null || echo > /run/continue'
            fake systemctl <<< '[[ $* != @(reboot|"stop kubelet.service") ]] || echo "$1: $(dpkg-query -W -f "\\${Status}" slow)"'
            install_slowly
            %s 2>&1 | sed 's/[0-9]//g'
            %s worker
            rmdir /run/waited
            install_slowly
            $(< /run/timer)
            """
                .formatted(script("nodes/upgrade/packages-idle"), script("nodes/upgrade/reboot")),
        "mainstay-error: package-manager-busy",
        "dpkg (process ) is changing packages",
        "stop: install ok installed",
        "reboot: install ok installed");
  }

  @Test
  void aRebootThatGivesUpStartsTheKubeletAndSaysWhy() throws Exception {
    prints(
        """
        mkdir /var/lib/dnf
        fake crictl < /dev/null
        fake systemd-run <<< '[[ $* != *reboot ]] || echo "${@:6}" > /run/timer'
        fake systemctl <<< '[[ $* != @(reboot|"start kubelet.service") ]] || echo "$*"'
        %s worker
        sed -i 's/await_package_manager 180/await_package_manager 0/' /run/mainstay/after-packages.sh
        bash -c 'echo $$ > /var/lib/dnf/rpmdb_lock.pid; $(< /run/timer); true'
        %s w1 2>&1 | sed 's/[0-9]//g'
        """
            .formatted(script("nodes/upgrade/reboot"), script("nodes/upgrade/rebooted")),
        "start kubelet.service",
        "mainstay-error: package-manager-busy",
        "bash (process ) is changing packages");
  }

  @Test
  void dnfIsBusyWhileItsProcessRuns() throws Exception {
    prints(
        """
        mkdir /var/lib/dnf
        idle() { %s 2> /dev/null && echo idle || echo busy; }
        echo $$ > /var/lib/dnf/rpmdb_lock.pid
        idle
        export -f idle
        bash -c 'echo $$ > /var/lib/dnf/rpmdb_lock.pid; idle; true'
        """
            .formatted(script("nodes/upgrade/packages-idle")),
        "idle",
        "busy");
  }
}
