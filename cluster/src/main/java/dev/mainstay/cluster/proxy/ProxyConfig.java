package dev.mainstay.cluster.proxy;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Renders the local proxy's haproxy.cfg. Each master's proxy checks its own API server and reports
 * the result on port 7444: 200 (ready), 404 (draining or slow) or 503 (down or not ready, with the
 * reason "down" if even the fallback must skip it). docs/design/health-checks.md explains these
 * checks.
 *
 * <p>The other proxies query that port instead of the API server, so the load on the API server
 * does not grow with the number of nodes. Only nodes may query it. The file contains names instead
 * of addresses. HAProxy resolves them from /etc/hosts when it is reloaded, which happens whenever
 * one of those addresses changes.
 */
public final class ProxyConfig {
  public static final String PATH = "/etc/mainstay/haproxy.cfg";

  /** The cluster's authority where the proxy may read it; scripts lay it there, on the host. */
  public static final String AUTHORITY = "/etc/mainstay/ca.crt";

  /** Where a master's proxy says how the master is. */
  public static final int HEALTH_PORT = 7444;

  // HAProxy reads 64 words a line, of 2,048 letters in all
  private static final int NAMES_PER_LINE = 20;

  // the last resort asks a master once while the others do so as many times
  private static final int AGENT_INTERVALS = 5;

  private static final String RELAY = Scripts.resource("network/proxy/relay.cfg");

  /** Where a node's proxy forwards to. */
  public enum Mode {
    /** The first master while kubeadm makes the cluster: its own apiserver, whatever its state. */
    BOOTSTRAP,
    /** A master while it joins, and a worker always: the masters that are alive. */
    OTHERS,
    /** A provisioned master: its own apiserver or nothing. */
    SELF
  }

  private ProxyConfig() {}

  /**
   * The configuration of {@code node}; in mode {@code OTHERS} never with the node itself.
   *
   * @param timeouts those for the round trip to the farthest master
   */
  public static HostFile render(
      ClusterSpec spec, NodeSpec node, Mode mode, ProxyTimeouts timeouts) {
    String text =
        switch (mode) {
          case BOOTSTRAP -> head(ProxyTimeouts.NEAR) + self();
          case OTHERS ->
              head(timeouts) + others(spec, node, timeouts) + FailoverChecks.ofWorker(spec);
          case SELF ->
              head(spec.get(FailoverKeys.FAILOVER).isFast() ? timeouts : ProxyTimeouts.NEAR)
                  + self()
                  + relay(spec, node)
                  + FailoverChecks.ofMaster(spec, node, timeouts);
        };
    return new HostFile(PATH, "644", text);
  }

  /** The timeouts that {@code config} was rendered with; {@code NEAR} if it is no such file. */
  public static ProxyTimeouts timeouts(String config) {
    for (ProxyTimeouts each : ProxyTimeouts.values()) {
      if (each != ProxyTimeouts.NEAR && config.contains("\n" + roundTripClass(each))) {
        return each;
      }
    }
    return ProxyTimeouts.NEAR;
  }

  /** The line from which the next observation knows {@code timeouts}. */
  private static String roundTripClass(ProxyTimeouts timeouts) {
    return timeouts == ProxyTimeouts.NEAR
        ? ""
        : "# round trip class: " + timeouts.limit().toMillis() + " ms\n";
  }

  private static String head(ProxyTimeouts timeouts) {
    return """
    # Written by Mainstay; changes are undone by the next apply.
    CLASSglobal
        nbthread 1
        maxconn 4000
        log stdout format raw local0 notice
        stats socket /run/mainstay-proxy/admin.sock mode 600 level admin
        # after a reload the old process keeps its sessions and checks nothing: bound its life
        hard-stop-after 10m
        spread-checks 10

    defaults
        mode tcp
        log global
        option tcplog
        option dontlog-normal
        option log-health-checks
        timeout connect CONNECT
        timeout check CONNECT
        timeout client 4h
        timeout server 4h
        option redispatch 1
        retries 2
        option srvtcpka
        srvtcpka-idle 1s
        srvtcpka-intvl 1s
        srvtcpka-cnt 2
        default-server init-addr last,libc,none

    frontend apiserver
        bind 127.0.0.1:7443
        default_backend masters

    # for Prometheus on this node: http://127.0.0.1:7445/metrics
    frontend metrics
        mode http
        bind 127.0.0.1:7445
        maxconn 100
        timeout client 10s
        timeout http-request 2s
        http-request use-service prometheus-exporter if { path /metrics }
        http-request return status 404

    """
        .replace("CLASS", roundTripClass(timeouts))
        .replace("CONNECT", millis(timeouts.connect()));
  }

  private static String self() {
    return """
    backend masters
        # a master speaks to itself or to nobody
        server self 127.0.0.1:6443
    """;
  }

