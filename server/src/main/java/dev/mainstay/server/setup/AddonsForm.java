package dev.mainstay.server.setup;

import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.yaml.YamlEdits;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import java.util.List;
import java.util.stream.Collectors;

/** The built-in add-ons that the user has chosen, and the addresses of the load balancer. */
record AddonsForm(List<BuiltInAddon> addons, List<String> addresses) {
  static AddonsForm of(Input input) {
    AddonsForm form =
        new AddonsForm(input.choices("addons", BuiltInAddon.class), input.words("addresses"));
    if (form.addons.contains(BuiltInAddon.LOAD_BALANCER) == form.addresses.isEmpty()) {
      throw Rejected.invalid(
          "the load balancer and its addresses must be chosen together",
          "Select load-balancer and enter a range of unused addresses, or clear both.");
    }
    return form;
  }

  /** {@code files} must have no add-ons yet. */
  FileSet addTo(FileSet files) {
    return addons.isEmpty()
        ? files
        : files.withClusterFile(
            files.clusterFile()
                + "addons:\n"
                + addons.stream()
                    .sorted()
                    .map(addon -> "  " + addon.word() + ": {" + settings(addon) + "}\n")
                    .collect(Collectors.joining()));
  }

  private String settings(BuiltInAddon addon) {
    return addon == BuiltInAddon.LOAD_BALANCER
        ? addresses.stream()
            .map(YamlEdits::quoted)
            .collect(Collectors.joining(", ", "addresses: [", "]"))
        : "";
  }
}
