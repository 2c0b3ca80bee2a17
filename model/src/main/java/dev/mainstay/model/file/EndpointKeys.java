package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EndpointSpec;

/** Declares the API addresses for people. */
final class EndpointKeys {
  static final Key<ClusterSpec> EXTERNAL =
      key(
              "externalEndpoint",
              Type.json("`HOST` or `HOST:PORT`", "string"),
              "The address of [your own load"
                  + " balancer](../tasks/api-address.md#use-your-own-load-balancer) for the"
                  + " Kubernetes API, or a DNS name that resolves to the masters. The port defaults"
                  + " to 6443. Nodes never use this address.")
          .elsewhereCalled(
              "controlplaneendpoint", "apiendpoint", "externaladdress", "endpoint", "loadbalancer")
          .example("externalEndpoint: k8s.example.com:6443")
          .onChange(
              "The API server certificate is reissued for the new name, on one master at a time."
                  + " Run `mainstay kubeconfig` again to get a context for the new address.")
          .storedAs(spec -> spec.endpoints().external().map(EndpointSpec.HostAndPort::toString));

  static final Key<ClusterSpec> VIRTUAL_IP =
      key(
              "virtualIP",
              Type.json("IP address", "string"),
              "An unused address in the subnet of the masters. A master whose API server is ready"
                  + " [holds this address](../tasks/api-address.md#use-a-virtual-ip). Nodes never"
                  + " use it.")
          .elsewhereCalled("vip", "floatingip", "kubevip", "keepalived")
          .example("virtualIP: 192.0.2.10")
          .onChange(
              "The API server certificate is reissued for the new address, and the masters release"
                  + " the old address. No API server restarts. Run `mainstay kubeconfig` again to"
                  + " get a context for the new address.")
          .storedAs(spec -> spec.endpoints().virtualIp().map(Address::value));

  private EndpointKeys() {}
}
