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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Mutable: the fleet in the text format of Prometheus. A value that is unknown has no sample. */
final class Metrics {
  private final List<GaugeSnapshot.Builder> gauges = new ArrayList<>();
  private final Gauge health =
      gauge("health", "1 for the current health of the cluster, and 0 for the other values.");
  private final Gauge problems =
      gauge("problems", "The number of problems with a code in the last check.");
  private final Gauge runs = gauge("runs", "The number of unfinished runs in a state.");
  private final Gauge drift = gauge("drift_steps", "The number of steps that an apply would take.");
  private final Gauge checked =
      gauge("checked_timestamp_seconds", "When the console last checked the cluster.");
  private final Gauge seen =
      gauge("seen_timestamp_seconds", "When a host of the cluster last responded.");
  private final Gauge backup =
      gauge("backup_timestamp_seconds", "When the newest etcd backup was taken.");
  private final Gauge expiry =
      gauge("certificate_expiry_timestamp_seconds", "When the first certificate expires.");
  private final Gauge listed =
      gauge("volumes_listed", "1 if the last check could list the volumes, and 0 if not.");
  private final Gauge lastBackup =
      gauge("volume_backup_timestamp_seconds", "When the last backup of a claim started.");
  private final Gauge failing =
      gauge("volume_backup_failing", "1 if the last attempt to back up a claim failed.");
  private final Gauge overdue =
      gauge("volume_backup_overdue", "1 if the backup of a claim is overdue.");

  private interface Gauge {
    void add(Labels labels, long value);
  }

  private Metrics() {}

  static Reply of(
      List<Summary> fleet, List<Run> unfinished, Function<String, Optional<Check>> checks) {
    Metrics metrics = new Metrics();
    for (Summary cluster : fleet) {
      Labels labels = Labels.of("cluster", cluster.name());
      metrics.addSummary(labels, cluster);
      metrics.addRuns(
          labels, unfinished.stream().filter(run -> run.cluster().equals(cluster.name())));
      checks.apply(cluster.name()).ifPresent(check -> metrics.addCheck(labels, check));
    }
    return Reply.of(PrometheusTextFormatWriter.CONTENT_TYPE, metrics.text());
  }

  private void addSummary(Labels cluster, Summary summary) {
    for (Health value : Health.values()) {
      health.add(cluster.add("health", Words.of(value)), summary.health() == value ? 1 : 0);
    }
    summary.drift().ifPresent(steps -> drift.add(cluster, steps));
    summary.checkedAt().ifPresent(at -> checked.add(cluster, at.getEpochSecond()));
    summary.seenAt().ifPresent(at -> seen.add(cluster, at.getEpochSecond()));
    summary.backupAt().ifPresent(at -> backup.add(cluster, at.getEpochSecond()));
    summary.certificatesExpireAt().ifPresent(at -> expiry.add(cluster, at.getEpochSecond()));
  }

  private void addRuns(Labels cluster, Stream<Run> unfinished) {
    count(runs, unfinished.map(run -> cluster.add("state", Words.of(run.state()))));
  }

  private void addCheck(Labels cluster, Check check) {
    count(
        problems,
        check.problems().stream()
            .map(problem ->
                cluster.add("code", problem.code()).add("severity", problem.severity())));
    check.volumes().filter(VolumeCheck::hasBackups).ifPresent(its -> addVolumes(cluster, its));
  }

  private void addVolumes(Labels cluster, VolumeCheck check) {
    listed.add(cluster, check.error().isEmpty() ? 1 : 0);
    for (VolumesJson.Volume volume : check.volumes()) {
      if (check.error().isEmpty() && !volume.backups().equals("off")) {
        Labels claim = cluster.add("claim", volume.claim());
        volume
            .lastBackup()
            .ifPresent(last -> lastBackup.add(claim, Instant.parse(last.time()).getEpochSecond()));
        failing.add(claim, volume.backups().equals("failing") ? 1 : 0);
        overdue.add(claim, check.overdue().contains(volume.claim()) ? 1 : 0);
      }
    }
  }

  private static void count(Gauge gauge, Stream<Labels> occurrences) {
    occurrences
        .collect(Collectors.groupingBy(labels -> labels, Collectors.counting()))
        .forEach(gauge::add);
  }

  private Gauge gauge(String name, String help) {
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder().name("mainstay_cluster_" + name).help(help);
    gauges.add(gauge);
    return (labels, value) ->
        gauge.dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels)
                .value((double) value)
                .build());
  }

  private String text() {
    MetricSnapshots.Builder all = MetricSnapshots.builder();
    gauges.forEach(gauge -> all.metricSnapshot(gauge.build()));
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(text, all.build());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return text.toString(UTF_8);
  }
}
