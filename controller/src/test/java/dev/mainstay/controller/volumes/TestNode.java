package dev.mainstay.controller.volumes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.linux.Programs;
import dev.mainstay.controller.volumes.bucket.S3Client;
import dev.mainstay.controller.volumes.copy.CopySpace;
import dev.mainstay.controller.volumes.copy.Flushes;
import dev.mainstay.controller.volumes.copy.Reserve;
import dev.mainstay.controller.volumes.restic.Repositories;
import dev.mainstay.endpoint.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: a node with real restic and a real S3 server. Its containers are local processes, and
 * the real script pauses them through stand-ins for ctr and systemd.
 */
final class TestNode implements AutoCloseable {
  static final String PASSWORD = "it's a $ecret with ü";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Path PAUSE =
      Path.of(
              "../features/volumes/src/main/resources/dev/mainstay/features/volumes/backup/prelude-pause.sh")
          .toAbsolutePath();

  final Path root;
  final FaultyBucket bucket;
  final List<JsonNode> pods = new CopyOnWriteArrayList<>();
  String cluster = "production";
  String password = PASSWORD;
  Retention retention = new Retention(2, 0, 0);
  Duration silence = Duration.ofSeconds(15);
  volatile int reserve;
  boolean isCurrent = true;

  private final Map<String, BackupState> states = new HashMap<>();
  private final List<Process> processes = new ArrayList<>();

  TestNode(Path root) throws IOException, InterruptedException {
    this.root = root;
    sh("mkdir -p s3/bucket state volumes bin");
    // A signal stops a process some time after it was sent.
    Files.writeString(
        root.resolve("bin/ctr"),
        """
        #!/bin/sh
        echo "$4" >> %s/pauses
        [ "$4" = pause ] || { kill -CONT "$5"; exit; }
        kill -STOP "$5" && until grep -q '^State:.T' "/proc/$5/status"; do :; done
        """
            .formatted(root));
    sh("touch pauses; chmod +x bin/ctr; cp /bin/true bin/systemctl; cp /bin/true bin/systemd-run");
    bucket = new FaultyBucket(root.resolve("s3"));
  }

  /** Runs a script in the root directory. */
  String sh(String script) {
    return Programs.output(
            TIMEOUT,
            script,
            "bash",
            "-c",
            "set -eo pipefail; cd \"$0\"; eval \"$(cat)\"",
            root.toString())
        .strip();
  }

  /** The claim {@code a/NAME}, whose directory is {@code volumes/NAME}. */
  Task claim(String name, String... annotations) {
    String path = root.resolve("volumes").resolve(name).toString();
    sh("mkdir -p " + path);
    LocalVolume volume =
        new LocalVolume(
            json(
                """
                {"spec": {"hostPath": {"path": "%s"}, "persistentVolumeReclaimPolicy": "Retain",
                  "claimRef": {"namespace": "a", "name": "%s", "uid": "uid"}}}
                """
                    .formatted(path, name)));
    ObjectNode claim = (ObjectNode) json("{}");
    for (int i = 0; i < annotations.length; i += 2) {
      claim.withObject("/metadata/annotations").put(annotations[i], annotations[i + 1]);
    }
    return new Task(
        volume,
        new ClaimOptions(claim, json("{}")),
        states.getOrDefault(volume.claim(), new BackupState(path, Optional.empty(), "")));
  }

  static JsonNode json(String text) {
    return Json.read(text.getBytes(UTF_8), JsonNode.class);
  }

  /** A pod whose container {@code id} has the fields {@code more}, and mounts {@code claims}. */
  static JsonNode pod(String id, String more, String... claims) {
    Function<String, String> each =
        text ->
            Stream.of(claims)
                .map(claim -> text.replace("NAME", claim))
                .collect(Collectors.joining(","));
    return json(
        """
        {"metadata": {"namespace": "a"},
         "spec": {"volumes": [%s], "containers": [{%s "name": "app", "volumeMounts": [%s]}]},
         "status": {"containerStatuses": [{"name": "app", "containerID": "containerd://%s", "state": {"running": {}}}]}}
        """
            .formatted(
                each.apply(
                    "{\"name\": \"NAME\", \"persistentVolumeClaim\": {\"claimName\": \"NAME\"}}"),
                more,
                each.apply("{\"name\": \"NAME\"}"),
                id));
  }

