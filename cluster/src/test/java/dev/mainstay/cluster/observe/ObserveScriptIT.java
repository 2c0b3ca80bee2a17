package dev.mainstay.cluster.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.ChangedFile;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.facts.KnownBlocks;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.hosts.files.HostFiles;
import dev.mainstay.cluster.nodes.upgrade.LockedReleases;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script that observes a host. */
final class ObserveScriptIT extends ScriptSandbox {
  @Test
  void readsTheRoundTripClassOfTheProxyAndProbesAllMasters() throws Exception {
    String config =
        ProxyConfig.render(
                Fixture.spec(3, 1),
                Fixture.node(Fixture.spec(3, 1), "w1"),
                ProxyConfig.Mode.OTHERS,
                ProxyTimeouts.FAR)
            .content();
    // a connection to a broadcast address fails at once: this master does not answer
    Result result =
        sandbox(
            """
            cp %s /etc/mainstay/haproxy.cfg
            %s 0 /etc/mainstay/haproxy.cfg 127.0.0.1 127.0.0.2 255.255.255.255 > /run/said
            grep -E '^(master-asked|round-trip|round-trip-class|file) ' /run/said | sed 's/ [0-9]*$//' | sort -u
            """
                .formatted(input(config), script("observe/observe")));
    assertThat(result.out())
        .isEqualTo(
            """
            file %s /etc/mainstay/haproxy.cfg
            master-asked 127.0.0.1
            master-asked 127.0.0.2
            master-asked 255.255.255.255
            round-trip 127.0.0.1
            round-trip 127.0.0.2
            round-trip-class
            """
                .formatted(HostFile.sha256(config)));
  }

  @Test
  void saysWhoseNodeTheHostIs() throws Exception {
    String nodes =
        """
        printf '#!/bin/sh\\necho "4711 kubelet"\\n' > /usr/local/bin/pgrep
        cat > /usr/local/bin/kubectl <<'EOF'
        #!/bin/sh
        [ "$*" = '--kubeconfig /etc/kubernetes/admin.conf get nodes --no-headers' ] || exit 1
        echo 'a Ready control-plane 9d v1.34.2'
        echo 'b NotReady <none> 9d v1.34.2'
        EOF
        chmod 755 /usr/local/bin/*
        %1$s 0 | grep ^foreign-node
        echo '{}' > /etc/mainstay/node.json
        %1$s 0 | grep ^foreign-node
        """
            .formatted(script("observe/observe"));
    assertThat(sandbox(nodes).out()).isEqualTo("foreign-node 2 nodes, v1.34.2\n");
  }

  @Test
  void looksForRoomAlsoWhereTheHostHasNoOpt() throws Exception {
    Result result =
        sandbox(
            """
            mkdir /run/host
            for one in /*; do
              if [ -L "$one" ]; then cp -P "$one" /run/host/
              elif [ -d "$one" ] && [ "$one" != /opt ]; then mkdir "/run/host$one"; mount --rbind "$one" "/run/host$one"; fi
            done
            timeout 20 chroot /run/host %s 0 | grep -o '^mount /opt/cni/bin '
            """
                .formatted(script("observe/observe")));
    assertThat(result.out()).as(result.err()).isEqualTo("mount /opt/cni/bin \n");
  }

  @Test
  void aKubeletWithoutAClusterIsNobodysNode() throws Exception {
    // as Kubernetes' packages leave it
    String kubelet =
        """
        cp "$(command -v sleep)" /run/kubelet
        /run/kubelet 30 > /dev/null &
        trap 'kill $(jobs -p)' EXIT
        """;
    assertThat(observed(kubelet).kubernetes().foreignNode()).isEmpty();
    assertThat(
            observed("touch /etc/kubernetes/kubelet.conf\n" + kubelet).kubernetes().foreignNode())
        .isPresent();
  }

