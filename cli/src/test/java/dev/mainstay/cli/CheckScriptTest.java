package dev.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts of ./check that decide whether a run is green and what it runs. */
final class CheckScriptTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  @TempDir Path tree = Path.of("");

  private record Result(int exit, String output) {}

  private static Result bash(String script, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of("bash", "-c", ". dev/reports.sh; . dev/suites.sh; " + script, "check"));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).directory(ROOT.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), output);
  }

  private void report(String name, int tests, int failures, int skipped) throws IOException {
    Files.writeString(
        Files.createDirectories(tree.resolve("m/target/failsafe-reports"))
            .resolve("TEST-" + name + ".xml"),
        "<testsuite version=\"3\" name=\"dev.%s\" time=\"130.5\" tests=\"%d\" errors=\"0\" skipped=\"%d\" failures=\"%d\">\n"
            .formatted(name, tests, skipped, failures));
  }

  private Result summary(String buildFailure) throws Exception {
    return bash("summarize_reports \"$@\"", buildFailure, tree.toString());
  }

  @Test
  void aRunIsGreenOnlyIfTestsRanAndTheBuildSucceeded() throws Exception {
    assertThat(summary("").exit()).isOne();
    report("ATest", 3, 0, 0);

    assertThat(summary("").exit()).isZero();
    assertThat(summary("").output()).endsWith("3 passed, 0 failed\n");
    assertThat(summary("see the log").exit()).isOne();
  }

  @Test
  void aSkippedTestFailsTheRunAndIsNamed() throws Exception {
    report("ATest", 3, 0, 0);
    report("UpgradeE2E", 4, 1, 2);
    assertThat(summary("").output())
        .endsWith("skipped tests count as failed: UpgradeE2E\n4 passed, 3 failed\n");

    report("UpgradeE2E", 4, 0, 1);
    assertThat(summary("").exit()).isOne();
  }

  @Test
  void longTestsAreChosenByName() throws Exception {
    assertThat(bash("long_test_classes Etcd MoveE2E").output()).isEqualTo("EtcdE2E,MoveE2E\n");
    assertThat(bash("./check --long Etdc"))
        .isEqualTo(
            new Result(
                2, "There is no long test \"Etdc\". Run ./check --long --list to see them.\n"));
  }

  @Test
  void onlyTheTimeOfALongTestThatPassedIsRecorded() throws Exception {
    report("EtcdE2E", 2, 0, 0);
    report("MoveE2E", 2, 1, 0);
    Path list =
        Files.writeString(
            tree.resolve("list"), "# comment\nEtcd\t9\tone thing\nMove\t9\tanother\n");

    bash("cd \"$1\"; LONG_TESTS=list; record_long_times", tree.toString());

    assertThat(list).hasContent("# comment\nEtcd\t3\tone thing\nMove\t9\tanother\n");
  }

  @Test
  void suitesAndModulesAreChosenByName() throws Exception {
    assertThat(bash("suite_classes etcd").output()).isEqualTo("BucketE2E,EtcdE2E\n");
    assertThat(bash("./check e2e smoke etdc"))
        .isEqualTo(
            new Result(2, "There is no suite \"etdc\". Run ./check e2e --list to see them.\n"));
    assertThat(bash("./check e2e").exit()).isEqualTo(2);
    assertThat(bash("./check unit modle").exit()).isEqualTo(2);
  }

  @Test
  void everyClassThatIsNotEntirelyLongIsInOneSuite() throws Exception {
    String classes =
        bash("grep -rL --include='*E2E.java' '^@Tag(\"long\")' {*,features/*}/src/test | sed"
                + " 's|.*/||; s|.java||'")
            .output();
    assertThat(
            bash("for suite in $(suite_names all); do suite_classes $suite; done | tr , '\\n'")
                .output()
                .lines())
        .contains("SmokeE2E")
        .containsExactlyInAnyOrderElementsOf(classes.lines().toList());
  }

  @Test
  void whatIsLeftOutIsNamedAndIsAnErrorInCi() throws Exception {
    String withoutRclone = ". dev/test-tools.sh; LEFT_OUT[rclone]='it is missing'; ";
    assertThat(bash(withoutRclone + "CI= require_everything_in_ci")).isEqualTo(new Result(0, ""));
    Result refused = bash(withoutRclone + "list_left_out; CI=true require_everything_in_ci");
    assertThat(refused.exit()).isOne();
    assertThat(refused.output()).contains("because it is missing", "ReadBackIT UploadScriptIT");
  }

  @Test
  void aReleaseNeedsItsVersionInThePomAndInTheChangelog() throws Exception {
    String notes = "cd \"$1\"; \"$OLDPWD/packaging/release-notes.sh\" ";
    Files.writeString(
        tree.resolve("pom.xml"), "<artifactId>mainstay</artifactId>\n<version>1.2.0</version>\n");
    Files.writeString(tree.resolve("CHANGELOG.md"), "## 1.1.0\nold\n");
    assertThat(bash(notes + "v1.2.0", tree.toString()).exit()).isOne();
    assertThat(bash(notes + "v1.1.0", tree.toString()).exit()).isOne();
    Files.writeString(tree.resolve("CHANGELOG.md"), "## 1.2.0\nnew\n## 1.1.0\nold\n");
    assertThat(bash(notes + "v1.2.0", tree.toString())).isEqualTo(new Result(0, "new\n"));
  }

  @Test
  void everyTestIsInThePackageWhereTheScriptLooksForIt() throws Exception {
    assertThat(
            bash("find {*,features/*}/src/test/java -name '*Test.java' -o -name '*IT.java'")
                .output()
                .lines())
        .isNotEmpty()
        .allMatch(file -> file.matches("([\\w/]+)/src/test/java/dev/mainstay/\\1/.*"));
  }

  @Test
  void everyClassWithALongTestIsListed() throws Exception {
    String tagged =
        bash("grep -rl --include='*E2E.java' '@Tag(\"long\")' {*,features/*}/src/test | sed"
                + " 's|.*/||; s|E2E.java||'")
            .output();

    assertThat(bash("./check --long --list").output().lines().map(line -> line.split(" ", 2)[0]))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(tagged.lines().toList());
  }
}
