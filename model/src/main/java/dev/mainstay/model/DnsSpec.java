package dev.mainstay.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The settings of CoreDNS.
 *
 * @param forward the nameservers of each zone, sorted by zone. A zone has no trailing dot, except
 *     for {@link #ROOT}.
 * @param replicas empty if Mainstay does not manage the number of pods
 * @param resources the values that replace kubeadm's
 * @param managed false if the owner runs the cluster's DNS server
 */
public record DnsSpec(
    Map<String, List<Nameserver>> forward,
    OptionalInt replicas,
    Map<Resource, Quantity> resources,
    boolean managed) {
  /** The zone of all names that no other zone contains. */
  public static final String ROOT = ".";

  public static final DnsSpec DEFAULT = new DnsSpec(Map.of(), OptionalInt.empty(), Map.of(), true);

  public DnsSpec {
    Map<String, List<Nameserver>> zones = new TreeMap<>();
    forward.forEach((zone, servers) -> zones.put(zone, List.copyOf(servers)));
    forward = Collections.unmodifiableMap(zones);
    resources = Collections.unmodifiableMap(new TreeMap<>(resources));
  }

  /** The value that the CoreDNS container gets: that of the cluster file, or else kubeadm's. */
  public Optional<Quantity> effective(Resource resource) {
    return Optional.ofNullable(resources.get(resource)).or(resource::ofKubeadm);
  }

  /** A request or a limit of the CoreDNS container. */
  public enum Resource {
    CPU_REQUEST("requests", "cpu", "100m"),
    MEMORY_REQUEST("requests", "memory", "70Mi"),
    CPU_LIMIT("limits", "cpu", ""),
    MEMORY_LIMIT("limits", "memory", "170Mi");

    private final String group;
    private final String key;
    private final String ofKubeadm;

    Resource(String group, String key, String ofKubeadm) {
      this.group = group;
      this.key = key;
      this.ofKubeadm = ofKubeadm;
    }

    /** {@code requests} or {@code limits}. */
    public String group() {
      return group;
    }

    /** {@code cpu} or {@code memory}. */
    public String key() {
      return key;
    }

    /** The value that kubeadm sets; empty if it sets none. */
    public Optional<Quantity> ofKubeadm() {
      return Quantity.parse(ofKubeadm);
    }
  }
}