  @Test
  void eachFamilyOfDistributionsSaysInItsOwnWayThatItWantsAReboot() throws Exception {
    String installed =
        """
        mkdir /etc/dnf
        printf '#!/bin/sh\\necho package kernel-rt is not installed; echo 1000; echo %s\\n' > /usr/local/bin/rpm
        chmod 755 /usr/local/bin/rpm
        """;
    assertThat(observed("touch /run/reboot-required\n").os().wantsReboot()).isTrue();
    assertThat(observed("touch /run/reboot-needed\n").os().wantsReboot()).isTrue();
    assertThat(observed(installed.formatted("$(date +%%s)")).os().wantsReboot()).isTrue();
    assertThat(observed(installed.formatted("2000")).os().wantsReboot()).isFalse();
  }

  @Test
  void aHalfConfiguredPackageMeansThatDpkgWasInterrupted() throws Exception {
    String status = "mkdir /var/lib/dpkg; echo 'Status: install ok %s' > /var/lib/dpkg/status\n";
    assertThat(observed(status.formatted("half-configured")).settings().hazards())
        .containsKey("dpkg-interrupted");
    assertThat(observed(status.formatted("installed")).settings().hazards())
        .doesNotContainKey("dpkg-interrupted");
  }

  /** What {@code observe.sh} says of a host that {@code lines} of bash have made. */
  private HostFacts observed(String lines) throws Exception {
    return parsed(sandbox(lines + script("observe/observe") + " 0"));
  }

  private static HostFacts parsed(Result result) {
    return HostFacts.parse(new NodeName("m1"), "", result.out(), 0, Long.MAX_VALUE);
  }

  @Test
  void aHostThatWantsARebootCarriesNothingOfACluster() throws Exception {
    HostFacts host = observed("touch /run/reboot-required\n");
    assertThat(host.os().wantsReboot()).isTrue();
    assertThat(host.traces().paths()).isEmpty();
    assertThat(observed("").os().wantsReboot()).isFalse();
  }

  @Test
  void findsSwapThatComesBackAtBoot() throws Exception {
    HostFacts host =
        observed(
            """
            echo '/dev/sda2 none swap sw 0 0' > /etc/fstab
            unit() { mkdir -p "$1/swap.target.wants"; echo "$3" > "$1/$2"; ln -s "../$2" "$1/swap.target.wants/$2"; }
            unit /run/systemd/generator dev-sda2.swap SourcePath=/etc/fstab
            unit /run/systemd/generator.late 'dev-disk\\x2dby.swap' What=/dev/disk-by
            unit /run/systemd/generator dev-zram0.swap What=/dev/zram0
            unit /etc/systemd/system own.swap What=/own
            unit /etc/systemd/system zramswap.service ExecStart=/usr/sbin/zramswap
            ln -s /dev/null /etc/systemd/system/dev-zram0.swap
            """);
    assertThat(host.settings().swapAtBoot())
        .containsExactly("/etc/fstab", "dev-disk\\x2dby.swap", "own.swap", "zramswap.service");
  }

  @Test
  void countsTheNameserversThatPodsCanReach() throws Exception {
    HostFacts host =
        observed("printf 'nameserver 127.0.0.1\\nnameserver 192.0.2.1\\n' > /etc/resolv.conf\n");
    assertThat(host.network().nameservers()).isEqualTo(1);
    assertThat(host.settings().loopbackNameserver()).contains("127.0.0.1");
    host = observed("echo 'nameserver 192.0.2.1' > /etc/resolv.conf\n");
    assertThat(host.settings().loopbackNameserver()).isEmpty();
  }

  @Test
  void aNameserverThatPodsLackTheAddressesForIsNone() throws Exception {
    String resolv = "printf 'nameserver %s\\n' 2001:db8::1 fe80::1%%eth0 > /etc/resolv.conf\n";
    String observe = script("observe/observe") + " 0 pods=";
    Map<String, Integer> expected = Map.of("ipv4", 0, "ipv6", 1, "ipv4,ipv6", 1);
    for (Map.Entry<String, Integer> one : expected.entrySet()) {
      HostFacts host = parsed(sandbox(resolv + observe + one.getKey()));
      assertThat(host.network().nameservers()).as(one.getKey()).isEqualTo(one.getValue());
      assertThat(host.settings().hazards().containsKey("nameservers-unreached"))
          .as(one.getKey())
          .isEqualTo(one.getValue() == 0);
    }
  }

