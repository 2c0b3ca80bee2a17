package dev.mainstay.server.runs;

import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Serves the backups that the server has taken. They contain every Secret, so only admins get them.
 */
public record BackupsApi(Backups backups, AuditLog audit) {
  public void addTo(Routes routes) {
    routes.download(
        "/clusters/{cluster}/backups/{name}/download",
        Access.ADMIN,
        "Download a backup that is stored on the console as a ZIP archive.",
        this::download);
  }

  private Reply download(Call call) {
    String name = call.parameter("name");
    Map<String, Reply.Streamed> entries = new TreeMap<>();
    for (Path file : backups.files(call.cluster(), name)) {
      entries.put(String.valueOf(file.getFileName()), out -> Files.copy(file, out));
    }
    if (entries.isEmpty()) {
      throw Rejected.notFound("the backup " + name);
    }
    audit.record(call, "backup.download", name);
    return Reply.archive(name, entries);
  }
}
