package dev.mainstay.controller.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Memory;
import dev.mainstay.controller.host.Peer;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.http.Access;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Mutable: a master. Short steps that need its keys run in the service's script. */
public final class LinuxHost implements Host, Access {
  private static final String SCRIPT = "/etc/mainstay/node-failover.sh";
  private static final Path MEMORY = Path.of("/var/lib/mainstay/node-failover.json");
  private static final Path HOSTS = Path.of("/var/lib/mainstay/hosts");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** In the output of ss, in milliseconds; in that of ip, in microseconds. */
  private static final Pattern ROUND_TRIP = Pattern.compile("minrtt:([0-9.]+)| rtt (\\d+)us");

  private final Settings settings;
  private final PacketRecord packets = new PacketRecord();

  public LinuxHost(Settings settings) {
    this.settings = settings;
  }

  @Override
  public long uptime() {
    return System.nanoTime() / 1_000_000;
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public void log(String line) {
    System.err.println(line);
  }

  @Override
  public boolean hasJoined() {
    return Files.exists(Path.of("/etc/kubernetes/manifests/kube-apiserver.yaml"))
        && Files.exists(Path.of("/etc/kubernetes/pki/ca.key"));
  }

  @Override
  public List<Peer> peers() {
    return LocalProxy.servers("nodes");
  }

  @Override
  public List<String> masters() {
    return LocalProxy.servers("apiservers").stream().map(Peer::name).toList();
  }

  @Override
  public void recordPackets(Set<String> addresses) {
    packets.record(addresses);
  }

  @Override
  public Map<String, Long> packetAges() {
    return packets.ages();
  }

  /** The kernel has measured it on open or on earlier connections. */
  @Override
  public long roundTrip(String address) {
    return shortestRoundTrip(
        Programs.run(TIMEOUT, "", "ss", "-Htin", "dst [" + address + "]").output()
            + Programs.run(TIMEOUT, "", "ip", "tcp_metrics", "show", address).output());
  }

  static long shortestRoundTrip(String output) {
    return ROUND_TRIP
        .matcher(output)
        .results()
        .mapToLong(time ->
            time.group(1) != null
                ? (long) Double.parseDouble(time.group(1))
                : Long.parseLong(time.group(2)) / 1000)
        .min()
        .orElse(0);
  }

  @Override
  public Optional<String> missingOwnAddress() {
    String name = " " + settings.node() + "." + settings.domain() + " ";
    try (Stream<String> lines = Files.lines(HOSTS, StandardCharsets.ISO_8859_1)) {
      String address =
          lines
              .dropWhile(line -> !line.startsWith("# BEGIN mainstay "))
              .filter(line -> line.contains(name))
              .map(line -> line.substring(0, line.indexOf(' ')))
              .findFirst()
              .orElseThrow(() -> new IOException(HOSTS + " does not list this master"));
      return NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address)) == null
          ? Optional.of(address)
          : Optional.empty();
    } catch (IOException failed) {
      throw new IllegalStateException("cannot find this master's address: " + failed, failed);
    }
  }

  @Override
  public void forgetApiServer(String address) {
    Programs.output(TIMEOUT, "", "bash", SCRIPT, "forget-api-server", address);
  }

  @Override
  public int runFenceScript(Peer node) {
    return Programs.run(
            Duration.ofSeconds(75), "", "bash", SCRIPT, "power-off", node.name(), node.address())
        .status();
  }

  @Override
  public EtcdHealth etcdHealth() {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 2381), 1000);
      socket.setSoTimeout(1000);
      socket.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      String response = new String(socket.getInputStream().readNBytes(4096), UTF_8);
      return response.contains("NO LEADER")
          ? EtcdHealth.NO_LEADER
          : response.startsWith("HTTP/1.0 200") ? EtcdHealth.HEALTHY : EtcdHealth.UNKNOWN;
    } catch (IOException noResponse) {
      return EtcdHealth.UNKNOWN;
    }
  }

  @Override
  public Optional<String> restartKubeletForStoppedComponent() {
    return Programs.output(Duration.ofMinutes(2), "", "bash", SCRIPT, "end-back-off")
        .lines()
        .findFirst();
  }

  @Override
  public Memory load() {
    try {
      return Files.exists(MEMORY)
          ? Json.read(Files.readAllBytes(MEMORY), Memory.class)
          : Memory.EMPTY;
    } catch (IOException failed) {
      throw new IllegalStateException("cannot read " + MEMORY + ": " + failed, failed);
    }
  }

  @Override
  public void save(Memory memory) {
    HostFiles.replace(MEMORY, Json.write(memory), true);
  }

  @Override
  public String issueCredentials() {
    return Programs.output(TIMEOUT, "", "bash", SCRIPT, "credentials");
  }

  @Override
  public void installRole() {
    Programs.output(TIMEOUT, "", "bash", SCRIPT, "role");
  }
}
