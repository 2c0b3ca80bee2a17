package dev.mainstay.server.health;

import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.features.volumes.status.VolumeList;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.Failure;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.operations.StatusOperation;
import dev.mainstay.operations.json.EtcdJson;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.SharedHistory;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.operations.volumes.VolumeQueries;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.health.Observations.Reported;
import dev.mainstay.server.notifications.Event;
import dev.mainstay.server.notifications.Notifier;
import dev.mainstay.server.runs.Runs;
import dev.mainstay.server.storage.Words;
import dev.mainstay.server.timeline.EventStore;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The worker of {@link Job#CHECK}. Webhooks hear of a problem only if two checks in a row find the
 * cluster unhealthy and no run of this server explains it.
 */
public record CheckCluster(
    Workspaces workspaces, Observations observations, Runs runs, Notifier notifier)
    implements Jobs.Worker {
  private static final Duration INTERVAL = Duration.ofMinutes(4);
  private static final Duration CONFIRMATION = Duration.ofSeconds(20);
  private static final Duration REMINDER = Duration.ofDays(1);

  @Override
  public Optional<Instant> run(String name) throws InterruptedException {
    if (workspaces.clusters().find(name).isEmpty()) {
      return Optional.empty();
    }
    Instant start = workspaces.clock().instant();
    try (Workspace workspace = workspaces.open(name)) {
      try (SharedLogins logins = new SharedLogins(workspace.cluster())) {
        StatusOperation operation = new StatusOperation(logins.cluster());
        ClusterStatus status = operation.show();
        Check check =
            check(status, operation, workspace, volumes(name, logins.cluster(), status, workspace));
        workspace.saveAddresses();
        Optional<Instant> next = publish(name, start, check, Optional.of(status));
        readHistory(name, logins.cluster(), status);
        recordSize(name, logins.cluster(), status);
        return next;
      } catch (Failure failure) {
        String why = workspace.describe(failure);
        return publish(
            name,
            start,
            new Check(
                start,
                Health.of(failure),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.of(why),
                observations.volumes(name).map(last -> last.failed(last.hasBackups(), why))),
            Optional.empty());
      }
    }
  }

  private void recordSize(String name, ManagedCluster cluster, ClusterStatus status)
      throws InterruptedException {
    SizeHistory sizes = new SizeHistory(observations.database());
    Instant now = workspaces.clock().instant();
    if (!status.isUnreachable() && sizes.isDue(name, status.nodes().size(), now)) {
      Optional<ProvidedCluster> provided = ProvidedCluster.of(cluster);
      sizes.add(
          name,
          new SizeHistory.Size(
              now,
              status.nodes().size(),
              provided.isPresent() ? provided.get().cost() : Optional.empty()));
    }
  }

  private void readHistory(String name, ManagedCluster cluster, ClusterStatus status)
      throws InterruptedException {
    EventStore events = new EventStore(observations.database());
    try {
      new SharedHistory(cluster)
          .read(status, events.cursors(name))
          .forEach(history -> events.merge(name, history));
    } catch (Failure unreadable) {
      // This says nothing about the health. The next check reads the same period again.
    }
  }

  /** Stores and reports a result, and returns the time of the next check. */
  private Optional<Instant> publish(
      String name, Instant start, Check check, Optional<ClusterStatus> status) {
    boolean isChanging = runs.wasRunningSince(name, start);
    Reported reported =
        isChanging && check.health().isExpectedDuringRun()
            ? observations.reported(name)
            : report(name, check, observations.reported(name));
    observations.store(name, check, status, reported);
    if (isChanging && runs.next(name).isEmpty()) {
      // The run could not start its own check, because this one was still active.
      return Optional.of(workspaces.clock().instant());
    }
    boolean isUnconfirmed = check.health().isProblem() && !reported.isUnhealthy();
    return Optional.of(
        isChanging || isUnconfirmed
            ? workspaces.clock().instant().plus(CONFIRMATION)
            : start.plus(INTERVAL));
  }

  private Check check(
      ClusterStatus status,
      StatusOperation operation,
      Workspace workspace,
      Optional<VolumeCheck> volumes)
      throws InterruptedException {
    Instant now = workspaces.clock().instant();
    return new Check(
        now,
        health(status),
        Optional.of(workspace.shown(StatusJson.of(status, now), StatusJson.class)),
        status.etcd().members() == 0
            ? Optional.empty()
            : members(operation).map(members -> workspace.shown(members, EtcdJson.Members.class)),
        status.spec().addons().stream().map(addon -> addon(addon, status)).toList(),
        Optional.empty(),
        volumes);
  }

  /** A failed query does not change the health of the cluster. */
  private Optional<VolumeCheck> volumes(
      String name, ManagedCluster cluster, ClusterStatus status, Workspace workspace)
      throws InterruptedException {
    if (!cluster.spec().has(BuiltInAddon.LOCAL_STORAGE)) {
      return Optional.empty();
    }
    String why = "The cluster is unreachable or down.";
    // The timeouts of another query would delay the report of an outage.
    if (health(status) != Health.UNREACHABLE && health(status) != Health.DOWN) {
      try {
        Instant start = workspaces.clock().instant();
        VolumeList list = new VolumeQueries(cluster).list(false);
        return Optional.of(
            workspace.shown(VolumeCheck.of(cluster.spec(), list, start), VolumeCheck.class));
      } catch (Failure failure) {
        why = workspace.describe(failure);
      }
    }
    return Optional.of(
        observations
            .volumes(name)
            .orElse(VolumeCheck.NONE)
            .failed(VolumeBackupKeys.of(cluster.spec()).isPresent(), why));
  }

  private static Health health(ClusterStatus status) {
    return status.isUnreachable() ? Health.UNREACHABLE : Health.valueOf(status.state().name());
  }

  private static Optional<EtcdJson.Members> members(StatusOperation operation)
      throws InterruptedException {
    try {
      return Optional.of(EtcdJson.of(operation.members()));
    } catch (Failure unavailable) {
      // The status already reports why.
      return Optional.empty();
    }
  }

  private static Check.Addon addon(AddonSpec addon, ClusterStatus status) {
    String source =
        switch (addon.source()) {
          case AddonSource.BuiltIn _ -> "built in";
          case AddonSource.LocalChart _ -> "chart";
          case AddonSource.RemoteChart chart -> chart.chart() + " " + chart.version();
          case AddonSource.LocalManifests _,
              AddonSource.RemoteManifests _,
              AddonSource.ManifestList _ ->
              "manifests";
          case AddonSource.None _ -> "images";
        };
    return new Check.Addon(
        addon.name(),
        addon.namespace(),
        source,
        status.problems().stream().filter(problem -> problem.where().equals(addon.key())).count());
  }

  private Reported report(String name, Check check, Reported before) {
    String page = "/clusters/" + name;
    boolean isHealthy = check.health() == Health.HEALTHY;
    boolean isUnhealthy = check.health().isProblem() && before.health().isProblem();
    if (isUnhealthy && (!before.isUnhealthy() || check.health().compareTo(before.health()) < 0)) {
      String why =
          check
              .error()
              .orElseGet(() ->
                  RootCause.of(check.problems()).stream()
                      .limit(3)
                      .map(RootCause::headline)
                      .collect(Collectors.joining("\n")));
      notifier.send(
          Event.DEGRADED,
          name,
          "Cluster %s is %s.\n%s".formatted(name, Words.of(check.health()), why),
          page);
    } else if (isHealthy && before.isUnhealthy()) {
      notifier.send(Event.DEGRADED, name, "Cluster " + name + " is healthy again.", page);
    }
    String due =
        lines(check.problems().stream().filter(problem -> CertificateError.isDue(problem.code())));
    boolean reminds = !due.isEmpty() && before.certificatesAt().plus(REMINDER).isBefore(check.at());
    if (reminds) {
      notifier.send(
          Event.CERTIFICATE_DUE,
          name,
          "Certificates of cluster " + name + " are due for renewal.\n" + due,
          page);
    }
    return new Reported(
        check.health(),
        isUnhealthy || (!isHealthy && before.isUnhealthy()),
        reminds ? check.at() : before.certificatesAt());
  }

  private static String lines(Stream<ProblemJson> problems) {
    return problems
        .limit(3)
        .map(problem -> problem.where() + ": " + problem.what())
        .collect(Collectors.joining("\n"));
  }
}