  @Test
  void aNewNodeGetsAFilteredFileIfTheKubeletWouldDropAUsableNameserver() throws Exception {
    String four =
        """
        printf 'nameserver %s\\n' 2001:db8::1 2001:db8::2 192.0.2.1 192.0.2.2 > /etc/resolv.conf
        echo 'search example.com' >> /etc/resolv.conf
        """;
    String reads = "mkdir /var/lib/kubelet; echo 'resolvConf: %s' > /var/lib/kubelet/config.yaml\n";
    String filtered = reads.formatted(HostPaths.POD_RESOLV_CONF);
    assertThat(nameserverFiles(four))
        .containsExactlyInAnyOrder(
            "nameserver 192.0.2.1\nnameserver 192.0.2.2\nsearch example.com\n",
            "resolvConf: /etc/mainstay/pod-resolv.conf");
    // An existing kubelet is not restarted, whichever file it reads.
    assertThat(nameserverFiles(four + reads.formatted("/etc/resolv.conf")))
        .containsExactly("resolvConf: /etc/resolv.conf");
    assertThat(nameserverFiles("echo nameserver 192.0.2.3 > /etc/resolv.conf\n" + filtered))
        .containsExactlyInAnyOrder(
            "nameserver 192.0.2.3\n", "resolvConf: /etc/mainstay/pod-resolv.conf");
    assertThat(nameserverFiles(four.replace(" 192.0.2.2", "")))
        .containsExactly("resolvConf: /etc/resolv.conf");
  }

  /** The filtered file, if there is one, and the line that tells the kubelet what to read. */
  private List<String> nameserverFiles(String host) throws Exception {
    ClusterSpec spec = Fixture.spec(1, 1);
    HostFacts facts = parsed(sandbox(host + script("observe/observe") + " 0 pods=ipv4"));
    return HostFiles.of(
            spec,
            Fixture.node(spec, "w1"),
            facts,
            Fixture.ID,
            Optional.empty(),
            ProxyConfig.Mode.OTHERS,
            (_, _) -> List.of())
        .stream()
        .flatMap(file ->
            file.path().equals(HostPaths.POD_RESOLV_CONF)
                ? Stream.of(file.content())
                : file.content().lines().filter(line -> line.startsWith("resolvConf:")))
        .toList();
  }

  @Test
  void whatResolvedLeftIsNotReadOnceItIsOff() throws Exception {
    String host =
        """
        echo 'nameserver 127.0.0.53' > /etc/resolv.conf
        mkdir -p /run/systemd/resolve
        echo 'nameserver 192.0.2.1' > /run/systemd/resolve/resolv.conf
        printf '#!/bin/sh\\necho Id=systemd-resolved.service; echo ActiveState=active; echo UnitFileState=static\\n' > /usr/local/bin/systemctl
        """;
    assertThat(observed(host).settings().resolvConf())
        .isEqualTo("/run/systemd/resolve/resolv.conf");
    String off = "sed -i s/=active/=inactive/ /usr/local/bin/systemctl\n";
    assertThat(observed(host + off).settings().resolvConf()).isEqualTo("/etc/resolv.conf");
  }

  @Test
  void variablesOfTheHostDoNotReachWhatScriptsRun() throws Exception {
    Result result =
        sandbox(
            """
            printf '#!/bin/sh\nenv > /run/environment\n' > /usr/local/bin/etcdctl
            mkdir -p /etc/kubernetes/manifests
            export ETCDCTL_ENDPOINTS=x https_proxy=x CONTAINER_RUNTIME_ENDPOINT=x CRI_CONFIG_FILE=x OWN=x
            %s > /dev/null
            grep '=x$' /run/environment
            """
                .formatted(script("observe/cluster")));
    assertThat(result.out()).isEqualTo("OWN=x\n");
  }

