package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.DnsSpec.Resource;
import dev.mainstay.model.Nameserver;
import dev.mainstay.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Declares the {@code dns} keys. */
final class DnsKeys {
  static final Key<ClusterSpec> DNS =
      section(
              "dns",
              "Settings for CoreDNS, which resolves names for pods. They are [kept across"
                  + " upgrades](../tasks/dns.md).")
          .elsewhereCalled("coredns")
          .containing(
              List.of(
                  key(
                          "forward",
                          Type.mapOf(
                              "mapping of DNS zones to lists of nameservers",
                              Type.listOf("list of nameservers", Type.STRING)
                                  .with("minItems", 1)
                                  .with("maxItems", DnsReader.MOST_NAMESERVERS)),
                          "The nameservers to which CoreDNS forwards the queries for each zone. A"
                              + " nameserver is an IP address with an optional port. The zone `.`"
                              + " stands for all other names outside the cluster.")
                      .defaultRule(
                          "CoreDNS forwards all names outside the cluster to the nameservers of its"
                              + " node.")
                      .elsewhereCalled("stubdomains", "upstreamnameservers", "forwarders")
                      .example(
                          """
                          dns:
                            forward:
                              corp.example: [10.0.0.53, "10.0.0.54:5353"]
                              .: [192.0.2.53]
                          """)
                      .onChange("The CoreDNS pods are replaced in a rolling update.")
                      .storedAs(spec -> forward(spec.network().dns())),
                  key(
                          "replicas",
                          Type.integer(1, 1000),
                          "The number of CoreDNS pods. Omit this key if an autoscaler sets the"
                              + " number.")
                      .defaultRule(
                          "A new cluster has two pods, and Mainstay does not change their number.")
                      .example("dns: {replicas: 3}")
                      .onChange(
                          "Mainstay scales CoreDNS. If you remove the key, CoreDNS returns to two"
                              + " pods.")
                      .storedAs(
                          spec -> spec.network().dns().replicas().stream().boxed().findFirst()),
                  section(
                          "resources",
                          "The resources of each CoreDNS pod. A value that you omit keeps kubeadm's"
                              + " default.")
                      .example(
                          """
                          dns:
                            resources:
                              requests: {cpu: 200m, memory: 128Mi}
                              limits: {cpu: 1, memory: 512Mi}
                          """)
                      .onChange("The CoreDNS pods are replaced in a rolling update.")
                      .containing(
                          List.of(
                              resources(
                                  "requests",
                                  "The resources that the scheduler reserves for the pod."),
                              resources("limits", "The most that the pod may use."))),
                  key(
                          "managed",
                          Type.BOOLEAN,
                          "Set this to `false` if you run the cluster's DNS server yourself."
                              + " Mainstay and kubeadm then do not install, configure, upgrade or"
                              + " check CoreDNS.")
                      .byDefault(true)
                      .example("dns: {managed: false}")
                      .onChange(
                          "With `false`, an existing CoreDNS stays as it is. With `true`, Mainstay"
                              + " installs CoreDNS if it is missing.")
                      .storedAs(spec -> spec.network().dns().managed())));

  private DnsKeys() {}

  private static Key<ClusterSpec> resources(String group, String description) {
    return section(group, description)
        .containing(
            Stream.of(Resource.values())
                .filter(resource -> resource.group().equals(group))
                .map(DnsKeys::resource)
                .toList());
  }

  private static Key<ClusterSpec> resource(Resource resource) {
    boolean isCpu = resource.key().equals("cpu");
    return key(
            resource.key(),
            Type.json("quantity", "string", "number").with("pattern", "^" + Quantity.FORM + "$"),
            isCpu ? "CPU in cores, such as `0.5` or `500m`." : "Memory, such as `256Mi` or `1Gi`.")
        .defaultRule(resource.ofKubeadm().map(value -> "`" + value + "`.").orElse("No limit."))
        .storedAs(spec ->
            Optional.ofNullable(spec.network().dns().resources().get(resource))
                .map(Quantity::text));
  }

  private static Map<String, List<String>> forward(DnsSpec dns) {
    Map<String, List<String>> stored = new TreeMap<>();
    dns.forward()
        .forEach((zone, servers) ->
            stored.put(zone, servers.stream().map(Nameserver::toString).toList()));
    return stored;
  }
}
