package dev.mainstay.controller.volumes.restic;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.linux.Programs;
import dev.mainstay.controller.volumes.bucket.S3Client;
import dev.mainstay.controller.volumes.bucket.Sha256;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: the open repository of one claim. Its methods throw {@link IllegalStateException}.
 *
 * <p>restic saves a <em>draft</em>. It becomes a backup when {@link #complete} adds its tags.
 */
public final class Repository {
  /** The directory that keeps damaged objects, which restic must not see. */
  static final String QUARANTINE = "damaged/";

  /** Objects that seemed lost may come back, so no data is deleted for this long after a repair. */
  private static final int DAYS_OF_GRACE = 7;

  private static final Duration LONGEST_BACKUP = Duration.ofHours(12);

  /** restic keeps a copy of each pack that it repairs. */
  private static final int PACKS_PER_REPAIR = 16;

  private final ReadBack readBack;
  private final Restic restic;
  private final CipherKey master;
  private final Set<String> objects;
  private boolean wasRepaired;

  /** What a backup reads. */
  public sealed interface Source {}

  /** {@code mayChange} accepts files that vanish. */
  public record Directory(Path path, boolean mayChange) implements Source {}

  /** The data that {@code output} writes, as the file {@code dump}. It may be called twice. */
  public record Dump(Programs.Input output) implements Source {}

  /**
   * How a draft is saved.
   *
   * @param tags let a later backup delete the draft if it is abandoned
   * @param parent the ID of a snapshot with the same files; may be empty or unknown
   * @param readBackBytes how much of the older data is read back at least
   */
  public record Options(List<String> tags, String parent, long readBackBytes) {}

  Repository(ReadBack readBack, Restic restic, CipherKey master, Set<String> objects) {
    this.readBack = readBack;
    this.restic = restic;
    this.master = master;
    this.objects = objects;
  }

  /** Whether {@link #save} has found and repaired damage. */
  public boolean wasRepaired() {
    return wasRepaired;
  }

  /**
   * Saves a draft, and returns its ID once it is known to be readable.
   *
   * <p>If the repository is damaged, the damaged parts are removed and {@code source} is read again
   * in full. That also heals each older snapshot whose data {@code source} still has. The others
   * get the tag {@code repaired}, and their originals stay in {@link #QUARANTINE}.
   */
  public String save(Source source, Options options) {
    Supplier<String> outcome;
    try {
      String id =
          backUp(
              source,
              options,
              objects.contains("snapshots/" + options.parent()) && !wasRepaired
                  ? List.of("--parent=" + options.parent())
                  : List.of());
      outcome = () -> id;
    } catch (Restic.Failed maybeDamaged) {
      outcome =
          () -> {
            throw maybeDamaged;
          };
    }
    List<String> damaged = readBack.findDamage(options.readBackBytes(), Instant.now());
    if (damaged.isEmpty() && hasAllData()) {
      return outcome.get();
    }
    remove(damaged);
    String id = backUp(source, options, List.of("--force"));
    markIncurable();
    wasRepaired = true;
    if (!readBack.findDamage(0, Instant.now()).isEmpty() || !hasAllData()) {
      throw new IllegalStateException("the bucket has damaged objects again after a repair");
    }
    return id;
  }

  /** The fixed host name keeps the backups incremental after a move. */
  private String backUp(Source source, Options options, List<String> more) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "backup",
                "--json",
                "--quiet",
                "--no-scan",
                "--cleanup-cache",
                "--host=mainstay",
                "--group-by=host"));
    options.tags().forEach(tag -> arguments.add("--tag=" + tag));
    arguments.addAll(more);
    Programs.Input input = _ -> {};
    switch (source) {
      case Directory directory -> arguments.add(directory.path().toString());
      case Dump dump -> {
        arguments.addAll(List.of("--stdin", "--stdin-filename=dump"));
        input = dump.output();
      }
    }
    Programs.Result result = restic.tryRun(arguments, input, LONGEST_BACKUP, restic.directory());
    boolean isAcceptable =
        result.status() == ResticErrors.INCOMPLETE
            && source instanceof Directory directory
            && directory.mayChange()
            && ResticErrors.hasOnlyVanishedFiles(result.errors());
    return (isAcceptable ? result.output() : Restic.require(result))
        .lines()
        .map(line -> ResticErrors.json(line).path("snapshot_id").asString(""))
        .filter(id -> !id.isEmpty())
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("restic reported no snapshot"));
  }

  /** Without a lock, another cluster's work can look like damage. */
  private boolean hasAllData() {
    if (restic.tryRun(List.of("check", "--quiet", "--with-cache", "--no-lock")).status() == 0) {
      return true;
    }
    Programs.Result locked = restic.tryRun(List.of("check", "--quiet"));
    if (locked.status() == 1 && locked.errors().contains("repository contains errors")) {
      return false;
    }
    Restic.require(locked);
    return true;
  }

  private void remove(List<String> damaged) {
    System.err.println("repairing " + readBack.directory() + "; damaged objects: " + damaged);
    S3Client bucket = readBack.bucket();
    String snapshots = readBack.directory() + "snapshots/";
    String originals = readBack.directory() + originals(LocalDate.now(ZoneOffset.UTC));
    for (String id : bucket.list(snapshots).keySet()) {
      bucket.read(snapshots + id).ifPresent(content -> bucket.write(originals + id, content));
      // restic cannot delete a snapshot that it cannot read.
      if (damaged.contains("snapshots/" + id)) {
        bucket.delete(snapshots + id);
      }
    }
    restic.run("repair", "index", "--no-cache");
    List<String> packs =
        damaged.stream()
            .filter(name -> name.startsWith("data/"))
            .map(name -> name.substring(name.lastIndexOf('/') + 1))
            .toList();
    packs.stream().gather(Gatherers.windowFixed(PACKS_PER_REPAIR)).forEach(this::salvage);
  }

  /** The directory that keeps the snapshots as they were before a repair on {@code day}. */
  private static String originals(LocalDate day) {
    return QUARANTINE + day + "/";
  }

  private boolean wasRepairedLately() {
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    return wasRepaired
        || today
            .minusDays(DAYS_OF_GRACE)
            .datesUntil(today.plusDays(1))
            .map(Repository::originals)
            .anyMatch(directory -> objects.stream().anyMatch(name -> name.startsWith(directory)));
  }

  /** With its option {@code --forget}, restic would not tag the snapshots that have lost data. */
  private void markIncurable() {
    String directory = readBack.directory() + "snapshots/";
    // An earlier repair has no say: a person may have put its original back.
    Set<String> before = readBack.bucket().list(directory).keySet();
    restic.run("repair", "snapshots", "--no-cache");
    for (JsonNode one : snapshots()) {
      String original = one.path("original").asString("");
      if (one.path("tags").valueStream().anyMatch(tag -> tag.asString("").equals("repaired"))
          && !before.contains(one.path("id").asString(""))
          && before.contains(original)) {
        readBack.bucket().delete(directory + original);
      }
    }
  }

  private JsonNode snapshots() {
    return Json.read(restic.run("snapshots", "--json", "--no-lock"), JsonNode.class);
  }

  private void salvage(List<String> packs) {
    String scratch = Programs.output(Duration.ofMinutes(1), "", "mktemp", "-d").strip();
    try {
      List<String> arguments =
          Stream.concat(Stream.of("repair", "packs", "--no-cache"), packs.stream()).toList();
      Restic.require(restic.tryRun(arguments, _ -> {}, LONGEST_BACKUP, Path.of(scratch)));
    } finally {
      Programs.output(Duration.ofMinutes(1), "", "rm", "-rf", scratch);
    }
  }

  /**
   * Replaces the draft {@code id} by a snapshot with {@code time} and {@code tags}, whose field
   * {@code original} is that ID. {@code restic tag} would have to wait for any restore to finish.
   *
   * @return all snapshots, as {@code restic snapshots --json} prints them
   */
  public String complete(String id, Instant time, List<String> tags) {
    JsonNode all = snapshots();
    ObjectNode snapshot =
        all.valueStream()
            .filter(one -> one.path("id").asString("").equals(id))
            .map(ObjectNode.class::cast)
            .findFirst()
            .orElseThrow(
                () -> new IllegalStateException("the bucket does not list the new backup"));
    snapshot.remove(List.of("id", "short_id"));
    snapshot.put("original", id).put("time", time.toString());
    tags.forEach(snapshot.putArray("tags")::add);
    byte[] sealed = master.seal(Json.write(snapshot).getBytes(UTF_8));
    String completeId = Sha256.of(sealed);
    String directory = readBack.directory() + "snapshots/";
    readBack.bucket().write(directory + completeId, sealed);
    if (!readBack.bucket().digest(directory + completeId).equals(Optional.of(completeId))) {
      throw new IllegalStateException(
          "the bucket does not return the new backup as it was written");
    }
    readBack.bucket().tryDelete(directory + id);
    snapshot.put("id", completeId);
    return Json.write(all);
  }

  /** Deletes snapshots and their data. While a restore holds its lock, it deletes nothing. */
  public void delete(List<String> ids) {
    if (ids.isEmpty()) {
      return;
    }
    List<String> arguments = new ArrayList<>(List.of("forget", "--quiet", "--retry-lock=0s"));
    if (!wasRepairedLately()) {
      arguments.add("--prune");
    }
    arguments.addAll(ids);
    Programs.Result result = restic.tryRun(arguments);
    if (result.status() == ResticErrors.LOCKED) {
      System.err.println(
          readBack.directory() + " is in use, so a later backup deletes the old ones");
      return;
    }
    Restic.require(result);
    // restic has moved the remaining data of some packs into new ones.
    if (!readBack.findDamage(0, Instant.now()).isEmpty()) {
      throw new IllegalStateException(
          "the bucket has damaged new objects; the next backup repairs them");
    }
  }
}
