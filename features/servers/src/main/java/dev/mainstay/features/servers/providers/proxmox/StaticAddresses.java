package dev.mainstay.features.servers.providers.proxmox;

import dev.mainstay.features.servers.providers.ProviderSettings;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.Address;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.Cidr;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Mutable: assigns the addresses of new VMs. Only a guest agent could report one from DHCP. */
final class StaticAddresses {
  private final ProviderSettings settings;
  private final AddressRange range;
  private final Cidr network;
  private final Address gateway;
  private final Address nameserver;

  /** By VM ID. It is never cleared, because a later listing may be incomplete. */
  private final Map<String, String> taken = new HashMap<>();

  StaticAddresses(ProviderSettings settings) {
    this.settings = settings;
    network =
        settings.get(
            "network",
            "",
            "an IPv4 network, such as 192.0.2.0/24",
            text -> Cidr.parse(text).filter(cidr -> !cidr.isIpv6()));
    range =
        settings.get(
            "addresses",
            "",
            "a range of unused addresses in the network, such as 192.0.2.100-192.0.2.150",
            text ->
                AddressRange.parse(text)
                    .filter(found ->
                        network.contains(found.first()) && network.contains(found.last())));
    gateway = settings.get("gateway", network.address(1).value(), "an IP address", Address::parse);
    nameserver = settings.get("nameserver", gateway.value(), "an IP address", Address::parse);
  }

  synchronized void note(Server server) {
    taken.put(server.id(), server.address());
  }

  /** The search starts at a place that follows from the ID, so that concurrent runs rarely meet. */
  synchronized String assign(String id) {
    int first = ByteBuffer.wrap(range.first().bytes()).getInt();
    int size = ByteBuffer.wrap(range.last().bytes()).getInt() - first + 1;
    List<Address> reserved =
        List.of(gateway, nameserver, network.network(), AddressRange.of(network).last());
    return taken.computeIfAbsent(
        id,
        _ ->
            IntStream.range(0, size)
                .mapToObj(offset ->
                    Address.of(
                        ByteBuffer.allocate(4)
                            .putInt(first + (Integer.parseInt(id) + offset) % size)
                            .array()))
                .filter(address -> !reserved.contains(address))
                .map(Address::value)
                .filter(address -> !taken.containsValue(address))
                .findFirst()
                .orElseThrow(() -> settings.invalid(".addresses", "has no free address left")));
  }

  /** Version 1 of cloud-init's format, which all of its renderers support. */
  String networkConfig(String address, String mac) {
    ObjectNode document = JsonMapper.shared().createObjectNode().put("version", 1);
    ObjectNode device = document.putArray("config").addObject();
    device.put("type", "physical").put("name", "eth0").put("mac_address", mac);
    ObjectNode subnet = device.putArray("subnets").addObject().put("type", "static");
    subnet.put("address", address + "/" + network.prefix()).put("gateway", gateway.value());
    subnet.putArray("dns_nameservers").add(nameserver.value());
    return document.toString();
  }
}
