package dev.mainstay.cli.options;

import dev.mainstay.cli.terminal.Session;
import dev.mainstay.model.Cidr;
import dev.mainstay.operations.AddressSearch;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.run.ManagedCluster;
import java.util.List;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): the search for moved hosts in {@code plan} and {@code apply}. */
public final class SearchOptions {
  @Option(
      names = "--search",
      paramLabel = "CIDR",
      description =
          "Search this range for the pinned SSH host keys of missing hosts, and use the addresses"
              + " that are found. `apply` also writes them into the cluster file. Can be repeated,"
              + " for up to 4096 addresses.")
  List<String> search = List.of();

  /** Searches if the option was given, and tells the user what was found. */
  public AddressSearch run(Session session, ManagedCluster cluster, ApplyRequest request)
      throws InterruptedException {
    AddressSearch result =
        AddressSearch.run(
            cluster,
            search.stream().map(SearchOptions::range).toList(),
            request.options().replaced());
    result.notes().forEach(session.terminal()::tell);
    return result;
  }

  private static Cidr range(String text) {
    return Cidr.parse(text)
        .orElseThrow(() ->
            Usage.error(
                "--search: \"" + text + "\" is not a network in CIDR notation",
                "Use a value such as "
                    + Cidr.around(text).map(Cidr::toString).orElse("192.0.2.0/24")
                    + "."));
  }
}
