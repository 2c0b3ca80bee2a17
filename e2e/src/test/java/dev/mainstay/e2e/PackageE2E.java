package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import dev.mainstay.server.Postgres;
import dev.mainstay.server.RunningServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Uses the packages of the last commit as a user without a checkout would. */
final class PackageE2E {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern MADE = Pattern.compile("(?m)^ *\\d+ MB  (dist/\\S+)$");

  @TempDir static Path folder = Path.of("");

  /** Of the tar archive. */
  private static Path installed = Path.of("");

  private static Path zip = Path.of("");
  private static Path image = Path.of("");
  private static String commit = "";

  @BeforeAll
  static void makeAndUnpack() throws IOException {
    commit = Program.local("git", "-C", ROOT.toString(), "rev-parse", "--short=10", "HEAD").strip();
    List<Path> made = make(ROOT, "tar.gz", "zip", "oci");
    zip = made.get(0);
    image = made.get(2);
    Program.local("tar", "-xzf", made.get(1).toString(), "-C", folder.toString());
    installed = onlyOneIn(folder);
  }

  /** Returns the packages, in the order in which they were made: zip, tar.gz, deb, rpm, oci. */
  private static List<Path> make(Path checkout, String... forms) {
    String[] command =
        Stream.concat(Stream.of(checkout.resolve("package").toString()), Stream.of(forms))
            .toArray(String[]::new);
    return MADE.matcher(Program.local(command))
        .results()
        .map(MatchResult::group)
        .map(line -> checkout.resolve(line.replaceFirst(".* ", "")))
        .toList();
  }

