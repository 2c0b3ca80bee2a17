package dev.mainstay.server.autopilot;

import dev.mainstay.model.Cidr;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import java.util.List;
import java.util.stream.Stream;

/** What the server stores about the autopilot of each cluster. */
public record AutopilotStore(Database database) {
  List<Cidr> allowedRanges(String cluster) {
    return database
        .document("SELECT allowed_ranges FROM autopilot WHERE cluster = ?", String[].class, cluster)
        .stream()
        .flatMap(Stream::of)
        .flatMap(text -> Cidr.parse(text).stream())
        .toList();
  }

  /** Whether {@code range} is inside an allowed range. */
  boolean allows(String cluster, Cidr range) {
    return allowedRanges(cluster).stream()
        .anyMatch(allowed -> allowed.prefix() <= range.prefix() && allowed.overlaps(range));
  }

  void allow(String cluster, List<String> ranges) {
    set(cluster, "allowed_ranges", Documents.write(ranges));
  }

  /** Returns the ID of a new watcher, which supersedes the previous one. */
  String newWatcher(String cluster) {
    String id = RandomText.id();
    set(cluster, "watcher", id);
    return id;
  }

  boolean isWatcher(String cluster, String id) {
    return database.exists("autopilot WHERE cluster = ? AND watcher = ?", cluster, id);
  }

  AutopilotReport report(String cluster) {
    return database
        .document(
            "SELECT report FROM autopilot WHERE cluster = ? AND report <> ''",
            AutopilotReport.class,
            cluster)
        .orElse(AutopilotReport.OFF);
  }

  void setReport(String cluster, AutopilotReport report) {
    set(cluster, "report", Documents.write(report));
  }

  private void set(String cluster, String column, String value) {
    database.update(
        "INSERT INTO autopilot (cluster, %1$s) VALUES (?, ?) ON CONFLICT (cluster) DO UPDATE SET %1$s = excluded.%1$s"
            .formatted(column),
        cluster,
        value);
  }
}
