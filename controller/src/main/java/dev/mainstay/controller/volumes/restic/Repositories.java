package dev.mainstay.controller.volumes.restic;

import dev.mainstay.controller.linux.Programs;
import dev.mainstay.controller.volumes.bucket.BucketFailure;
import dev.mainstay.controller.volumes.bucket.S3Client;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Thread-safe: the repositories in the bucket, as this node reaches them. */
public final class Repositories {
  /** With this limit, a bucket that fails in any way is reported within a minute. */
  static final Duration SILENCE = Duration.ofSeconds(15);

  private final S3Client bucket;
  private final Keys keys;
  private final Restic restic;
  private final String url;

  /**
   * {@code variables} are those that the backup script exports. {@code directory} has the state of
   * this node, which may be lost at any time.
   */
  public Repositories(
      String program, Path directory, Map<String, String> variables, Duration silence) {
    url = variables.getOrDefault("BUCKET_URL", "");
    bucket = new S3Client(variables, silence);
    // Java would decode the password itself in the locale of the service.
    keys =
        new Keys(
            bucket, url, Base64.getDecoder().decode(variables.getOrDefault("PASSWORD_BASE64", "")));
    restic = new Restic(List.of(program), directory, variables, silence);
  }

  /** With the variables of this process. */
  public static Repositories ofNode(Path directory) {
    Map<String, String> variables = new HashMap<>(System.getenv());
    variables
        .keySet()
        .removeIf(name -> !name.matches("AWS_.*|BUCKET_URL|PASSWORD_BASE64|RESTIC_CACERT"));
    return new Repositories(
        "/usr/local/lib/mainstay/restic/bin/restic", directory, variables, SILENCE);
  }

  /** The arguments are the directory of the state, the claim and the arguments of restic. */
  public static void main(String[] arguments) {
    try {
      System.out.print(
          ofNode(Path.of(arguments[0]))
              .restore(arguments[1], Stream.of(arguments).skip(2).toList()));
    } catch (IllegalStateException failed) {
      System.err.println(failed.getMessage());
      System.exit(1);
    }
  }

  /** Creates the repository if it is missing. Removes the locks of processes that no longer run. */
  public Repository open(String claim) {
    bucket.requireWritable();
    String directory = claim + "/";
    Set<String> objects = bucket.list(directory).keySet();
    Keys.Access access = keys.open(directory, objects);
    Restic opened =
        of(claim)
            .with(Map.of("RESTIC_PASSWORD", access.password(), "RESTIC_KEY_HINT", access.hint()));
    if (objects.stream().anyMatch(name -> name.startsWith("locks/"))) {
      opened.run("unlock");
    }
    return new Repository(
        new ReadBack(
            bucket,
            directory,
            restic.directory().resolve("read-back").resolve(claim.replace('/', '_'))),
        opened,
        access.master(),
        objects);
  }

  /** The next {@link #open} first checks the bucket again. */
  public void doubt() {
    bucket.doubt();
  }

  /**
   * Runs {@code restic restore}. Its lock keeps all clusters from deleting backups of that claim.
   * If the bucket is full, or a dead node has locked the repository, it runs without one: nobody
   * else can get a lock then either.
   */
  public String restore(String claim, List<String> command) {
    // restic removes the attributes that the backup does not have, which SELinux forbids for
    // labels.
    List<String> arguments =
        Stream.concat(command.stream(), Stream.of("--exclude-xattr=security.selinux")).toList();
    try {
      Programs.Result result = of(claim).tryRun(arguments);
      if (result.status() != ResticErrors.LOCKED
          && !result.errors().contains("unable to create lock")) {
        return Restic.require(result);
      }
    } catch (BucketFailure failed) {
      if (!String.valueOf(failed.getMessage()).contains("Save(<lock/")) {
        throw failed;
      }
    }
    return Restic.require(
        of(claim).tryRun(Stream.concat(Stream.of("--no-lock"), arguments.stream()).toList()));
  }

  private Restic of(String claim) {
    return restic.with(Map.of("RESTIC_REPOSITORY", "s3:" + url + "/" + claim));
  }
}
