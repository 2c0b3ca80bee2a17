package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.IpFamilies;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A cluster that kubeadm alone creates on playground hosts, with a client pod that keeps calling a
 * server pod.
 */
final class PlainCluster {
  private static final String PODS =
      "get pods server client -o jsonpath='{.items[*].status.containerStatuses[*].containerID}'";
  private static final String CAS =
      "cd /etc/kubernetes/pki; sha256sum {,etcd/,front-proxy-}ca.* sa.*";

  private final Cluster cluster;
  private final String name;
  private String containers = "";
  private String authorities = "";

  PlainCluster(Cluster cluster, String name) {
    this.cluster = cluster;
    this.name = name;
  }

  /** Starts m1 and w1 as empty hosts for kubeadm, and m2 and m3 as prepared hosts. */
  void startHosts(IpFamilies families) {
    cluster.down();
    cluster.playground.up(
        PreparedHost.SPEC
            .withWorkers(1)
            .withFamilies(families)
            .with(new NodeName("m1"), HostOptions.DEFAULT)
            .with(new NodeName("w1"), HostOptions.DEFAULT),
        PlaygroundProgress.SILENT);
  }

  /** {@code options} are the variables of e2e/plain-cluster/plain-cluster.sh. */
  void create(Map<String, String> options, String... hosts) {
    String bundle =
        BundleCache.ofUser(System.getenv())
            .find(KubernetesVersion.DEFAULT, Architecture.AMD64)
            .orElseThrow()
            .directory()
            .toString();
    Program script =
        new Program(
            options,
            _ ->
                List.of(
                    "plain-cluster/plain-cluster.sh",
                    file().resolveSibling("").toString(),
                    bundle));
    Result created = script.start(hosts).await();
    assertThat(created.exit()).as(created.toString()).isZero();
    System.out.println("e2e: kubeadm created a cluster in " + created.elapsed().toSeconds() + " s");
    cluster.on("m1", "cp /etc/kubernetes/admin.conf /root/old.conf");
    containers = cluster.kubectl(PODS);
    authorities = cluster.on("m1", CAS);
  }

  Path file() {
    return cluster.playground.clusterFile();
  }

  String address(String host) {
    return cluster.playground.host(new NodeName(host)).address().value();
  }

  /**
   * Runs {@code mainstay adopt}, whose file replaces the playground's. A host is a name or an IPv6
   * address.
   */
  Result tryAdopt(String... hosts) throws IOException {
    Files.deleteIfExists(file());
    return cluster.program.run(
        Stream.concat(
                Stream.of(
                    "adopt",
                    "-f",
                    file().toString(),
                    "--name",
                    name,
                    "--accept-new-host-keys",
                    "--ssh-key",
                    cluster.playground.keyFile().toString()),
                Stream.of(hosts).map(host -> host.contains(":") ? host : address(host)))
            .toArray(String[]::new));
  }

  /** The same where it must succeed. Returns the report. */
  String adopt(String... hosts) throws IOException {
    Result result = tryAdopt(hosts);
    assertThat(result.exit()).as(result.toString()).isZero();
    return result.out();
  }

  void edit(String text, String replacement) throws IOException {
    assertThat(file()).content().contains(text);
    Files.writeString(file(), Files.readString(file()).replace(text, replacement));
  }

  /** Adds an existing host to the cluster file as its last master. */
  void addMaster(String host) throws IOException {
    edit("workers:\n", "  %s: %s\nworkers:\n".formatted(host, address(host)));
  }

  /**
   * The CAs and the workload's containers are the original ones, and none of its requests failed.
   */
  void isUndisturbed() {
    assertThat(cluster.on("m1", CAS)).isEqualTo(authorities);
    assertThat(cluster.kubectl(PODS)).contains("containerd://").isEqualTo(containers);
    String log = cluster.kubectl("logs client");
    System.out.println("e2e: requests between pods: " + log.lines().count());
    assertThat(log.lines().distinct()).containsExactly("ok");
  }

  /** Deletes the workload, and gives every host a new address. */
  void moveAllHosts() {
    cluster.kubectl("delete pod client server");
    cluster.moveAllHosts(address -> address.replaceFirst("\\.(\\d+)$", ".1$1"));
  }

  void restoresABackup(Path directory) {
    String backup = directory.resolve("backup.db").toString();
    cluster.succeeds("etcd", "backup", "--out", backup);
    cluster.kubectl("delete service server");
    cluster.succeeds("etcd", "restore", backup, "--yes");
    assertThat(cluster.kubectl("get services -o name")).contains("service/server");
  }

  void upgradesAllFourNodes() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    cluster.set("kubernetes", UpgradeE2E.NEXT);
    cluster.applyTwice();
    assertThat(cluster.kubectl("get nodes --no-headers").lines())
        .hasSize(4)
        .allMatch(line -> line.endsWith(UpgradeE2E.NEXT));
  }

  /** The names of the Nodes, as the kubeconfig from before the adoption lists them. */
  List<String> nodesByOldKubeconfig() {
    return cluster
        .on("m1", "kubectl --kubeconfig /root/old.conf get nodes -o name | cut -d/ -f2")
        .lines()
        .toList();
  }
}
