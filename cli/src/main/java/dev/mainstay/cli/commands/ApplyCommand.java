package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ApplyOptions;
import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.SearchOptions;
import dev.mainstay.operations.AddressSearch;
import dev.mainstay.operations.ApplyRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "apply",
    description = "Make the cluster match the cluster file. A second run changes nothing.")
public final class ApplyCommand extends ClusterCommand {
  @Mixin ApplyOptions apply = new ApplyOptions();
  @Mixin SearchOptions search = new SearchOptions();

  @Option(
      names = "--remove",
      paramLabel = "NAME",
      description =
          "Confirm the removal of the node or add-on NAME, which you have deleted from the cluster"
              + " file. For a node of a group or a stray server, this also confirms the deletion of"
              + " the server. Can be repeated.")
  List<String> remove = List.of();

  @Override
  public Integer call() throws InterruptedException {
    ApplyRequest request = apply.request(remove);
    AddressSearch found = search.run(session(), options.withoutServers(options.spec()), request);
    return options.run(found.cluster(), found.apply(request));
  }
}
