package dev.mainstay.cli;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.etcd.MastersLeft;
import dev.mainstay.cluster.etcd.RestoreEtcd;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    description =
        "Take the whole of etcd back to a backup, on every master at once. Everything written"
            + " since is no longer there; the data from before is kept on the masters. Where no"
            + " master is left, an encrypted backup brings the cluster back.")
final class EtcdRestoreCommand implements Callable<Integer> {
  @Mixin GlobalOptions options = new GlobalOptions();

  private static final String AGAIN =
      "what was written since then stays: to take etcd back once more, run the same command"
          + " again";

  @Mixin BackupChoice backup = new BackupChoice();

  @Option(
      names = "--replace",
      paramLabel = "NAME",
      description =
          "Another machine is to be the master NAME, where none is left; may be given more than"
              + " once.")
  List<String> replace = List.of();

  private final Session session;

  EtcdRestoreCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() throws Exception {
    ClusterSpec spec = options.spec(session);
    Set<NodeName> replaced = WishOptions.names("--replace", replace);
    new PlanChanges.Wishes(replaced, Duration.ZERO, Set.of()).ensureKnown(spec);
    OneDocument document = new OneDocument();
    try (Hosts hosts = options.hosts(session, spec, replaced)) {
      MastersLeft left = new MastersLeft(hosts);
      left.refuseOtherMachines(spec);
      MastersLeft.Left has;
      try (ClusterLock lock = ClusterLock.take(spec, hosts, session.owner(), session.clock())) {
        has = left.look(spec);
        if (has == MastersLeft.Left.SOME) {
          if (!replaced.isEmpty()) {
            throw new Failure.Usage(
                "a master is left, and nothing is restored: --replace is for a cluster without any",
                "to go on after a restore: mainstay apply");
          }
          return restore(spec, hosts, lock);
        }
      }
      int code = has == MastersLeft.Left.BEGUN ? ExitCode.DONE : rebuild(spec, hosts, document);
      if (code != ExitCode.DONE) {
        document.ifPresent(whole -> session.terminal().out().println(Json.text(whole)));
        return code;
      }
    }
    // workers that find no API for minutes would lose their pods
    return new ApplyRun(session, options).run("apply", document);
  }

  private int restore(ClusterSpec spec, Hosts hosts, ClusterLock lock) throws InterruptedException {
    Terminal terminal = session.terminal();
    RestoreEtcd restore = new RestoreEtcd(hosts, session.clock());
    RestoreEtcd.Restore planned =
        restore.plan(spec, backup.file, backup.identity(), EtcdCommand.freshId("restore", session));
    terminal.err().println(story(planned));
    EtcdCommand.confirm(
        session,
        options,
        spec,
        planned.plan(),
        planned.endsOnly()
            ? "This ends a restore of the etcd of cluster " + spec.name() + "."
            : "This takes the etcd of cluster " + spec.name() + " back in time.");
    return new PlanRun(
            session,
            options,
            spec,
            new PlanRun.Words(
                "etcd restore",
                "nothing to do",
                "Restore?",
                (planned.endsOnly()
                        ? planned.id() + " has come to its end; " + AGAIN
                        : "etcd is restored")
                    + ". What was there before lies on the masters under"
                    + " /var/lib/mainstay/backup; remove it when you are sure.\n"
                    + (planned.without().isEmpty()
                        ? "Now run mainstay apply: what the cluster keeps about itself is as"
                            + " old as the backup"
                        : "Now replace what it went on without: mainstay apply"
                            + planned.without().stream()
                                .map(name -> " --replace " + name)
                                .collect(Collectors.joining())),
                goOn()))
        .run(
            planned.plan(),
            List.of(),
            new StopSignal(lock::lost),
            (listeners, stop) ->
                new ApplyChanges.Result(
                    restore.run(planned, listeners, stop, terminal.err()::println)));
  }

  private String goOn() {
    return "mainstay etcd restore "
        + backup.file
        + backup.identity().map(its -> " --identity " + its).orElse("")
        + replace.stream().map(name -> " --replace " + name).collect(Collectors.joining());
  }

  /** No master is left: the first one of the file begins the cluster with what the backup has. */
  private int rebuild(ClusterSpec spec, Hosts hosts, OneDocument document)
      throws InterruptedException {
    ClusterBackup from = ClusterBackup.open(backup.file, backup.identity());
    try (ApplyChanges.Run run =
        new ApplyChanges(hosts, options.home(session, spec), session.owner(), session.clock())
            .begin(
                spec,
                BundleSupply.of(session, options, spec)::forApply,
                new ApplyChanges.Request(
                    PlanChanges.Wishes.rebuilding(from),
                    Set.of(),
                    true,
                    List.of("hosts", "masters/init")))) {
      run.changes().warnings().forEach(session.terminal().err()::println);
      EtcdCommand.confirm(
          session,
          options,
          spec,
          run.changes().plan(),
          "No master of cluster %s is left. This makes it anew on %s from the backup of %s. Old masters must never be switched on again."
              .formatted(spec.name(), spec.masters().getFirst().name(), from.at()));
      return new PlanRun(
              session,
              options,
              run.changes().spec(),
              new PlanRun.Words(
                  "etcd restore",
                  "nothing to do",
                  "Restore?",
                  "the cluster is there again, with one master; the other nodes follow now",
                  goOn()),
              Map.of(),
              document::add)
          .run(
              run.changes().plan(),
              List.of(),
              run.stop(),
              (listeners, _) -> run.carryOut(listeners));
    }
  }

  private static String story(RestoreEtcd.Restore planned) {
    return planned.without().isEmpty()
        ? withAll(planned)
        : withAll(planned)
            + "\nIt goes on without "
            + planned.without().stream().map(NodeName::value).collect(Collectors.joining(", "))
            + ", which cannot be reached: replace it afterwards, or, if it comes back, run the"
            + " same command again";
  }

  private static String withAll(RestoreEtcd.Restore planned) {
    if (planned.endsOnly()) {
      return planned.id()
          + " took etcd back to this backup, and all masters serve on it since; only what was"
          + " left of it is done now. "
          + AGAIN;
    }
    return planned.goesOn()
        ? "going on with a restore of this backup that did not come to its end"
        : "the backup%s has revision %d, etcd has %s: everything written in between goes. The API is away for about half a minute, workloads go on"
            .formatted(
                planned.at().map(at -> " of " + at).orElse(""),
                planned.revision(),
                planned.now() == 0 ? "one that is not known" : String.valueOf(planned.now()));
  }
}