  private static Path onlyOneIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("mainstay-"))
          .collect(Collectors.toCollection(java.util.ArrayList::new))
          .getFirst();
    }
  }

  /** Runs it with an environment that knows of no Java. */
  private static String run(String... arguments) {
    List<String> command =
        Stream.concat(
                Stream.of(
                    "env",
                    "-i",
                    "--chdir=" + folder,
                    "PATH=/usr/bin:/bin",
                    "HOME=" + folder,
                    // fails where the classes that it comes with do not fit
                    "JAVA_TOOL_OPTIONS=-Xshare:on",
                    installed.resolve("bin/mainstay").toString()),
                Stream.of(arguments))
            .toList();
    return Program.local(command.toArray(String[]::new));
  }

  @Test
  void runsWithItsOwnJavaAndSaysWhichCommitItIsOf() {
    assertThat(run("--version")).contains("mainstay 0.").contains("(" + commit + ")");
    run("init", "-f", "first.yaml");
    assertThat(run("check", "--file-only", "-f", "first.yaml"))
        .endsWith("The cluster file is valid.\n");
  }

  /** SSH, JSON and certificates take part, and need more of Java than a file does. */
  @Test
  void asksAHost() throws IOException {
    Path hosts = Files.createDirectory(folder.resolve("hosts"));
    String out =
        Program.local(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            ROOT.resolve("ssh/target/test-classes") + ":" + System.getProperty("java.class.path"),
            "dev.mainstay.ssh.mina.Rehearsal",
            hosts.toString(),
            ROOT.resolve("packaging/simulated-host.sh").toString(),
            installed.resolve("bin/mainstay").toString(),
            "status",
            "--accept-new-host-keys",
            "-f",
            hosts.resolve("cluster.yaml").toString());
    assertThat(out).contains("rehearsal").contains("m1");
  }

  @Test
  void everyCommandHasItsManPageAndShellsCompleteThem() throws IOException {
    Path share = installed.resolve("share");
    List<String> commands =
        run("--help")
            .lines()
            .dropWhile(line -> !line.equals("Commands:"))
            .filter(line -> line.matches("  [a-z].*"))
            .map(line -> line.strip().replaceFirst(" .*", ""))
            .toList();
    assertThat(commands).contains("apply", "playground");
    for (String command : commands) {
      assertThat(share.resolve("man/man1/mainstay-" + command + ".1.gz")).isNotEmptyFile();
      assertThat(share.resolve("bash-completion/completions/mainstay")).content().contains(command);
      assertThat(share.resolve("fish/vendor_completions.d/mainstay.fish"))
          .content()
          .contains(" -a " + command + " ");
    }
    assertThat(share.resolve("zsh/site-functions/_mainstay")).content().startsWith("#compdef");
  }

  @Test
  void everyPartIsListedWithItsLicence() throws IOException {
    String licences = Files.readString(installed.resolve("share/doc/mainstay/LICENCES"));
    String sbom = Files.readString(installed.resolve("share/doc/mainstay/sbom.cdx.json"));
    try (Stream<Path> jars = Files.walk(installed.resolve("lib"))) {
      jars.filter(Files::isRegularFile)
          .map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
          .forEach(part -> {
            assertThat(sbom).contains("\"" + part + "\"");
            assertThat(part.startsWith("mainstay-") || licences.contains(part + " "))
                .describedAs(part)
                .isTrue();
          });
    }
    assertThat(licences).contains("openjdk ");
  }

  /** The packaged Java has fewer modules than the JDK of the other tests. */
  @Test
  void servesWithItsOwnJavaAndMovesFromSqliteToPostgres() throws IOException {
    Program packaged =
        new Program(Map.of(), _ -> List.of(installed.resolve("bin/mainstay").toString()));
    Path data = Files.createTempDirectory(folder, "data");
    ApiClient api;
    try (ServerProcess server = ServerProcess.start(packaged, data)) {
      api = FormClient.of(server.link()).api();
      api.post("/users", "name", "bob", "password", RunningServer.PASSWORD);
      api.post(
          "/clusters",
          "files",
          Map.of("cluster.yaml", RunningServer.unreachableCluster("demo")),
          "sshKey",
          RunningServer.newSshKey());
      api.post(
          "/clusters/demo/schedules",
          "task",
          "backup",
          "cron",
          "0 0 1 1 *",
          "timeZone",
          "Europe/Berlin");
      api.settled(api.post("/clusters/demo/runs", "kind", "apply"), "plan-failed");
    }
    assertThat(Files.getPosixFilePermissions(data.resolve("mainstay.db"))).hasSize(2);
    String database = Postgres.newDatabase();
    assertThat(
            packaged
                .run("serve", "--data", data.toString(), "migrate", "--database", database)
                .exit())
        .isZero();
    try (ServerProcess server = ServerProcess.start(packaged, data, "--database", database)) {
      api = new ApiClient(server.url(), api.token());
      assertThat(
              api.settled(api.post("/clusters/demo/runs", "kind", "apply"), "plan-failed")
                  .at("/run/number")
                  .asInt())
          .isEqualTo(2);
      assertThat(api.send("GET", "/metrics", "").body()).contains("demo");
    }
  }

  @Test
  void containsNoTrustStoreOfTheBuildMachine() {
    assertThat(installed.resolve("runtime/lib/security")).isDirectory();
    assertThat(installed.resolve("runtime/lib/security/cacerts")).doesNotExist();
  }

  @Test
  void theZipRunsWithTheJavaThatIsThere() throws IOException {
    Path here = Files.createDirectory(folder.resolve("zip"));
    Program.local("unzip", "-q", zip.toString(), "-d", here.toString());
    Path its = onlyOneIn(here);
    assertThat(
            Program.local(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                its.resolve("mainstay").toString(),
                "--version"))
        .startsWith("mainstay 0.");
    assertThat(its.resolve("mainstay.cmd")).content().contains("dev.mainstay.cli.Main %*\r\n");
  }

  /** As a container engine would, but for the engine. */
  @Test
  void theImageRunsAsAnOrdinaryUser() throws IOException {
    Path blobs = Files.createDirectory(folder.resolve("image"));
    Program.local("tar", "-xf", image.toString(), "-C", blobs.toString());
    JsonNode manifest = blob(blobs, json(blobs.resolve("index.json")).path("manifests").path(0));
    JsonNode config = blob(blobs, manifest.path("config")).path("config");
    assertThat(config.path("User").asString("")).isEqualTo("1000:1000");
    Path root = Files.createDirectory(folder.resolve("root"));
    for (JsonNode layer : manifest.path("layers")) {
      Program.local("tar", "-xf", path(blobs, layer).toString(), "-C", root.toString());
    }
    assertThat(root.resolve("etc/ssl/certs/ca-certificates.crt"))
        .content()
        .contains("BEGIN CERTIFICATE");
    String said =
        apart(
            """
            mkdir -p "$1/proc" "$1/dev"
            mount -t proc proc "$1/proc"
            mount --rbind /dev "$1/dev"
            chroot --userspec=1000:1000 "$1" /usr/bin/env -i "$2" "$3" JAVA_TOOL_OPTIONS=-Xshare:on \\
              sh -c 'cd; mainstay --version
                mainstay serve --listen 127.0.0.1:0 > link & until [ -s link ] || ! kill -0 $!; do sleep 0.2; done; kill $!; wait
                mainstay init; mainstay check --file-only'
            """,
            root.toString(),
            config.path("Env").path(0).asString(""),
            config.path("Env").path(1).asString(""));
    assertThat(said)
        .contains("(" + commit + ")", "The server is listening")
        .endsWith("The cluster file is valid.\n");
  }

  /** Runs a script whose mounts and processes end with it. */
  private static String apart(String script, String... arguments) {
    List<String> command =
        List.of("unshare", "-mpf", "--propagation", "private", "bash", "-euc", script, "mainstay");
    return Program.local(
        Stream.concat(command.stream(), Stream.of(arguments)).toArray(String[]::new));
  }

  private static JsonNode json(Path file) throws IOException {
    return new ObjectMapper().readTree(Files.readString(file));
  }

  private static Path path(Path blobs, JsonNode descriptor) {
    return blobs.resolve("blobs/" + descriptor.path("digest").asString("").replace(':', '/'));
  }

  private static JsonNode blob(Path blobs, JsonNode descriptor) throws IOException {
    return json(path(blobs, descriptor));
  }

  @Tag("long")
  @Test
  void aCommitAlwaysGivesTheSameBytes() throws IOException {
    Path other = folder.resolve("other");
    Program.local("git", "clone", "-q", ROOT.toString(), other.toString());
    List<Path> first = make(ROOT);
    List<Path> second = make(other);
    assertThat(first).as("five for x86_64, four for arm64").hasSize(9);
    for (int i = 0; i < first.size(); i++) {
      assertThat(Files.mismatch(first.get(i), second.get(i)))
          .describedAs("%s", first.get(i))
          .isEqualTo(-1);
    }
  }

  @Tag("long")
  @Test
  void theServiceOfTheDebPackageKeepsItsDataAcrossAnUpgrade() {
    Path file = make(ROOT, "deb").getFirst();
    Cluster hosts = new Cluster("service");
    hosts.down();
    try {
      hosts.playground.up(
          PlaygroundSpec.DEFAULT
              .withMasters(1)
              .withWorkers(0)
              .withOptions(HostOptions.DEFAULT.withPackages("curl")),
          PlaygroundProgress.SILENT);
      hosts.copy(file, "m1", "/root/mainstay.deb");
      String page =
          hosts.on(
              "m1",
              """
              set -e
              get() { curl -fsSL --retry 30 --retry-delay 1 --retry-connrefused -b /root/jar -c /root/jar "$1"; }
              dpkg -i /root/mainstay.deb >&2
              if systemctl is-active -q mainstay; then exit 1; fi
              echo 'OPTIONS="--listen 127.0.0.1:80"' > /etc/default/mainstay
              systemctl enable --now mainstay
              get http://127.0.0.1/healthz >&2
              get "$(runuser -u mainstay -- mainstay serve login --data /var/lib/mainstay-server)" >&2
              unit=mainstay-autopilot@demo home=/var/lib/mainstay-autopilot/demo
              if systemctl is-enabled -q $unit; then exit 1; fi
              mkdir -p $home
              echo '{name: demo, kubernetes: 1.36.3, masters: {m1: 127.0.0.1}}' > $home/cluster.yaml
              systemctl enable --now $unit
              timeout 60 sh -c "until test -d $home/.mainstay; do sleep 0.2; done"
              autopilot=$(systemctl show -P InvocationID $unit)
              before=$(systemctl show -P MainPID mainstay)
              dpkg -i /root/mainstay.deb >&2
              test "$(systemctl show -P MainPID mainstay)" != "$before"
              test "$(systemctl show -P InvocationID $unit)" != "$autopilot"
              systemctl is-active -q $unit
              get http://127.0.0.1/account
              dpkg -r mainstay >&2
              if pgrep -u mainstay,mainstay-autopilot >&2; then exit 1; fi
              test ! -L /etc/systemd/system/multi-user.target.wants/$unit.service
              test -f $home/cluster.yaml
              test -n "$(ls /var/lib/mainstay-server)"
              """);
      assertThat(page).contains("Account: admin");
    } finally {
      hosts.down();
    }
  }

  /** With nothing but apt: what the playground needs it installs itself. */
  @Tag("long")
  @Test
  void makesAClusterOnADebianThatNeverHadJava() throws IOException {
    Path file = make(ROOT, "deb").getFirst();
    List<String> releases = new ArrayList<>(List.of("bookworm", "trixie"));
    if (Files.exists(Path.of("/sys/fs/cgroup/cgroup.controllers"))) {
      // its systemd starts no host on a machine with cgroup v1
      releases.add("forky");
    }
    for (String codename : releases) {
      Path root = folder.resolve(codename);
      // mmdebstrap does not look at how apt is set up on this machine, as for a mirror of some age
      Program.local(
          "bash",
          "-c",
          """
          mapfile -t settings < <(apt-config dump | grep -E '^Acquire::(https?::|Check-Valid-Until|Check-Date)' | sed 's/^/--aptopt=/')
          exec mmdebstrap --variant=apt --format=directory "${settings[@]}" "$@"
          """,
          "mainstay",
          "--customize-hook=copy-in " + file + " /root",
          "--customize-hook=chroot \"$1\" apt-get install -y --no-install-recommends /root/"
              + file.getFileName(),
          codename,
          root.toString());
      // its hosts end with the namespace of processes, whatever becomes of it
      String said =
          apart(
              """
              bundles=.cache/mainstay/bundles
              mount --bind "$1" "$1"
              cd "$1"
              mount -t proc proc proc
              mount --rbind /sys sys
              mount --rbind /dev dev
              mount -t tmpfs run run
              mkdir -p root/$bundles
              mount --bind ~/$bundles root/$bundles
              chroot . /usr/bin/env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin bash -euc '
                cd
                mainstay playground up --name packaged --masters 1 --workers 0
                mainstay status --playground packaged
                mainstay playground down --name packaged --yes'
              """,
              root.toString());
      assertThat(said).describedAs(codename).contains("packaged is healthy");
    }
  }
}
