package dev.mainstay.operations.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.EtcdBackupFiles;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Golden;
import dev.mainstay.cluster.fixture.Sources;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.EtcdBackupSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the scripts as hosts receive them, with their preludes. A missing {@code # Needs:} entry
 * would otherwise fail only on a real host.
 */
final class AssembledScriptsTest {

  private static final Pattern DEFINITION = Pattern.compile("(?m)^ *(\\w+)\\(\\)");
  private static final Pattern COMMENT = Pattern.compile("(?m)^ *#.*$| # [^\"'\\n]*$");

  /** A word that is not a variable, an option or a part of a path. */
  private static final Pattern WORD = Pattern.compile("(?<![\\w$./{]|[\\w-]-)\\w++(?![=./-])");

  /** The preludes whose functions change nothing, except for their own temporary files. */
  private static final Set<String> READ_ONLY_PRELUDES =
      Set.of(
          "addons",
          "addresses",
          "admission",
          "api",
          "authorities",
          "backends",
          "backup-keys",
          "table",
          "certificates",
          "clients",
          "damage",
          "dns",
          "drop-ins",
          "etcd-state",
          "failed-reads",
          "faults",
          "fingerprints",
          "health",
          "input",
          "keys",
          "kubelet-files",
          "leases",
          "manifests",
          "mtu",
          "network",
          "node",
          "other-masters",
          "ownership",
          "package-state",
          "volume-parents",
          "pods",
          "private-files",
          "reboot-required",
          "reported",
          "restore-paths",
          "running",
          "runtime",
          "scan",
          "setup",
          "state",
          "static-processes",
          "interfaces",
          "machine",
          "new-host",
          "processes",
          "report",
          "round-trips",
          "stats",
          "texts",
          "time-limit",
          "host-files",
          "webhooks");

  private static final Pattern READ_ONLY_SCRIPTS =
      Pattern.compile(
          String.join(
              "|",
              "(changes|observe|checks/hosts|stored)/.*",
              "spares/record",
              "volumes/disks/scan",
              "checks/pods/(inspect|probe|evidence)",
              "access/admin-conf",
              "diff/read-files",
              "certificates/(certificates|master-serves|shared-files)",
              "certificates/serving/(kubelets|reported-names)",
              "etcd/(authorities|backups|members/look|restore/others|read-backup)",
              "nodes/(master-healthy|settings/edits)",
              "nodes/drain/replicas",
              "steps/(answers|members-healthy|ready)",
              "encryption/(export-keys|own-configuration|state|usage)",
              "nodes/upgrade/rebooted"));

  @Test
  void everySharedFunctionThatAScriptUsesIsDefined() throws IOException {
    Set<String> shared = new TreeSet<>();
    for (Path prelude : files("prelude.*")) {
      shared.addAll(functions(Files.readString(prelude)));
    }
    assertThat(shared).contains("die", "one_at_a_time", "fetch_responses");

    List<String> undefined = new ArrayList<>();
    assembled()
        .forEach((name, script) -> {
          Set<String> defined = functions(script);
          WORD.matcher(COMMENT.matcher(script).replaceAll(""))
              .results()
              .map(MatchResult::group)
              .filter(word -> shared.contains(word) && !defined.contains(word))
              .distinct()
              .forEach(word -> undefined.add(name + " uses " + word));
        });
    assertThat(undefined).isEmpty();
  }

  @Test
  void readOnlyScriptsIncludeOnlyReadOnlyFunctions() throws IOException {
    Map<Path, String> changing = new TreeMap<>();
    for (Path prelude : files("prelude-.*")) {
      String topic = prelude.getFileName().toString().replaceAll("^prelude-|\\.sh$", "");
      // The API client sends only what its caller asks for.
      if (!READ_ONLY_PRELUDES.contains(topic) && !prelude.toString().contains("/api/")) {
        changing.put(prelude, Files.readString(prelude));
      }
    }
    assertThat(FakeHosts.Vocabulary.NAMES)
        .filteredOn(READ_ONLY_SCRIPTS.asMatchPredicate())
        .contains("observe/observe", "etcd/members/look")
        .allSatisfy(name ->
            assertThat(changing.keySet())
                .as(name)
                .noneMatch(prelude -> Scripts.script(name).contains(changing.get(prelude))));
  }

  /**
   * After a change to one of these, the next apply rewrites it on every cluster and may restart its
   * service.
   */
  @Test
  void installedScriptsChangeOnlyOnPurpose() throws IOException {
    Golden.check(
        "installed-scripts.sha256",
        assembled().keySet().stream()
            .filter(name -> name.contains("/host/"))
            .map(name ->
                name.replaceFirst(".*/", "")
                    + " "
                    + HostFile.sha256(Scripts.onHost(name.replace("/host/", "/")))
                    + "\n")
            .sorted()
            .collect(Collectors.joining()));
  }

  @Test
  void aPreludeIsIncludedOnceAndAfterItsNeeds() {
    assertThat(Scripts.assemble("# Needs: health faults clients\n"))
        .containsOnlyOnce("kubectl_here() {")
        .containsOnlyOnce("etcd_says() {")
        .containsSubsequence("die() {", "static_process() {", "etcd_crash() {");
  }

  @Test
  @Timeout(600)
  @Tag("shellcheck")
  void shellcheckAcceptsEveryScript(@TempDir Path directory) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "shellcheck",
                "--norc",
                "--shell=bash",
                "--severity=warning",
                "--format=gcc",
                // A script need not use every variable of its preludes.
                "--exclude=SC2034",
                // Nor need it pass the optional arguments of their functions.
                "--exclude=SC2120",
                // The mode of "mkdir -p -m" is meant for the last directory only.
                "--exclude=SC2174"));
    // Checking all scripts takes a minute, so a text that has passed is not checked again.
    Path record = Path.of("target", "shellcheck-" + HostFile.sha256(command.toString()));
    List<String> passed = Files.exists(record) ? Files.readAllLines(record) : List.of();
    Map<String, String> scripts = assembled();
    // shellcheck needs at least one file.
    command.add("/dev/null");
    for (Map.Entry<String, String> script : scripts.entrySet()) {
      if (!passed.contains(HostFile.sha256(script.getValue()))) {
        String file = script.getKey().replace('/', '-');
        Files.writeString(directory.resolve(file), script.getValue());
        command.add(file);
      }
    }
    Process shellcheck =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String findings =
        new String(shellcheck.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(findings).isEmpty();
    assertThat(shellcheck.waitFor()).isZero();
    Files.write(record, scripts.values().stream().map(HostFile::sha256).toList());
  }

  /** Every script that is sent to hosts or installed on them, by name. */
  private static Map<String, String> assembled() throws IOException {
    Map<String, String> scripts = new TreeMap<>();
    FakeHosts.Vocabulary.NAMES.forEach(name -> scripts.put(name, Scripts.script(name)));
    for (String name : Sources.SCRIPTS.keySet()) {
      if (name.contains("/host/")) {
        scripts.put(name, Scripts.onHost(name.replace("/host/", "/")));
      }
    }
    // The only script with values that Java fills in.
    scripts.put(
        "etcd/host/etcd-backup", EtcdBackupFiles.of(EtcdBackupSpec.DEFAULT).getFirst().content());
    return scripts;
  }

  private static List<Path> files(String namePattern) {
    return Sources.SCRIPTS.values().stream()
        .filter(file -> file.getFileName().toString().matches(namePattern))
        .toList();
  }

  private static Set<String> functions(String script) {
    return DEFINITION
        .matcher(script)
        .results()
        .map(definition -> definition.group(1))
        .collect(Collectors.toSet());
  }
}