  private static String relay(ClusterSpec spec, NodeSpec node) {
    String check = "ca-file " + AUTHORITY + " verify required verifyhost kubernetes no-ssl-reuse";
    return RELAY
        .replace("IPV6", isIpv6(spec) ? "    bind :::PORT v6only\n" : "")
        .replace("PORT", String.valueOf(HEALTH_PORT))
        .replace("NODES", nodes(spec))
        .replace("OTHERS", servers(spec, otherMasters(spec, node), EndpointSpec.API_PORT))
        .replace("CHECK", check);
  }

  static String servers(ClusterSpec spec, List<NodeSpec> nodes, int port) {
    return nodes.stream()
        .map(node -> "    server " + node.name() + " " + address(spec, node, port) + "\n")
        .collect(Collectors.joining());
  }

  private static String apiserver(ClusterSpec spec, NodeSpec master) {
    return address(spec, master, EndpointSpec.API_PORT);
  }

  /** HAProxy needs the IP family of a name. */
  private static String address(ClusterSpec spec, NodeSpec node, int port) {
    return (node.address().isIpv6() ? "ipv6@" : "ipv4@") + spec.dnsName(node) + ":" + port;
  }

  private static List<NodeSpec> otherMasters(ClusterSpec spec, NodeSpec node) {
    return spec.masters().stream().filter(each -> !each.name().equals(node.name())).toList();
  }

  private static boolean isIpv6(ClusterSpec spec) {
    return spec.masters().getFirst().address().isIpv6();
  }

  private static String nodes(ClusterSpec spec) {
    // HAProxy looks for IPv4 addresses alone by names in a rule, and with IPv6 a host sends from
    // any address that it has in its network
    List<String> names =
        spec.nodes().stream()
            .map(node ->
                isIpv6(spec)
                    ? Cidr.around(node.address() + "/64").orElseThrow().toString()
                    : spec.dnsName(node).value())
            .distinct()
            .toList();
    return names.stream()
        .gather(Gatherers.windowFixed(NAMES_PER_LINE))
        .map(line -> "    acl node src " + String.join(" ", line) + "\n")
        .collect(Collectors.joining());
  }

  /**
   * How often a proxy asks a master, in milliseconds. A question costs the master's proxy 0.045 ms
   * of a processor (bench/failover), so that all nodes together may ask 1,000 times a second: 5 %
   * of one; the last resort asks, too. In hundreds, so that not every new node changes the
   * configuration of all.
   */
  private static long interval(ClusterSpec spec, ProxyTimeouts timeouts) {
    long questions = spec.nodes().size() * (AGENT_INTERVALS + 1L);
    return Math.max(
        timeouts.interval().toMillis(), Math.ceilDiv(questions, AGENT_INTERVALS * 100) * 100L);
  }

  private static String millis(Duration duration) {
    return duration.toMillis() + "ms";
  }

  private static String others(ClusterSpec spec, NodeSpec node, ProxyTimeouts timeouts) {
    List<NodeSpec> masters = new ArrayList<>(otherMasters(spec, node));
    // all proxies would send their first connections to the same master otherwise
    Collections.rotate(masters, Math.floorMod(node.name().value().hashCode(), masters.size()));
    StringBuilder backend =
        new StringBuilder(
            """
            backend masters
                balance leastconn
                # without a data filter, HAProxy 3.0 never closes a session that is shut down while it connects. This one does nothing
                filter trace quiet
            """
                + healthChecks(interval(spec, timeouts)));
    for (NodeSpec master : masters) {
      // tcp-ut is ignored in default-server, and of a name whose family is not said (HAProxy 2.6)
      backend.append(
          "    server %s %s tcp-ut %s\n"
              .formatted(
                  master.name(), apiserver(spec, master), millis(timeouts.unacknowledged())));
    }
    backend.append(
        """
            # last resort: while no master is known to be usable, all are tried but those that say themselves that they are down
            option allbackups
            default-server agent-port PORT agent-inter INTERVAL agent-send "GET / HTTP/1.0\\r\\n\\r\\n"
        """
            .replace("PORT", String.valueOf(HEALTH_PORT))
            .replace("INTERVAL", AGENT_INTERVALS * interval(spec, timeouts) + "ms"));
    for (NodeSpec master : masters) {
      backend.append(
          "    server last-%s %s no-check agent-check backup tcp-ut %s\n"
              .formatted(
                  master.name(), apiserver(spec, master), millis(timeouts.unacknowledged())));
    }
    return backend.toString();
  }

  /** The lines with which a backend follows the masters' health ports every {@code millis}. */
  static String healthChecks(long millis) {
    return """
        option httpchk
        http-check connect port %s
        http-check send meth GET uri / ver HTTP/1.0
        http-check disable-on-404
        http-check expect status 200
        default-server check inter %sms fastinter 50ms downinter 1s fall 3 rise 3 on-marked-down shutdown-sessions
    """
        .formatted(HEALTH_PORT, millis);
  }
}
