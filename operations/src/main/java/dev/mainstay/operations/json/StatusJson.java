package dev.mainstay.operations.json;

import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.upkeep.RenewalRun;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.operations.StatusOperation;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The output of {@code status}; {@code at} and {@code endpointMs} are present only in a watch. */
public record StatusJson(
    @Nullable String at,
    @Nullable Map<String, Double> endpointMs,
    String cluster,
    String kubernetes,
    List<String> upgrades,
    String endpoint,
    @Nullable List<AddressJson> addresses,
    String state,
    Etcd etcd,
    List<NodeJson> nodes,
    @Nullable List<SpareJson> spares,
    List<ProblemJson> problems) {
  /** An external API address. */
  public record AddressJson(String key, String url, boolean responds, List<String> holders) {}

  /** The state of a spare. */
  public record SpareJson(String name, String address, String state) {}

  /** The health of etcd. */
  public record Etcd(int members, int healthy, String leader, int canLose) {}

  /** The health of one node. */
  public record NodeJson(
      String name,
      String role,
      @Nullable String pool,
      String address,
      boolean reachable,
      boolean ready,
      String kubelet,
      Proxy proxy,
      String hostsBlock,
      Expiry certificates,
      @Nullable Renewal renewal) {}

  /** The last run of automatic certificate renewal on a node. */
  public record Renewal(
      String lastRun, String result, String message, @Nullable String lastRenewal) {}

  /** The local proxy of a node. */
  public record Proxy(boolean active, List<Backend> backends) {}

  /** A master as a local proxy sees it. */
  public record Backend(String name, boolean up) {}

  /** The first certificate of a node to expire; an empty object if that is unknown. */
  public record Expiry(@Nullable String earliestExpiry, @Nullable Long days) {}

  public static StatusJson of(ClusterStatus status, Instant now) {
    return of(null, null, status, now);
  }

  public static StatusJson of(StatusOperation.Sample sample) {
    Map<String, Double> millis = new LinkedHashMap<>();
    sample.latencies().forEach((node, time) -> millis.put(node, time.toNanos() / 1e6));
    return of(sample.at().toString(), millis, sample.status(), sample.at());
  }

  private static StatusJson of(
      @Nullable String at,
      @Nullable Map<String, Double> endpointMs,
      ClusterStatus status,
      Instant now) {
    ClusterSpec spec = status.spec();
    ClusterStatus.Etcd etcd = status.etcd();
    Map<String, String> pools = spec.poolsByNode();
    return new StatusJson(
        at,
        endpointMs,
        spec.name().value(),
        spec.kubernetes().tag(),
        StatusOperation.upgrades(spec).stream().map(KubernetesVersion::toString).toList(),
        "https://" + spec.endpoint(),
        status.addresses().isEmpty()
            ? null
            : status.addresses().stream()
                .map(one -> new AddressJson(one.key(), one.url(), one.responds(), one.holders()))
                .toList(),
        status.state().word(),
        new Etcd(etcd.members(), etcd.healthy(), etcd.leader(), etcd.canLose()),
        status.nodes().stream().map(node -> node(node, pools.get(node.name()), now)).toList(),
        status.spares().isEmpty()
            ? null
            : status.spares().stream()
                .map(one -> new SpareJson(one.name(), one.address(), one.state()))
                .toList(),
        ProblemJson.of(status.problems(), status.causes()));
  }

  private static NodeJson node(ClusterStatus.NodeStatus node, @Nullable String pool, Instant now) {
    return new NodeJson(
        node.name(),
        node.role(),
        pool,
        node.address(),
        node.reachable(),
        node.ready(),
        node.kubelet(),
        new Proxy(
            node.proxyActive(),
            node.backends().stream()
                .map(backend -> new Backend(backend.name(), backend.up()))
                .toList()),
        node.hostsBlock(),
        node.earliestExpiry()
            .map(expiry -> new Expiry(expiry.toString(), Duration.between(now, expiry).toDays()))
            .orElse(new Expiry(null, null)),
        node.renewal().map(run -> renewal(run, now.truncatedTo(ChronoUnit.SECONDS))).orElse(null));
  }

  private static Renewal renewal(RenewalRun run, Instant now) {
    return new Renewal(
        now.minus(run.age()).toString(),
        run.result().word(),
        run.message(),
        run.renewalAge().map(age -> now.minus(age).toString()).orElse(null));
  }
}
