package dev.mainstay.playground;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses and checks the subnet of a playground and the addresses of its hosts. */
record AddressAllocation(PlaygroundState state) {
  /** Returns the record of the playground, and creates it first if it is missing. */
  PlaygroundRecord provideRecord(PlaygroundSpec spec, Map<NodeName, Role> hosts) {
    Optional<PlaygroundRecord> present = PlaygroundRecord.read(state.recordFile());
    if (present.isPresent()) {
      return present.get();
    }
    try {
      Files.createDirectories(state.home().state());
      Files.createDirectories(state.directory());
      // it holds a private key
      Files.setPosixFilePermissions(
          state.directory(), PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw PlaygroundException.ofFile(
          "cannot create " + state.directory(),
          "Check the permissions and the free disk space.",
          e);
    }
    // Two new playgrounds must not choose the same subnet.
    try (PlaygroundLock _ =
        PlaygroundLock.take("-subnets", "the subnet allocation", PlaygroundLock.TIMEOUT)) {
      Cidr subnet = Subnets.choose(state.name(), takenSubnets());
      PlaygroundRecord record = new PlaygroundRecord(subnet, List.of());
      for (Map.Entry<NodeName, Role> host : hosts.entrySet()) {
        record =
            record.with(
                newHost(record, host.getValue(), host.getKey(), spec.options(host.getKey())));
      }
      record.write(state.recordFile());
      return record;
    }
  }

  static PlaygroundRecord.Host newHost(
      PlaygroundRecord record, Role role, NodeName host, HostOptions options) {
    return new PlaygroundRecord.Host(
        host,
        role,
        Subnets.assign(record.subnet(), role, host, record.addresses()),
        options,
        RootFileSystems.key(options));
  }

  private List<Cidr> takenSubnets() {
    List<Cidr> taken = new ArrayList<>(Bridge.networksOfThisMachine(state.bridge().name()));
    LocalFiles.list(state.home().state()).stream()
        .filter(sibling -> !sibling.equals(state.directory()))
        .map(sibling -> PlaygroundRecord.read(sibling.resolve("playground.json")))
        .flatMap(Optional::stream)
        .forEach(record -> taken.addAll(record.subnets()));
    return taken;
  }

  void checkAddresses(PlaygroundRecord after) {
    List<Cidr> taken = takenSubnets();
    Map<Address, NodeName> seen = new LinkedHashMap<>();
    for (PlaygroundRecord.Host host : after.hosts()) {
      Address address = host.address();
      Cidr subnet = Subnets.of(address);
      NodeName other = seen.putIfAbsent(address, host.name());
      if (other != null) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_ADDRESS_UNAVAILABLE,
            "%s and %s cannot both have the address %s".formatted(other, host.name(), address),
            "Choose another address.");
      }
      if (address.equals(Subnets.gateway(subnet))
          || address.equals(subnet.network())
          || address.equals(subnet.address(255))) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_ADDRESS_UNAVAILABLE,
            host.name()
                + " cannot have the address "
                + address
                + ", because .0, .1 and .255 are reserved",
            "Choose another address.");
      }
      if (taken.stream().anyMatch(subnet::overlaps)) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_ADDRESS_UNAVAILABLE,
            "%s cannot have the address %s, because this machine or another playground uses %s"
                .formatted(host.name(), address, subnet),
            "Choose an address in another subnet.");
      }
    }
  }
}
