package dev.mainstay.server.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.operations.json.VolumesJson;
import dev.mainstay.server.health.Observations.Summary;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.storage.Words;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The fleet in the text format of Prometheus. A value that is unknown has no sample. */
final class Metrics {
  private Metrics() {}

  /** Mutable: the gauges of volume backups. */
  private static final class VolumeGauges {
    final GaugeSnapshot.Builder listed =
        gauge("volumes_listed", "1 if the last check could list the volumes, and 0 if not.");
    final GaugeSnapshot.Builder lastBackup =
        gauge("volume_backup_timestamp_seconds", "When the last backup of a claim started.");
    final GaugeSnapshot.Builder failing =
        gauge("volume_backup_failing", "1 if the last attempt to back up a claim failed.");
    final GaugeSnapshot.Builder overdue =
        gauge("volume_backup_overdue", "1 if the backup of a claim is overdue.");

    void addCluster(String cluster, VolumeCheck check) {
      add(listed, Labels.of("cluster", cluster), check.error().isEmpty() ? 1 : 0);
      for (VolumesJson.Volume volume : check.volumes()) {
        if (check.error().isEmpty() && !volume.backups().equals("off")) {
          Labels labels = Labels.of("cluster", cluster, "claim", volume.claim());
          volume
              .lastBackup()
              .ifPresent(
                  backup -> add(lastBackup, labels, Instant.parse(backup.time()).getEpochSecond()));
          add(failing, labels, volume.backups().equals("failing") ? 1 : 0);
          add(overdue, labels, check.overdue().contains(volume.claim()) ? 1 : 0);
        }
      }
    }
  }

  static Reply of(
      List<Summary> fleet, List<Run> unfinished, Function<String, Optional<Check>> checks) {
    GaugeSnapshot.Builder problems =
        gauge("problems", "The number of problems with a code in the last check.");
    GaugeSnapshot.Builder health =
        gauge("health", "1 for the current health of the cluster, and 0 for the other values.");
    GaugeSnapshot.Builder runs = gauge("runs", "The number of unfinished runs in a state.");
    VolumeGauges volumes = new VolumeGauges();
    for (Summary cluster : fleet) {
      Optional<Check> last = checks.apply(cluster.name());
      last.flatMap(Check::volumes)
          .filter(VolumeCheck::hasBackups)
          .ifPresent(check -> volumes.addCluster(cluster.name(), check));
      last.stream()
          .flatMap(check -> check.problems().stream())
          .collect(
              Collectors.groupingBy(
                  problem ->
                      Labels.of(
                          "cluster",
                          cluster.name(),
                          "code",
                          problem.code(),
                          "severity",
                          problem.severity()),
                  Collectors.counting()))
          .forEach((labels, count) -> add(problems, labels, count));
      for (Health value : Health.values()) {
        add(
            health,
            Labels.of("cluster", cluster.name(), "health", Words.of(value)),
            cluster.health() == value ? 1 : 0);
      }
      unfinished.stream()
          .filter(run -> run.cluster().equals(cluster.name()))
          .collect(Collectors.groupingBy(Run::state, Collectors.counting()))
          .forEach((state, count) ->
              add(runs, Labels.of("cluster", cluster.name(), "state", Words.of(state)), count));
    }
    MetricSnapshots all =
        MetricSnapshots.of(
            health.build(),
            problems.build(),
            runs.build(),
            volumes.listed.build(),
            volumes.lastBackup.build(),
            volumes.failing.build(),
            volumes.overdue.build(),
            each(
                fleet,
                "drift_steps",
                "The number of steps that an apply would take.",
                Summary::drift),
            times(
                fleet, "checked", "When the console last checked the cluster.", Summary::checkedAt),
            times(fleet, "seen", "When a host of the cluster last responded.", Summary::seenAt),
            times(fleet, "backup", "When the newest etcd backup was taken.", Summary::backupAt),
            times(
                fleet,
                "certificate_expiry",
                "When the first certificate expires.",
                Summary::certificatesExpireAt));
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(text, all);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return Reply.of(PrometheusTextFormatWriter.CONTENT_TYPE, text.toString(UTF_8));
  }

  private static GaugeSnapshot times(
      List<Summary> fleet, String name, String help, Function<Summary, Optional<Instant>> time) {
    return each(
        fleet,
        name + "_timestamp_seconds",
        help,
        cluster -> time.apply(cluster).map(Instant::getEpochSecond));
  }

  private static GaugeSnapshot each(
      List<Summary> fleet, String name, String help, Function<Summary, Optional<Long>> value) {
    GaugeSnapshot.Builder gauge = gauge(name, help);
    fleet.forEach(cluster ->
        value
            .apply(cluster)
            .ifPresent(number -> add(gauge, Labels.of("cluster", cluster.name()), number)));
    return gauge.build();
  }

  private static GaugeSnapshot.Builder gauge(String name, String help) {
    return GaugeSnapshot.builder().name("mainstay_cluster_" + name).help(help);
  }

  private static void add(GaugeSnapshot.Builder gauge, Labels labels, long value) {
    gauge.dataPoint(
        GaugeSnapshot.GaugeDataPointSnapshot.builder()
            .labels(labels)
            .value((double) value)
            .build());
  }
}
