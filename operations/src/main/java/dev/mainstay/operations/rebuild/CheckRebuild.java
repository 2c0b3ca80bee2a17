package dev.mainstay.operations.rebuild;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Command;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.etcd.RebuildSource;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.volumes.rebuild.FindBackups;
import dev.mainstay.features.volumes.rebuild.RebuildError;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.operations.BundleSupply;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.operations.servers.RebuildServers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Proves that a rebuild would work if all servers were lost now. It contacts no host, and changes
 * nothing in the buckets or at the provider.
 */
public record CheckRebuild(ManagedCluster cluster, RebuildRequest request) {
  /** A check that may fail. */
  private interface Check<T> {
    T run() throws InterruptedException;
  }

  /** Whatever is missing or damaged is a problem in the report. */
  public CheckReport run() throws InterruptedException {
    ClusterSpec spec = cluster.asWritten().spec();
    Instant now = cluster.clock().instant();
    List<Problem> problems = new ArrayList<>();
    Optional<RebuildSource> opened =
        attempt(
            problems,
            () ->
                RebuildSource.open(
                    spec,
                    cluster.home(),
                    cluster.clock(),
                    request.identity(),
                    request.at(),
                    Optional.empty()));
    if (opened.isEmpty()) {
      return new CheckReport(
          spec.name().value(), now, Optional.empty(), List.of(), Optional.empty(), problems);
    }
    try (RebuildSource source = opened.get()) {
      source
          .damagedBackups()
          .forEach(name ->
              problems.add(
                  Problem.error(
                      RebuildError.REBUILD_BACKUP_DAMAGED,
                      "etcd",
                      "a file of the backup " + name + " is missing or unreadable",
                      "Check the lifecycle rules of the bucket. Then delete the other files of that"
                          + " backup.")));
      var _ = attempt(problems, () -> restoreEtcd(spec, source));
      Optional<FindBackups.Choice> choice =
          attempt(
              problems,
              () ->
                  new FindBackups(spec, source, cluster.bundles().addons())
                      .choose(request.at(), now, Set.of(), request.accepted(), Long.MAX_VALUE));
      choice.ifPresent(found -> {
        problems.addAll(found.problems());
        found.waiting().forEach(claim -> problems.add(claim.decision()));
      });
      Optional<ServerPlan.Summary> servers =
          spec.get(ProviderAccess.KEY).isEmpty()
              ? Optional.empty()
              : attempt(
                  problems,
                  () ->
                      RebuildServers.checkOffers(
                          ProvidedCluster.of(cluster).orElseThrow(),
                          source.contents().configuration(),
                          source.backup().clusterId()));
      return new CheckReport(
          spec.name().value(),
          now,
          Optional.of(new CheckReport.Etcd(source.name(), source.backup().at())),
          choice.map(FindBackups.Choice::claims).orElse(List.of()),
          servers,
          problems);
    }
  }

  private static <T> Optional<T> attempt(List<Problem> problems, Check<T> check)
      throws InterruptedException {
    try {
      return Optional.of(check.run());
    } catch (Failure failure) {
      problems.add(failure.asProblem());
    } catch (BundleException unavailable) {
      problems.add(
          Problem.error(
              unavailable.code(), unavailable.where(), unavailable.what(), unavailable.remedy()));
    }
    return Optional.empty();
  }

  /** Only Linux can run the one of the masters. */
  private static String etcdutl(Bundle bundle, Path directory) throws IOException {
    Optional<Artifact> artifact = bundle.localProgram("etcdutl");
    if (artifact.isEmpty()) {
      return "etcdutl";
    }
    Failure.throwIfPresent(
        bundle
            .verify(artifact.get())
            .map(damage ->
                new Failure.Failed(damage.code(), damage.where(), damage.what(), damage.remedy())));
    Path program = directory.resolve("etcdutl");
    try (InputStream in = bundle.read(artifact.get())) {
      Files.copy(in, program);
    }
    return Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"))
        .toString();
  }

  /** This also shows that Kubernetes and the images of the add-ons are available. */
  private boolean restoreEtcd(ClusterSpec spec, RebuildSource source) throws InterruptedException {
    PlanChanges.refuseUnfitBackup(spec, source.backup());
    Bundle bundle = cluster.bundles().get(spec.kubernetes(), Architecture.here());
    var _ = cluster.bundles().addons().extend(bundle, BundleSupply.asNewCluster(spec));

    try {
      Command.Ended restored =
          new Command(
                  List.of(
                      etcdutl(bundle, source.directory()),
                      "snapshot",
                      "restore",
                      source.decrypt().toString(),
                      "--data-dir",
                      "restored"),
                  source.directory(),
                  Map.of("PATH", System.getenv().getOrDefault("PATH", "")))
              .run(_ -> {});
      if (!restored.isGood()) {
        throw new Failure.Failed(
            EtcdError.TEST_RESTORE_FAILED,
            source.name()
                + " cannot be restored: "
                + restored.tail().lines().reduce("", (_, last) -> last),
            "Check the free space on this machine. If the backup is damaged, take a new one.");
      }
      return true;
    } catch (IOException missing) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot run etcdutl on this machine: " + FileErrors.reason(missing),
          "On systems other than Linux, install etcd 3.6 or later.");
    }
  }
}