  /** Starts a Perl program in the directory {@code volumes}. It prints a line when it is ready. */
  Process start(String program) throws IOException {
    Process process =
        new ProcessBuilder("perl", "-e", "$| = 1; " + program)
            .directory(root.resolve("volumes").toFile())
            .start();
    processes.add(process);
    assertThat(process.inputReader().readLine()).isNotNull();
    return process;
  }

  /** The same as the container of a pod. */
  Process startPod(String program, String more, String... claims) throws IOException {
    Process process = start(program);
    pods.add(pod(String.valueOf(process.pid()), more, claims));
    return process;
  }

  List<String> script() {
    return List.of(
        "bash",
        "-c",
        "set -euo pipefail; PATH=%s/bin:$PATH; . %s; case $1 in pause) hold_pause \"${@:2}\" ;; exec) exec \"${@:3}\" ;; esac"
            .formatted(root, PAUSE),
        "script");
  }

  private Map<String, String> variables() {
    return Map.of(
        "AWS_ACCESS_KEY_ID",
        S3Server.ACCESS_KEY,
        "AWS_SECRET_ACCESS_KEY",
        S3Server.SECRET_KEY,
        "AWS_DEFAULT_REGION",
        "us-east-1",
        "BUCKET_URL",
        bucket.url() + "/bucket/prefix",
        "RESTIC_PASSWORD_FILE",
        root.resolve("password").toString(),
        "PASSWORD_BASE64",
        Base64.getEncoder().encodeToString(password.getBytes(UTF_8)));
  }

  /** With {@code isAgent}, restic does not get the password of the cluster file. */
  Repositories repositories(boolean isAgent) throws IOException {
    Files.writeString(root.resolve("password"), password);
    Map<String, String> variables = new HashMap<>(variables());
    variables.keySet().removeIf(name -> isAgent && name.equals("RESTIC_PASSWORD_FILE"));
    return new Repositories("restic", root.resolve("state"), variables, silence);
  }

  /** The server would not notice a change on its disk. */
  S3Client objects() {
    return new S3Client(variables(), silence);
  }

  Site site() throws IOException {
    return new Site(
        cluster,
        retention,
        repositories(true),
        new CopySpace(root.resolve("state/copies"), _ -> new Reserve(reserve, 0)),
        new Flushes(),
        script(),
        root.resolve("dump-errors"),
        () -> pods,
        _ -> isCurrent,
        1 << 30);
  }

  /** Backs up one group, and returns the state of its first claim. */
  BackupState backUp(Task... group) throws IOException {
    states.putAll(new BackUpVolumes(site(), List.of(group)).run());
    assertThat(sh("ls -A state/copies volumes/.backup 2> /dev/null | grep -v : || true")).isEmpty();
    return state(group[0].volume().claimName());
  }

  BackupState state(String name) {
    return Objects.requireNonNull(states.get("a/" + name));
  }

  /** Backs up {@code name}, which must succeed. */
  Backup succeeds(String name) throws IOException {
    BackupState state = backUp(claim(name));
    assertThat(state.error()).isEmpty();
    return state.last().orElseThrow();
  }

  /** Runs restic as a person would: with the password, and without the agent. */
  String restic(String name, String arguments) throws IOException {
    Files.writeString(root.resolve("password"), password);
    String exports =
        variables().entrySet().stream()
            .map(one -> one.getKey() + "='" + one.getValue() + "'")
            .collect(Collectors.joining(" "));
    return sh(
        "export " + exports + "; restic --no-cache -r s3:$BUCKET_URL/a/" + name + " " + arguments);
  }

  List<Snapshot> snapshots(String name) throws IOException {
    return Snapshot.parse(restic(name, "snapshots --json --no-lock"));
  }

  /** Restores a backup as {@code restored/NAME}. */
  void restore(String name, Backup backup) throws IOException {
    Path path =
        Path.of(
            snapshots(name).stream()
                .filter(one -> one.id().equals(backup.id()))
                .findFirst()
                .orElseThrow()
                .path());
    sh("rm -rf restored/" + name);
    repositories(false)
        .restore(
            "a/" + name,
            List.of(
                "restore",
                "--quiet",
                "--verify",
                "--target",
                root + "/restored",
                backup.id() + ":" + path.getParent()));
  }

  @Override
  public void close() throws IOException {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    bucket.close();
  }
}
