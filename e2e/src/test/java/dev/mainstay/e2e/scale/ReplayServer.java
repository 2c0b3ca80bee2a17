package dev.mainstay.e2e.scale;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.mina.MinaHosts;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.server.SshServer;

/**
 * An SSH server that simulates every host of a large cluster, each on its own loopback address. It
 * runs until its standard input is closed. Any input makes the hosts forget their scripts, as a
 * reboot does.
 */
public final class ReplayServer {

  private ReplayServer() {}

  /**
   * Writes {@code cluster.yaml} of the large cluster, once the server accepts connections.
   *
   * @param arguments the cluster file of a playground with a worker; the directory for recorded
   *     answers; the number of hosts; the directory for the new cluster file
   */
  public static void main(String[] arguments) throws Exception {
    Path realFile = Path.of(arguments[0]);
    int count = Integer.parseInt(arguments[2]);
    Path file = Files.createDirectories(Path.of(arguments[3])).resolve("cluster.yaml");
    ClusterSpec real = ClusterFile.read(realFile, file).spec().orElseThrow();
    KeyPair hostKey = KeyUtils.generateKeyPair("ssh-ed25519", 256);
    try (Hosts hosts =
            MinaHosts.ofUser(ClusterHome.beside(realFile, real.name()), HostKeyPolicy.REFUSE);
        SshServer server = server(count, hostKey)) {
      server.start();
      String text = clusterFile(real, count, server.getPort());
      ClusterSpec large = ClusterFile.decode(text, file, file).spec().orElseThrow();
      ReplayedCluster cluster =
          new ReplayedCluster(real, large, new Recording(hosts, Path.of(arguments[1])));
      Map<String, NodeSpec> byLogin = new HashMap<>();
      large.nodes().forEach(node -> byLogin.put(node.ssh().address().orElseThrow(), node));
      Map<NodeName, Map<String, String>> cached = new ConcurrentHashMap<>();
      server.setCommandFactory((channel, line) -> {
        InetSocketAddress at = (InetSocketAddress) channel.getSession().getLocalAddress();
        NodeSpec node = Objects.requireNonNull(byLogin.get(at.getAddress().getHostAddress()));
        return new ReplayCommand(
            line,
            cluster,
            node,
            cached.computeIfAbsent(node.name(), _ -> new ConcurrentHashMap<>()));
      });
      Path pins = ClusterHome.beside(file, large.name()).knownHosts();
      Files.createDirectories(pins.resolveSibling(""));
      String key = PublicKeyEntry.toString(hostKey.getPublic());
      Files.write(pins, large.nodes().stream().map(node -> node.name() + " " + key).toList());
      WholeFile.write(file, text, "rw-r--r--");
      while (System.in.read() >= 0) {
        cached.clear();
      }
    }
    System.exit(0);
  }

  private static SshServer server(int count, KeyPair hostKey) {
    SshServer server = SshServer.setUpDefaultServer();
    server.setHost(
        IntStream.range(0, count)
            .mapToObj(i -> "127.77." + suffix(i))
            .collect(Collectors.joining(",")));
    server.setKeyPairProvider(KeyPairProvider.wrap(hostKey));
    server.setPublickeyAuthenticator((_, _, _) -> true);
    CoreModuleProperties.TCP_NODELAY.set(server, true);
    CoreModuleProperties.IDLE_TIMEOUT.set(server, Duration.ZERO);
    return server;
  }

  private static String suffix(int index) {
    return index / 250 + "." + (index % 250 + 1);
  }

  private static String clusterFile(ClusterSpec real, int count, int port) {
    Networks pods = real.network().pods();
    String network =
        pods.equals(NetworkSpec.DEFAULT_PODS) ? "" : "network: {pods: '" + pods + "'}\n";
    StringBuilder text =
        new StringBuilder(
            "name: %s\nkubernetes: %s\nssh: {user: root, port: %d, key: '%s'}\n%smasters:\n"
                .formatted(
                    real.name(),
                    real.kubernetes(),
                    port,
                    real.masters().getFirst().ssh().key().orElseThrow(),
                    network));
    int masters = real.masters().size();
    for (int i = 0; i < count; i++) {
      String name = i < masters ? real.masters().get(i).name().value() : "w" + (i - masters + 1);
      String address =
          i < masters ? real.masters().get(i).address().value() : "172.16." + suffix(i);
      text.append(i == masters ? "workers:\n" : "")
          .append(
              "  %s: {address: %s, ssh: {address: 127.77.%s}}\n"
                  .formatted(name, address, suffix(i)));
    }
    return text.toString();
  }
}
