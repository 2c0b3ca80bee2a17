package dev.mainstay.server.health;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.StatusOperation;
import dev.mainstay.operations.json.CertificatesJson;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.notifications.Event;
import dev.mainstay.server.notifications.Notifier;
import dev.mainstay.server.runs.Backups;
import dev.mainstay.server.runs.Runs;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The worker of {@link Job#INSPECT}: finds drift, and lists certificates and backups. */
public record InspectCluster(
    Workspaces workspaces, Observations observations, Runs runs, Backups backups, Notifier notifier)
    implements Jobs.Worker {
  private static final Duration INTERVAL = Duration.ofHours(1);
  private static final Duration AFTER_RUN = Duration.ofSeconds(10);

  private interface Query<T> {
    T ask() throws InterruptedException;
  }

  @Override
  public Optional<Instant> run(String name) throws InterruptedException {
    if (workspaces.clusters().find(name).isEmpty()) {
      return Optional.empty();
    }
    Instant start = workspaces.clock().instant();
    // A cluster in the middle of a run differs from its file, but has not drifted.
    Optional<Inspection> found =
        runs.wasRunningSince(name, start) ? Optional.empty() : Optional.of(inspect(name, start));
    if (found.isEmpty() || runs.wasRunningSince(name, start)) {
      return Optional.of(workspaces.clock().instant().plus(AFTER_RUN));
    }
    boolean wasReported = observations.summary(name).drift().orElse(0L) > 0;
    observations.store(name, found.get());
    if (!wasReported && found.get().drift().filter(plan -> plan.changes() > 0).isPresent()) {
      notifier.send(
          Event.DRIFT,
          name,
          "Cluster " + name + " does not match its cluster file.",
          "/clusters/" + name);
    }
    return Optional.of(start.plus(INTERVAL));
  }

  private Inspection inspect(String name, Instant now) throws InterruptedException {
    try (Workspace workspace = workspaces.open(name)) {
      Set<String> errors = new LinkedHashSet<>();
      Consumer<Failure> report = failure -> errors.add(workspace.describe(failure));
      try (SharedLogins logins = new SharedLogins(workspace.cluster())) {
        ManagedCluster cluster = logins.cluster();
        // These come first, because a restore needs them when everything else fails.
        Optional<Backups.Listing> listed = ask(() -> backups.list(cluster), report);
        listed.ifPresent(listing -> listing.unreachable().forEach(report));
        Optional<CertificatesJson> certificates =
            ask(() -> CertificatesJson.of(new StatusOperation(cluster).certificates()), report);
        Optional<PlanJson> drift =
            ask(() -> new ApplyOperation(cluster, ApplyRequest.PLAIN).plan(), report)
                // Unreachable hosts cause steps that are not drift.
                .filter(proposal -> proposal.unreachable().isEmpty())
                .map(proposal -> workspace.shown(PlanJson.of(proposal, Map.of()), PlanJson.class));
        return new Inspection(
            now,
            drift,
            certificates.map(CertificatesJson::certificates).orElse(List.of()),
            listed.map(Backups.Listing::backups).orElse(List.of()),
            List.copyOf(errors));
      } catch (Failure failure) {
        return Inspection.withoutResults(now, List.of(workspace.describe(failure)));
      }
    }
  }

  private static <T> Optional<T> ask(Query<T> query, Consumer<Failure> report)
      throws InterruptedException {
    try {
      return Optional.of(query.ask());
    } catch (Failure failure) {
      report.accept(failure);
    } catch (BundleException unavailable) {
      report.accept(
          new Failure.Failed(
              unavailable.code(), String.valueOf(unavailable.getMessage()), unavailable.remedy()));
    }
    return Optional.empty();
  }
}
