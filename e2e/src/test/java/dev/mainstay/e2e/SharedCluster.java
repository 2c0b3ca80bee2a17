package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.IpFamilies;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One cluster that several classes use in sequence, so that it has a history like a real one. A
 * class gets the cluster that the previous class left if an apply on it succeeds, and a new one
 * otherwise. It starts with three masters, one worker and dual-stack pods, and is deleted after the
 * last class.
 */
final class SharedCluster implements BeforeAllCallback {
  /** The first of its classes. */
  static final int ORDER = 2_000_000_000;

  static final String NAME = "shared";
  static final String DOMAIN = NAME + ".internal";
  static final Cluster CLUSTER = new Cluster(NAME, Program.here());
  static final List<String> MASTERS = List.of("m1", "m2", "m3");
  static final List<String> NODES = List.of("m1", "m2", "m3", "w1");

  /** What each host had before it was a node; nothing of those that began with the artifacts. */
  private static final Map<String, String> BEFORE = new HashMap<>();

  private static boolean isMade;

  /** Everything of a host that a reset must give back. */
  static final String SNAPSHOT =
      """
      dpkg-query -W -f '${db:Status-Abbrev} ${Package}\\n' | grep ^ii | sort
      find /etc /usr/local /opt /var/lib /root -xdev -not -path '/etc/systemd/system/*.wants*' \\
        -not -path '/var/lib/dpkg*' -not -path '/var/lib/systemd*' -not -path '/var/lib/apt*' -not -path '/etc/alternatives*' \\
        -not -path '/etc/ld.so.cache' -not -path '/var/lib/private*' -not -path '/var/cache/*' -not -path '/var/lib/kubelet' \\
        -not -path '/var/lib/etcd' -not -path '/var/lib/containerd' -not -path '/etc/rc?.d/*' -not -path '/etc/init.d/*' -not -path '/root/.cache*' \\
        -not -path '/etc/apparmor.d*' -not -path '/var/lib/ucf*' -not -path '/etc/iproute2*' \\
        -not -path '/var/lib/logrotate*' -not -path '/var/lib/NetworkManager/*' | sort
      cat /etc/hosts
      systemctl list-unit-files --no-legend --type service | awk '{print $1, $2}' | sort
      """;

  @Override
  public void beforeAll(ExtensionContext context) {
    if (!isMade || CLUSTER.mainstay("apply", "--yes", "-o", "json").exit() != 0) {
      // Tests compare these two hosts with their empty state.
      makeHosts(
          PreparedHost.SPEC
              .with(new NodeName("m3"), HostOptions.DEFAULT)
              .with(new NodeName("w1"), HostOptions.DEFAULT));
      CLUSTER.applyTwice();
    }
    reduceIdleLoad();
  }

  /**
   * By default, flannel checks each of its rules every 5 seconds, which is a seventh of this
   * cluster's idle load.
   */
  private static void reduceIdleLoad() {
    if (CLUSTER
        .kubectl("-n kube-flannel set env daemonset --all FLANNELD_IPTABLES_RESYNC=60")
        .contains("updated")) {
      CLUSTER.kubectl("-n kube-flannel rollout status daemonset --timeout 3m");
    }
  }

  /** Makes the hosts anew, with the options of {@code spec}. */
  static void makeHosts(PlaygroundSpec spec) {
    if (!isMade) {
      Runtime.getRuntime().addShutdownHook(new Thread(CLUSTER::down));
    }
    CLUSTER.down();
    CLUSTER.playground.up(
        spec.withWorkers(1).withFamilies(IpFamilies.DUAL_STACK), PlaygroundProgress.SILENT);
    isMade = true;
    BEFORE.clear();
    for (String host : NODES) {
      if (spec.exceptions().getOrDefault(new NodeName(host), spec.options()).copyOf().isEmpty()) {
        BEFORE.put(host, CLUSTER.on(host, SNAPSHOT));
      }
    }
  }

  /** Checks that {@code host} has everything that it had before it was a node, and no more. */
  static void isAsBefore(String host) {
    String before =
        Objects.requireNonNull(BEFORE.get(host), host + " did not start as an empty host");
    String now = CLUSTER.on(host, SNAPSHOT);
    // A summary of failed tests keeps only the first line of a message.
    assertThat(now)
        .as("%s gained %s and lost %s", host, linesOnlyIn(now, before), linesOnlyIn(before, now))
        .isEqualTo(before);
  }

  private static List<String> linesOnlyIn(String text, String other) {
    Set<String> known = other.lines().collect(Collectors.toSet());
    return text.lines().filter(line -> !known.contains(line)).limit(10).toList();
  }

  /** Adds the worker w2, for classes in which workers leave, move and are drained. */
  static void withSecondWorker() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    if (!Files.readString(file).contains("\n  w2: ")) {
      Files.writeString(file, fileWithSecondWorker());
      CLUSTER.succeeds("apply", "--yes", "--accept-new-host-keys");
    }
  }

  /** Removes the worker w2, if a long test has added it. */
  static void withoutSecondWorker() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String text = Files.readString(file);
    if (text.contains("\n  w2: ")) {
      Files.writeString(file, text.replaceFirst("(?m)^  w2: .*\n", ""));
      CLUSTER.succeeds("apply", "--yes", "--remove", "w2");
    }
  }

  /** Creates an empty host for w2, and returns the text of the cluster file with that node. */
  static String fileWithSecondWorker() throws IOException {
    NodeName second = new NodeName("w2");
    String text = Files.readString(CLUSTER.playground.clusterFile());
    if (CLUSTER.playground.hosts().stream().anyMatch(host -> host.name().equals(second))) {
      // it was a node before
      CLUSTER.anotherMachine("w2");
    } else {
      CLUSTER.playground.add(Role.WORKER, second, PreparedHost.OPTIONS);
    }
    return text.replace(
        "workers:\n", "workers:\n  " + CLUSTER.playground.line(second).strip() + "\n");
  }
}
