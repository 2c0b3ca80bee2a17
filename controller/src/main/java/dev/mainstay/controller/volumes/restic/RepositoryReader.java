package dev.mainstay.controller.volumes.restic;

import dev.mainstay.controller.linux.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Reads the repository of one claim, and writes nothing to the bucket, not even a lock. Its methods
 * throw {@link IllegalStateException} with the cause.
 */
public final class RepositoryReader {
  private static final int NO_REPOSITORY = 10;

  private final Restic restic;

  /**
   * {@code variables} are those of {@link Repositories}. {@code cache} is a temporary directory.
   */
  public RepositoryReader(
      List<String> program, Path cache, Map<String, String> variables, String claim) {
    restic =
        new Restic(program, cache, variables, Repositories.SILENCE)
            .with(Map.of("RESTIC_REPOSITORY", "s3:" + variables.get("BUCKET_URL") + "/" + claim));
  }

  /**
   * The snapshots, in restic's JSON. One that cannot be read is missing, and {@link #check} reports
   * it.
   */
  public String snapshots() {
    Programs.Result result = restic.tryRun(List.of("snapshots", "--json", "--no-lock"));
    return result.status() == NO_REPOSITORY ? "[]" : Restic.require(result);
  }

  /**
   * Checks that the bucket has every object that any snapshot needs. It reads no file's content.
   */
  public void check() {
    List<String> check = List.of("check", "--quiet", "--no-lock", "--with-cache");
    // Without a lock, a backup that is running can look like damage.
    if (restic.tryRun(check).status() != 0) {
      Restic.require(restic.tryRun(check));
    }
  }

  /** Reads, decrypts and verifies every byte of the snapshot {@code id}. */
  public void read(String id) {
    Restic.require(restic.tryRunWithoutOutput(List.of("dump", "--no-lock", id, "/")));
  }
}
