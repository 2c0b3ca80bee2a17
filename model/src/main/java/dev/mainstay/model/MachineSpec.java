package dev.mainstay.model;

import java.util.List;

/**
 * What to order from a provider. In an override, an empty value is inherited.
 *
 * @param types in the order of preference
 */
public record MachineSpec(List<String> types, List<String> locations, String image) {
  public static final MachineSpec NONE = new MachineSpec(List.of(), List.of(), "");

  public MachineSpec {
    types = List.copyOf(types);
    locations = List.copyOf(locations);
  }

  public MachineSpec overriddenBy(MachineSpec other) {
    return new MachineSpec(
        other.types.isEmpty() ? types : other.types,
        other.locations.isEmpty() ? locations : other.locations,
        other.image.isEmpty() ? image : other.image);
  }
}
