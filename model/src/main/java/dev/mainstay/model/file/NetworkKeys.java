package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.OptOut;
import java.util.List;

/** Declares the {@code network} keys. */
final class NetworkKeys {
  private static final String CIDR = "[0-9a-fA-F.:]+/[0-9]+";
  private static final Type NETWORKS =
      Type.either(
          Type.matching("network in CIDR notation", "^" + CIDR + "(, *" + CIDR + ")?$"),
          Type.listOf(
                  "a list of one IPv4 and one IPv6 network",
                  Type.matching("network", "^" + CIDR + "$"))
              .with("minItems", 1)
              .with("maxItems", 2));

  static final Key<ClusterSpec> NETWORK =
      section(
              "network",
              """
              Settings for the pod and Service networks.

              If the nodes have IPv6 addresses, the cluster uses IPv6. For a dual-stack cluster, list one IPv4 and one IPv6 network in `pods`, in `services`, or in both. The first network in the list must have the same IP family as the node addresses in the cluster file. Each host of a dual-stack cluster also needs a second address, in the other IP family, on the same interface. If this second address changes, run `mainstay apply --reboot NAME` so that the node uses the new address. To try IPv6 or dual-stack on test hosts on your own machine, run `mainstay playground up --ip-family ipv6` or `mainstay playground up --ip-family dual-stack`.\
              """)
          .elsewhereCalled("networking", "clusternetwork", "cni")
          .example("network: {pods: [10.244.0.0/16, \"fd00:10:244::/56\"]}")
          .containing(
              List.of(
                  key(
                          "pods",
                          NETWORKS,
                          """
                          The address range of pods. Each node gets a /24 of it, or a /64 with IPv6.

                          With flannel, the default network plugin, an IPv4 range can be from /8 (largest) to /22 (smallest). If you provide your own network plugin (`plugin: none`), the range can be as small as /24. A /24 has room for only one node's `podCIDR`, so with a range that small, your network plugin must assign pod addresses itself.\
                          """)
                      .byDefault(NetworkSpec.DEFAULT_PODS.toString())
                      .defaultRule(
                          "The IPv6 default is `"
                              + NetworkSpec.DEFAULT_IPV6_PODS
                              + "`. If you list two networks in `services` and omit this key, the"
                              + " cluster uses both the IPv4 and the IPv6 default.")
                      .elsewhereCalled("podsubnet", "podcidr", "clustercidr")
                      .example("network: {pods: 172.20.0.0/16}")
                      .onChange(ClusterKeys.IMMUTABLE)
                      .storedAs(spec -> spec.network().pods().toString()),
                  key(
                          "services",
                          NETWORKS,
                          "The address range of Services. It must have the same IP families as"
                              + " `pods`, in the same order.")
                      .byDefault(NetworkSpec.DEFAULT_SERVICES.toString())
                      .defaultRule(
                          "The IPv6 default is `"
                              + NetworkSpec.DEFAULT_IPV6_SERVICES
                              + "`. If you list two networks in `pods` and omit this key, the"
                              + " cluster uses both the IPv4 and the IPv6 default.")
                      .elsewhereCalled("servicesubnet", "servicecidr")
                      .example("network: {services: 172.21.0.0/16}")
                      .onChange(ClusterKeys.IMMUTABLE)
                      .storedAs(spec -> spec.network().services().toString()),
                  key("dnsDomain", Type.STRING, "The DNS domain of Services.")
                      .byDefault(NetworkSpec.DEFAULT_DNS_DOMAIN)
                      .example("network: {dnsDomain: k8s.local}")
                      .onChange(ClusterKeys.IMMUTABLE)
                      .storedAs(spec -> spec.network().dnsDomain()),
                  key(
                          "plugin",
                          Type.choice(NetworkSpec.Plugin.values()),
                          """
                          The network plugin (CNI) that Mainstay installs.

                          flannel needs no further settings. `cilium` installs Cilium's Helm chart. With `none`, you provide the network plugin: as an entry of `addons`, in `network.manifests`, or by hand after the cluster is created. Until it is installed, nodes stay NotReady and `mainstay status` reports a degraded cluster. See [Choose a pod network](../tasks/networks.md).\
                          """)
                      .byDefault(NetworkSpec.Plugin.FLANNEL.word())
                      .elsewhereCalled("cni", "provider")
                      .example("network: {plugin: none}")
                      .onChange(ClusterKeys.IMMUTABLE)
                      .storedAs(spec -> spec.network().plugin().word()),
                  key(
                          "manifests",
                          Type.listOf("list of paths", Type.PATH),
                          "The manifest files that install your own network plugin. Mainstay"
                              + " applies them in the order that you list them. This key requires"
                              + " `plugin: none`.")
                      .example("network: {plugin: none, manifests: [calico.yaml]}")
                      .onChange("Mainstay applies the changed manifests.")
                      .storedAs(
                          spec -> ClusterFileText.manifestNames(spec.network().manifests().size())),
                  key(
                          "mtu",
                          Type.integer(576, 65_535),
                          "The MTU of the network between the nodes: the size in bytes of the"
                              + " largest IP packet that it can carry. Pods get a smaller MTU, to"
                              + " leave room for the VXLAN headers. With `backend: host-gw`, pods"
                              + " get the full MTU. With IPv6, the value must be at least 1350, or"
                              + " 1280 with `host-gw`."
                              + " [Encryption](../tasks/encrypt-traffic.md#check-the-tunnel) needs"
                              + " up to 1430.")
                      .defaultRule("The MTU of the nodes' interfaces.")
                      .example("network: {mtu: 1400}")
                      .onChange(
                          "flannel restarts. Your running pods get the new MTU and do not need to"
                              + " restart.")
                      .storedAs(spec -> spec.network().mtu().stream().boxed().findFirst()),
                  key(
                          "backend",
                          Type.choice(NetworkSpec.Backend.values()),
                          "How flannel carries traffic between nodes. `vxlan` uses a tunnel on UDP"
                              + " port 8472 and works across routers. `host-gw` uses plain routes"
                              + " without a tunnel, and requires all nodes to be on one layer 2"
                              + " network.")
                      .byDefault(NetworkSpec.Backend.VXLAN.word())
                      .example("network: {backend: host-gw}")
                      .onChange(ClusterKeys.IMMUTABLE)
                      .storedAs(spec -> spec.network().backend().word()),
                  key(
                          "policies",
                          Type.BOOLEAN,
                          """
                          Whether [NetworkPolicies are enforced](../tasks/network-policies.md). flannel ignores them, so with `true` Mainstay runs the policy controller of kube-router on every node.

                          The key has no effect with other network plugins. Cilium always enforces NetworkPolicies. With `plugin: none`, enforcement is up to your plugin.\
                          """)
                      .defaultRule(
                          "`true` for new clusters, and `false` for clusters that were adopted or"
                              + " created by Mainstay 0.3 or earlier.")
                      .elsewhereCalled("networkpolicy", "networkpolicies")
                      .example("network: {policies: true}")
                      .onChange(
                          "Mainstay installs the controller, or removes the controller and its"
                              + " firewall rules. Pods keep running.")
                      .storedAs(OptOut.NETWORK_POLICIES::valueIn),
                  PodEncryptionKey.ENCRYPT.key(),
                  FirewallKeys.FIREWALL.key()));

  private NetworkKeys() {}
}