  @Test
  void aThrottledInspectionOfTheApiIsRepeatedAfterAShortWait() throws Exception {
    String api =
        """
        echo 'client-key-data: a2V5' > /etc/kubernetes/admin.conf
        mkdir -p /usr/local/lib/mainstay/tools/libexec
        cat > /usr/local/lib/mainstay/tools/libexec/curl <<'EOF'
        #!/bin/sh
        work=${5%%.config}
        if [ -e /run/asked ]; then printf list > $work.1; echo '1 200 0'; exit; fi
        touch /run/asked
        printf 'HTTP/2 429\\r\\nretry-after: %s\\r\\n' > $work.headers-1
        echo '1 429 0'
        EOF
        chmod 755 /usr/local/lib/mainstay/tools/libexec/curl
        %s
        """;
    String script = script("observe/cluster");

    assertThat(sandbox(api.formatted(1, script)).out().lines()).contains("nodes list");
    assertThat(sandbox(api.formatted(30, script)).out()).doesNotContain("nodes ");
  }

  @Test
  void aHostThatIsYetToBeANodeTellsOfNetworksThatWereThereBefore() throws Exception {
    String theirs = "mkdir -p /etc/cni/net.d; echo '{}' > /etc/cni/net.d/10-old.conflist\n";
    assertThat(observed("").settings().otherNetwork()).isFalse();
    assertThat(observed(theirs).settings().otherNetwork()).isTrue();
    String begun = "printf started > /etc/mainstay/stage\n";
    assertThat(observed(theirs + begun).settings().otherNetwork()).as("its own").isFalse();
    String before = "echo /etc/cni/net.d/10-old.conflist > /etc/mainstay/cni-before\n";
    assertThat(observed(theirs + begun + before).settings().otherNetwork()).isTrue();
    assertThat(
            observed(theirs + before + "printf provisioned > /etc/mainstay/stage\n")
                .settings()
                .otherNetwork())
        .isFalse();
  }

  @Test
  void tellsOfPacketsThatAreDroppedBetweenHosts() throws Exception {
    String nft =
        """
        cat > /usr/local/bin/nft <<'EOF'
        #!/bin/sh
        printf 'table %s {\\n\\tchain FORWARD {\\n\\t\\ttype filter hook forward priority filter; policy drop;\\n\\t}\\n}\\n' 'ip filter' '@TABLE@'
        EOF
        chmod 755 /usr/local/bin/nft
        """;
    assertThat(observed(nft.replace("@TABLE@", "inet filter")).settings().hazards())
        .containsEntry("drops-forwarded", "inet filter FORWARD");
    assertThat(observed(nft.replace("@TABLE@", "ip6 filter")).settings().hazards())
        .as("where kube-proxy lets pods' packets through")
        .doesNotContainKey("drops-forwarded");
  }

  @Test
  void tellsOfARuleThatTurnsAwayWhatComesAfterIt() throws Exception {
    String nft =
        """
        cat > /usr/local/bin/nft <<'EOF'
        #!/bin/sh
        cat <<'RULES'
        table ip filter {
        	chain INPUT {
        		type filter hook input priority filter; policy accept;
        		tcp dport 22 counter packets 4 bytes 240 accept
        		counter packets 0 bytes 0 reject with icmp host-prohibited
        	}
        	chain FORWARD {
        		type filter hook forward priority filter; policy drop;
        		ct state invalid drop
        		@LAST@
        	}
        	chain MINE {
        		reject
        	}
        }
        RULES
        EOF
        chmod 755 /usr/local/bin/nft
        """;
    assertThat(observed(nft.replace("@LAST@", "drop")).settings().hazards())
        .containsEntry("rejects-incoming", "ip filter INPUT")
        .containsEntry("rejects-forwarded", "ip filter FORWARD");
    assertThat(observed(nft.replace("@LAST@", "accept")).settings().hazards())
        .containsKey("rejects-incoming")
        .doesNotContainKeys("rejects-forwarded", "drops-forwarded");
  }

