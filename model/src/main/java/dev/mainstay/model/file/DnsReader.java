package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.DnsSpec.Resource;
import dev.mainstay.model.HostNames;
import dev.mainstay.model.Nameserver;
import dev.mainstay.model.Networks;
import dev.mainstay.model.Quantity;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads the {@code dns} key. It rejects settings with which CoreDNS would not start. */
record DnsReader(YamlFile yaml, String dnsDomain, Networks services) {
  /** The limit of the CoreDNS plugin {@code forward}. */
  static final int MOST_NAMESERVERS = 15;

  // CoreDNS needs about 15 MiB without any load. A smaller value usually has the wrong unit.
  private static final Quantity LEAST_MEMORY = new Quantity("16Mi");
  private static final Quantity LEAST_CPU = new Quantity("1m");

  /** The DNS settings of the file whose top level has {@code entries}. */
  DnsSpec read(Section entries) {
    Section dns = entries.section("dns");
    boolean managed = dns.bool("managed").orElse(true);
    if (!managed && dns.all().size() > 1) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          dns.get("managed").orElseThrow(),
          "is false, so the other keys under dns have no effect",
          "Remove those keys, and configure your DNS server directly.");
    }
    return new DnsSpec(
        dns.get("forward").map(this::forward).orElse(Map.of()),
        dns.number("replicas").stream().mapToInt(Integer::intValue).findFirst(),
        resources(dns.section("resources")),
        managed);
  }

  private Map<String, List<Nameserver>> forward(Value mapping) {
    Map<String, List<Nameserver>> forward = new HashMap<>();
    yaml.entries(mapping)
        .forEach((written, list) -> {
          String zone = written.toLowerCase(Locale.ROOT).replaceFirst("(?<=[^.])\\.\\z", "");
          if (!zone.equals(DnsSpec.ROOT) && !HostNames.isDnsName(zone)) {
            yaml.error(
                ClusterFileError.INVALID_NAME,
                list,
                "\"" + written + "\" is not a DNS zone",
                "Use a name such as corp.example, which includes its subdomains. Use `.` for all"
                    + " other names.");
          } else if (("." + zone).endsWith("." + dnsDomain)) {
            yaml.error(
                ClusterFileError.INVALID_NAME,
                list,
                "CoreDNS answers all queries for "
                    + dnsDomain
                    + " itself, because it is the DNS domain of Services",
                "Forward only zones outside that domain.");
          }
          if (forward.put(zone, nameservers(list)) != null) {
            yaml.error(
                ClusterFileError.DUPLICATE_KEY,
                list,
                "the zone " + zone + " is listed twice",
                "List all its nameservers in one entry.");
          }
        });
    return forward;
  }

  private List<Nameserver> nameservers(Value list) {
    List<Value> items = yaml.items(list);
    if (list.node() instanceof SequenceNode
        && (items.isEmpty() || items.size() > MOST_NAMESERVERS)) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          list,
          "must list 1 to %d nameservers, not %d".formatted(MOST_NAMESERVERS, items.size()),
          "");
    }
    return items.stream()
        .flatMap(item -> yaml.text(item).flatMap(text -> nameserver(item, text)).stream())
        .distinct()
        .toList();
  }

  private Optional<Nameserver> nameserver(Value item, String text) {
    Optional<Nameserver> server = Nameserver.parse(text).filter(one -> one.address().isOfAHost());
    if (server.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_ADDRESS,
          item,
          "\"" + text + "\" is not the IP address of a nameserver",
          "Use an address with an optional port, such as 10.0.0.53, 10.0.0.53:5353 or"
              + " \"[fd00::53]:5353\".");
    } else if (server.get().address().isLoopback()
        || server.get().address().equals(services.first().address(10))) {
      yaml.error(
          ClusterFileError.INVALID_ADDRESS,
          item,
          "CoreDNS would forward queries to itself at " + server.get().address(),
          "Use the address at which pods reach the nameserver.");
    } else if (services.of(server.get().address().isIpv6()).isEmpty()) {
      yaml.error(
          ClusterFileError.IP_FAMILY_MISMATCH,
          item,
          "CoreDNS cannot reach %s, because pods have no address of that IP family"
              .formatted(server.get().address()),
          "Use a nameserver with an %s address."
              .formatted(services.first().isIpv6() ? "IPv6" : "IPv4"));
    }
    return server;
  }

  private Map<Resource, Quantity> resources(Section section) {
    Map<Resource, Quantity> resources = new EnumMap<>(Resource.class);
    Map<Resource, Value> places = new EnumMap<>(Resource.class);
    for (String name : List.of("requests", "limits")) {
      Section group = section.section(name);
      for (Resource resource : Resource.values()) {
        group
            .get(resource.key())
            .filter(_ -> resource.group().equals(name))
            .ifPresent(value -> {
              places.put(resource, value);
              quantity(resource, value).ifPresent(quantity -> resources.put(resource, quantity));
            });
      }
    }
    if (places.size() == resources.size()) {
      DnsSpec dns = new DnsSpec(Map.of(), OptionalInt.empty(), resources, true);
      checkLimit(dns, Resource.CPU_REQUEST, Resource.CPU_LIMIT, places);
      checkLimit(dns, Resource.MEMORY_REQUEST, Resource.MEMORY_LIMIT, places);
    }
    return resources;
  }

  private Optional<Quantity> quantity(Resource resource, Value value) {
    boolean isCpu = resource.key().equals("cpu");
    Quantity least = isCpu ? LEAST_CPU : LEAST_MEMORY;
    return yaml.parsed(
        value,
        text ->
            Quantity.parse(text)
                .filter(parsed ->
                    (!isCpu || text.matches("[0-9.]+|[0-9]+m")) && parsed.compareTo(least) >= 0),
        ClusterFileError.INVALID_VALUE,
        text -> "must be a quantity of at least %s, not \"%s\"".formatted(least, text),
        isCpu ? "Use a value such as 250m or 0.5." : "Use a value such as 256Mi or 1Gi.");
  }

  private void checkLimit(
      DnsSpec dns, Resource request, Resource limit, Map<Resource, Value> places) {
    Quantity requested = dns.effective(request).orElseThrow();
    dns.effective(limit)
        .filter(most -> requested.compareTo(most) > 0)
        .ifPresent(most ->
            yaml.error(
                ClusterFileError.INVALID_VALUE,
                Objects.requireNonNull(places.getOrDefault(request, places.get(limit))),
                "the %s request (%s) is higher than the limit (%s)"
                    .formatted(request.key(), requested, most),
                "Set both requests.%1$s and limits.%1$s. A value that you omit keeps kubeadm's default."
                    .formatted(request.key())));
  }
}
