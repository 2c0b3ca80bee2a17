package dev.mainstay.cli;

import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.nodes.KnownLogins;
import dev.mainstay.engine.Runs;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "plan", description = "Print what apply would do, and why. Changes nothing.")
final class PlanCommand implements Callable<Integer> {
  @Mixin GlobalOptions options = new GlobalOptions();
  @Mixin WishOptions wishOptions = new WishOptions();
  private final Session session;

  PlanCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() throws Exception {
    PlanChanges.Wishes wishes = wishOptions.wishes();
    ClusterSpec spec = options.spec(session);
    List<String> only = wishOptions.only();
    wishes.ensureKnown(spec);
    PlanChanges.BundleSource bundle = BundleSupply.of(session, options, spec)::forApply;
    try (Hosts hosts = options.hosts(session, spec, wishes.replaced())) {
      Changes changes =
          new PlanChanges(
                  hosts,
                  session.clock(),
                  () -> UUID.randomUUID().toString(),
                  new KnownLogins(options.home(session, spec).logins()).all())
              .plan(spec, bundle, wishes)
              .only(only);
      Map<String, Duration> usual = new Runs(options.home(session, spec).runs()).usualDurations();
      session
          .terminal()
          .out()
          .print(
              options.json()
                  ? Json.text(document(changes, usual)) + "\n"
                  : changes.plan().isEmpty()
                      ? PlanText.nothing(changes, only) + "\n"
                      : PlanText.of(changes.plan(), usual, options.verbose));
      PlanText.printWarnings(changes, options, session.terminal().err());
      return !changes.plan().isEmpty()
          ? ExitCode.CHANGES_PENDING
          : changes.unreachable().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  private static Map<String, Object> document(Changes changes, Map<String, Duration> usual) {
    Map<String, Object> document = Json.plan(changes.plan(), usual, Map.of());
    document.put(
        "problems", Json.problems(changes.warnings(), List.copyOf(changes.unreachable().values())));
    return document;
  }
}