  @Test
  void tellsOfWhatAnotherClusterLeft() throws Exception {
    assertThat(
            observed(
                    """
                    ip link add flannel.1 type vxlan id 1 dstport 8472
                    ip link add other type vxlan id 2 dstport 4789
                    mkdir /etc/default
                    echo 'KUBELET_EXTRA_ARGS=""' > /etc/default/kubelet
                    """)
                .settings()
                .hazards())
        .doesNotContainKeys("vxlan-taken", "kubelet-flags", "ports-lent", "no-kmsg", "no-vxlan");
    assertThat(
            observed(
                    """
                    ip link add cilium_vxlan type vxlan id 1 dstport 8472
                    mkdir /etc/default
                    echo 'KUBELET_EXTRA_ARGS="--cloud-provider=external"' > /etc/default/kubelet
                    echo 1024 65535 > /proc/sys/net/ipv4/ip_local_port_range
                    """)
                .settings()
                .hazards())
        .containsEntry("vxlan-taken", "cilium_vxlan")
        .containsEntry("kubelet-flags", "--cloud-provider=external")
        .containsEntry("ports-lent", "1024-65535");
    assertThat(
            observed(
                    """
                    echo 1024 65535 > /proc/sys/net/ipv4/ip_local_port_range
                    echo 2379-2381,6443,10248-10259 > /proc/sys/net/ipv4/ip_local_reserved_ports
                    """)
                .settings()
                .hazards())
        .doesNotContainKey("ports-lent");
  }

  @Test
  void tellsOfAHostThatRebootsByItselfAndHasNoWayToServices() throws Exception {
    assertThat(
            observed(
                    """
                    mkdir -p /etc/apt/apt.conf.d
                    echo 'Unattended-Upgrade::Automatic-Reboot "true";' > /etc/apt/apt.conf.d/60-ours
                    """)
                .settings()
                .hazards())
        .containsKeys("reboots-itself", "no-default-route");
    assertThat(
            observed(
                    """
                    mkdir -p /etc/dnf /etc/systemd/system/timers.target.wants
                    touch /etc/systemd/system/timers.target.wants/{dnf-automatic,nm-cloud-setup}.timer
                    echo 'reboot = when-needed' > /etc/dnf/automatic.conf
                    """)
                .settings()
                .hazards())
        .containsEntry("reboots-itself", "dnf-automatic")
        .containsKey("cloud-routes");
  }

  @Test
  void tellsOfARaspberryPiThatDoesNotCountMemory() throws Exception {
    String controllers =
        """
        mount -t tmpfs sandbox /sys/fs/cgroup
        echo cpuset cpu io %spids > /sys/fs/cgroup/cgroup.controllers
        """;
    assertThat(observed(controllers.formatted("")).settings().hazards())
        .containsKey("memory-uncounted");
    assertThat(observed(controllers.formatted("memory ")).settings().hazards())
        .doesNotContainKey("memory-uncounted");
  }

  @Test
  void tellsOfWhatAHardenedHostKeepsFromRunning() throws Exception {
    Map<String, String> hazards =
        observed(
                """
                mount -t tmpfs sandbox /sys/module
                mkdir /sys/module/nf_conntrack
                cat > /usr/local/bin/modprobe <<'EOF'
                #!/bin/sh
                case $2 in br_netfilter) echo insmod /lib/modules/br_netfilter.ko ;; *) echo install /bin/false ;; esac
                EOF
                cp "$(command -v sleep)" /run/fapolicyd
                /run/fapolicyd 30 > /dev/null &
                trap 'kill $(jobs -p)' EXIT
                """)
            .settings()
            .hazards();
    assertThat(hazards)
        .containsEntry("modules-denied", "overlay vxlan")
        .containsEntry("programs-denied", "fapolicyd");
  }

  @Test
  void tellsWhereTheHostsFileIsNotAskedFirstForNames() throws Exception {
    Map<String, String> expected =
        Map.of(
            "hosts: files dns # dns files",
            "",
            "hosts:files mdns4_minimal [NOTFOUND=return] dns",
            "",
            "hosts: mymachines resolve [!UNAVAIL=return] files myhostname dns",
            "",
            "passwd: dns",
            "",
            "hosts:\tdns files",
            "dns-first",
            "hosts: dns",
            "hosts-unread",
            "hosts: dns [!UNAVAIL=return] files",
            "hosts-unread");
    for (Map.Entry<String, String> one : expected.entrySet()) {
      Set<String> hazards =
          new TreeSet<>(
              observed("printf '%%b\\n' '%s' > /etc/nsswitch.conf\n".formatted(one.getKey()))
                  .settings()
                  .hazards()
                  .keySet());
      hazards.retainAll(Set.of("dns-first", "hosts-unread"));
      assertThat(String.join(" ", hazards)).as(one.getKey()).isEqualTo(one.getValue());
    }
  }

