package dev.mainstay.cluster.logbook;

import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/**
 * The control machine's copy of the logbook. It says where to look for the masters, and never
 * permits a change.
 */
public record LogbookCache(ClusterHome home) {
  private record Document(Logbook logbook, Pause pause) {}

  /** What was read last, without any master; nothing if the copy is missing or damaged. */
  public LogbookStore.Reading read() {
    try {
      return LogbookStore.parse(Files.readString(home.autopilot()), Document.class)
          .filter(copy -> LoggedSpec.isReadable(copy.logbook()))
          .map(copy ->
              new LogbookStore.Reading(copy.logbook(), copy.pause(), List.of(), false, List.of()))
          .orElse(LogbookStore.Reading.NONE);
    } catch (IOException missing) {
      return LogbookStore.Reading.NONE;
    }
  }

  /**
   * Updates the copy after a run, if the cluster uses autopilot. A failure must not hide the run's
   * result.
   */
  public void refresh(Hosts hosts, ClusterSpec spec) throws InterruptedException {
    if (Files.exists(home.autopilot()) || !spec.get(AutopilotKeys.AUTOPILOT).isOff()) {
      LogbookStore.Reading reading = new LogbookStore(hosts).read(spec.masters());
      if (reading.hasMajorityOf(spec)) {
        try {
          write(reading);
        } catch (Failure.Failed unwritable) {
          // The next round of autopilot writes the copy again, and reports the error.
        }
      }
    }
  }

  public void write(LogbookStore.Reading reading) {
    LogbookStore.Reading before = read();
    if (before.logbook().equals(reading.logbook()) && before.pause().equals(reading.pause())) {
      return;
    }
    try {
      home.keepOutOfGit();
      Files.createDirectories(home.directory());
      WholeFile.write(
          home.autopilot(),
          JsonMapper.shared().writeValueAsString(new Document(reading.logbook(), reading.pause())),
          "rw-------");
    } catch (IOException unwritable) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot write " + home.autopilot() + ": " + FileErrors.reason(unwritable),
          FileErrors.WRITE_ADVICE);
    }
  }
}
