package dev.mainstay.cluster.network.dns;

import dev.mainstay.cluster.kubeadm.CoreDnsPatch;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.Nameserver;
import dev.mainstay.model.Quantity;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The difference between the {@code dns} key and the running CoreDNS. A setting that neither the
 * cluster file nor the stored configuration has is left alone, so manual edits of it stay.
 *
 * @param before the settings of the stored configuration
 * @param replicas the number of pods to scale to; empty if it stays
 */
public record DnsChange(
    DnsSpec wanted,
    DnsSpec before,
    boolean changesForwarding,
    OptionalInt replicas,
    boolean changesResources) {
  private static final int KUBEADM_REPLICAS = 2;

  /** Compares {@code wanted} with a cluster; without an API, with what kubeadm will create. */
  static DnsChange of(DnsSpec wanted, Optional<ClusterApi> api) {
    DnsSpec before =
        api.flatMap(ClusterApi::recorded).map(spec -> spec.network().dns()).orElse(DnsSpec.DEFAULT);
    String corefile = api.map(seen -> seen.dns().corefile()).orElse("");
    int running =
        api.flatMap(seen -> seen.workload("coredns"))
            .map(ClusterApi.Workload::wanted)
            .orElse(KUBEADM_REPLICAS);
    int replicas =
        wanted.replicas().orElse(before.replicas().isPresent() ? KUBEADM_REPLICAS : running);
    boolean managesResources = !wanted.resources().isEmpty() || !before.resources().isEmpty();
    return new DnsChange(
        wanted,
        before,
        Corefile.withForwarding(corefile, wanted.forward(), before.forward())
            .map(text -> !Corefile.areEquivalent(text, corefile))
            .orElse(true),
        replicas == running ? OptionalInt.empty() : OptionalInt.of(replicas),
        managesResources
            && !hasResources(wanted, api.map(seen -> seen.dns().resources()).orElse(Map.of())));
  }

  private static boolean hasResources(DnsSpec wanted, Map<DnsSpec.Resource, Quantity> running) {
    return Stream.of(DnsSpec.Resource.values())
        .allMatch(resource ->
            amount(wanted.effective(resource))
                .equals(amount(Optional.ofNullable(running.get(resource)))));
  }

  private static Optional<BigDecimal> amount(Optional<Quantity> quantity) {
    return quantity.map(one -> one.amount().stripTrailingZeros());
  }

  boolean isEmpty() {
    return !changesForwarding && replicas.isEmpty() && !changesResources;
  }

  /** The text of the step in a plan. */
  String describe() {
    List<String> parts = new ArrayList<>();
    if (changesForwarding) {
      wanted
          .forward()
          .forEach((zone, servers) ->
              parts.add(
                  "forward %s to %s"
                      .formatted(
                          zone.equals(DnsSpec.ROOT) ? "all other names" : zone,
                          servers.stream()
                              .map(Nameserver::toString)
                              .collect(Collectors.joining(", ")))));
      List<String> removed =
          before.forward().keySet().stream()
              .filter(zone -> !wanted.forward().containsKey(zone))
              .toList();
      if (!removed.isEmpty() || parts.isEmpty()) {
        parts.add(
            "stop forwarding "
                + (removed.isEmpty() ? "the zones of an earlier run" : String.join(", ", removed)));
      }
    }
    replicas.ifPresent(
        count -> parts.add("run %d %s".formatted(count, count == 1 ? "pod" : "pods")));
    if (changesResources) {
      parts.add(
          Stream.of(DnsSpec.Resource.values())
              .flatMap(resource ->
                  wanted
                      .effective(resource)
                      .map(value -> resource.group() + "." + resource.key() + "=" + value)
                      .stream())
              .collect(Collectors.joining(", ", "set ", "")));
    }
    return "configure CoreDNS: " + String.join("; ", parts);
  }

  /** The patch of the Deployment, in the format of {@code configure.sh}. */
  String patch() {
    List<String> template = new ArrayList<>();
    if (changesForwarding) {
      // CoreDNS would take up to two minutes to reload the file by itself
      template.add(
          "\"metadata\": {\"annotations\": {\"kubectl.kubernetes.io/restartedAt\": \"@NOW@\"}}");
    }
    if (changesResources) {
      template.add(CoreDnsPatch.podSpec(wanted));
    }
    return "{\"spec\": {%s\"template\": {%s}}}"
        .formatted(
            replicas.isPresent() ? "\"replicas\": " + replicas.getAsInt() + ", " : "",
            String.join(", ", template));
  }
}