  @Test
  void tellsOfNameserversThatAreGoneAndOfAnUpgradeThatDidNotEnd() throws Exception {
    HostFacts host =
        observed(
            """
            mkdir -p /var/lib/kubelet /var/lib/mainstay/upgrade
            echo 'resolvConf: /run/systemd/resolve/resolv.conf' > /var/lib/kubelet/config.yaml
            echo v1.35.4 > /var/lib/mainstay/upgrade/version
            """);
    assertThat(host.settings().nameserversGone()).contains("/run/systemd/resolve/resolv.conf");
    assertThat(host.kubernetes().upgradesTo().map(KubernetesVersion::tag)).contains("v1.35.4");
    assertThat(
            observed(
                    "mkdir -p /var/lib/kubelet; echo 'resolvConf: \"/etc/hosts\"' >"
                        + " /var/lib/kubelet/config.yaml\n")
                .settings()
                .nameserversGone())
        .isEmpty();
  }

  @Test
  void anEmptyResolvConfOfTheKubeletNamesNoFile() throws Exception {
    String host =
        "mkdir /var/lib/kubelet; touch /etc/resolv.conf; echo 'resolvConf: \"\"' >"
            + " /var/lib/kubelet/config.yaml\n";
    assertThat(observed(host).settings().nameserversGone()).isEmpty();
  }

  @Test
  void aFileKeepsItsBytesOnItsWayFromTheHost() throws Exception {
    byte[] bytes = new byte[256];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (255 - i);
    }
    String host =
        "base64 -d <<< %s > /etc/hosts\n".formatted(Base64.getEncoder().encodeToString(bytes));
    assertThat(observed(host).network().hostsFile().text().getBytes(HostFile.BYTES))
        .isEqualTo(bytes);
  }

  @Test
  void aKnownHostsBlockIsLeftOut() throws Exception {
    String text =
        new HostsFile("127.0.0.1 localhost\n")
                .withBlock(HostsBlock.of(Fixture.spec(3, 2)), 1)
                .text()
            + "192.0.2.1 own\n";
    String observe =
        "cp %s /etc/hosts; %s 0 blocks=".formatted(input(text), script("observe/observe"));
    KnownBlocks blocks = new KnownBlocks();
    HostFacts.parse(new NodeName("m1"), "", sandbox(observe).out(), 0, 0, blocks);
    String second = sandbox(observe + blocks.digests()).out();
    assertThat(second).doesNotContain("w2.demo");
    assertThat(
            HostFacts.parse(new NodeName("m2"), "", second, 0, 0, blocks)
                .network()
                .hostsFile()
                .text())
        .isEqualTo(text);
  }

  @Test
  void saysWhatOthersChangedInFilesOfTheClusterAndNotInStaticPodsOfTheOwner() throws Exception {
    HostFacts host =
        parsed(
            sandbox(
                """
                mkdir -p /etc/kubernetes/{manifests,pki} /var/lib/kubelet
                touch /etc/kubernetes/{kubelet.conf,pki/ca.crt}
                cd /etc/kubernetes/manifests
                for file in etcd.yaml kube-scheduler.yaml own.yaml /var/lib/kubelet/config.yaml; do printf 'a:\\n- --v=2\\n' > $file; done
                %s
                sed -i s/2/4/ kube-scheduler.yaml own.yaml
                echo 'maxPods: 200' >> /var/lib/kubelet/config.yaml
                rm /var/lib/mainstay/kubelet-read/config.yaml # as an older release left it
                %s 0
                """
                    .formatted(script("nodes/join/joined-worker"), script("observe/observe"))));
    assertThat(host.settings().changed())
        .extracting(ChangedFile::toString)
        .containsExactly(
            "/etc/kubernetes/manifests/kube-scheduler.yaml was edited manually: removed \"--v=2\","
                + " added \"--v=4\"",
            "/var/lib/kubelet/config.yaml was edited manually");
  }

  @Test
  void aChangeByHandStillShowsAfterMainstayChangedAnotherFile() throws Exception {
    HostFacts host =
        observed(
            """
            mkdir -p /etc/kubernetes/manifests
            cd /etc/kubernetes/manifests
            echo old | tee etcd.yaml > kube-scheduler.yaml
            (. %1$s; remember_what_kubelet_reads)
            echo new | tee etcd.yaml > kube-scheduler.yaml
            (. %1$s; remember_what_kubelet_reads "$PWD/etcd.yaml")
            """
                .formatted(input(Scripts.assemble("# Needs: kubelet-record\n"))));
    assertThat(host.settings().changed())
        .extracting(ChangedFile::path)
        .containsExactly("/etc/kubernetes/manifests/kube-scheduler.yaml");
  }

  /**
   * A proxy that does not know the host resets its connections. The kernel's measurement is lost
   * then, and the script's own is too long on a busy host.
   */
  @Test
  void probesTheApiserverWhereTheProxyResetsConnections() throws Exception {
    String observe =
        """
        cat > /usr/local/bin/ss <<'EOF'
        #!/bin/bash
        [ "$*" != '-Htin dst 127.0.9.1:6443' ] || echo ' cubic rtt:0.1/0.05 minrtt:0.001 rcv_space:1'
        EOF
        chmod 755 /usr/local/bin/ss
        for port in 7444 6443; do listen 127.0.9.1:$port reset; listen 127.0.9.2:$port reset; done
        # As on a busy host, each connection seems to take 20 ms.
        cat > /run/busy <<'EOF'
        set -T
        trap '[[ $BASH_COMMAND != "exec 7"* ]] || sleep 0.02' DEBUG
        EOF
        # on a busy machine the second that the script waits may be too short
        for try in 1 2 3 4 5; do
          BASH_ENV=/run/busy %s 0 127.0.9.1 127.0.9.2 > /run/said
          ! grep -q '^round-trip ' /run/said || break
        done
        grep -E '^(master-asked|round-trip) ' /run/said | sort
        """
            .formatted(script("observe/observe"));
    assertThat(sandbox(observe).out())
        .isEqualTo(
            """
            master-asked 127.0.9.1
            master-asked 127.0.9.2
            round-trip 127.0.9.1 1
            """);
  }

  @Test
  void reportsMembersThatEtcdCannotReach() throws Exception {
    String observe =
        """
        mkdir -p /etc/kubernetes/manifests
        touch /etc/kubernetes/manifests/etcd.yaml
        mount -t tmpfs sandbox /var/log
        mkdir -p /var/log/pods/kube-system_etcd-m1_0/etcd
        said() { # HOW_LONG_AGO PEER
          echo "2026 stderr F {\\"level\\":\\"warn\\",\\"ts\\":\\"$(date -u -d "$1 ago" +%FT%T).123Z\\",\\"caller\\":\\"rafthttp/probing_status.go:68\\",\\"msg\\":\\"prober detected unhealthy status\\",\\"round-tripper-name\\":\\"ROUND_TRIPPER_RAFT_MESSAGE\\",\\"remote-peer-id\\":\\"$2\\",\\"rtt\\":\\"5ms\\",\\"error\\":\\"dial tcp 10.77.0.12:2380: i/o timeout\\"}"
        }
        listen 127.0.0.1:2381 $'HTTP/1.0 200 OK\\r\\n\\r\\netcd_server_id{server_id="a1"} 1\\n'
        { @LOG@; } > /var/log/pods/kube-system_etcd-m1_0/etcd/0.log
        @OBSERVE@ 0 | grep ^cut-off
        """
            .replace("@OBSERVE@", script("observe/observe"));
    Map<String, String> saidOfLog =
        Map.of(
            "said '3 seconds' b2; said '2 seconds' c3; said '1 second' b2", "cut-off a1 b2 c3\n",
            // c3 is reachable again
            "said '1 minute' c3; said '5 seconds' b2", "cut-off a1 b2\n",
            "said '1 minute' c3; echo nothing", "");
    for (Map.Entry<String, String> each : saidOfLog.entrySet()) {
      Result result = sandbox(observe.replace("@LOG@", each.getKey()));
      assertThat(result.out()).as(each.getKey() + result.err()).isEqualTo(each.getValue());
    }
  }

  @Test
  void tellsOfAnEtcdWhoseMembersHaveOtherData() throws Exception {
    String master =
        """
        mkdir -p /etc/kubernetes/manifests
        touch /etc/kubernetes/manifests/kube-apiserver.yaml
        listen 127.0.0.1:2381 $'HTTP/1.0 503 Service Unavailable\\r\\n\\r\\n{"health":"false","reason":"ALARM @ALARM@"}'
        """;
    assertThat(observed(master.replace("@ALARM@", "CORRUPT")).settings().hazards())
        .containsKey("etcd-corrupt");
    assertThat(observed(master.replace("@ALARM@", "NOSPACE")).settings().hazards())
        .doesNotContainKey("etcd-corrupt");
  }

  @Test
  void waitsForARunningStepUnlessToldNotTo() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /run/mainstay
            exec 5> /run/mainstay/step.lock
            flock 5
            %1$s 0 5>&- | grep -c '^hostname '
            status=0
            %1$s 1 5>&- > /dev/null || status=$?
            echo "exit $status"
            """
                .formatted(script("observe/observe")));
    assertThat(result.out()).isEqualTo("1\nexit 1\n");
    assertThat(result.err()).contains("a step of an earlier run has been running on this host");
  }

  /** Before the apiserver has let etcd forget anything, and afterwards. */
  @Test
  void findsDeletedNodesAsTheyWereLast() throws Exception {
    for (String compacted : java.util.List.of("", "40")) {
      Result result =
          sandbox(
              """
              # a was there from revision 50 to 899, b from 3 to 20, c never
              cat > /usr/local/bin/etcdctl <<'EOF'
              #!/bin/bash
              case $* in
                *compact_rev_key*json*) echo '{"header":{"cluster_id":1,"revision":1000,"raft_term":2}}' ;;
                *compact_rev_key*) echo -n '%s' ;;
                */a*) [ "${@: -1}" -ge 50 ] && [ "${@: -1}" -lt 900 ] && echo /registry/minions/a || true ;;
                */b*) [ "${@: -1}" -ge 3 ] && [ "${@: -1}" -le 20 ] && echo /registry/minions/b || true ;;
              esac
              EOF
              cat > /usr/local/bin/kubectl <<'EOF'
              #!/bin/bash
              case $* in *"resourceVersion=899&"*"name%%3Da") echo last ;; *) exit 1 ;; esac
              EOF
              %s c a 2> /dev/null | while read -r name nodes; do echo "$name $(base64 -d <<< "$nodes")"; done
              """
                  .formatted(compacted, script("observe/deleted-nodes")));
      assertThat(result.out()).isEqualTo("a last\n");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "6.17.0-5-generic #5-Ubuntu, true",
    "7.0.0-1-aws #1-Ubuntu, true",
    "6.8.0-1-generic #1-Ubuntu, false",
    "6.18.0 #1 Debian, false"
  })
  void findsTheKernelsOnWhichAppArmorDeniesSignals(String kernel, boolean isAffected)
      throws Exception {
    String host =
        """
        mount -t tmpfs sandbox /sys/module && install -D <(echo Y) /sys/module/apparmor/parameters/enabled
        install <(echo 'echo "%s"') /usr/local/bin/uname
        """
            .formatted(kernel);
    assertThat(observed(host).settings().hazards().containsKey("apparmor-signals"))
        .isEqualTo(isAffected);
  }

  @ParameterizedTest
  @CsvSource({"'', 1", "latest, 0"})
  void anUpdateOfAmazonLinuxWarnsUnlessAReleaseIsChosen(String release, int warnings)
      throws Exception {
    HostFacts host =
        observed(
            "touch /etc/amazon-linux-release; install -D <(printf '%s') /etc/dnf/vars/releasever\n"
                .formatted(release));
    assertThat(
            LockedReleases.warnings(
                Fixture.facts(List.of(host), Optional.empty()), Set.of(host.node())))
        .hasSize(warnings);
  }
}
