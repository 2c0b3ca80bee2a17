package dev.mainstay.cluster.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Sources;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DiagnosisTest {

  /** A call of {@code fail}, or one of the two ways in which scripts pass a code on to it. */
  private static final Pattern REPORTED =
      Pattern.compile("\\b(?:fail|refuse_upgrade) ([^\\s\"]+) \"|\\bcode=([a-z][a-z-]+)");

  private static Output failed(String stderr) {
    return new Output(1, "", stderr);
  }

  private static ScriptError code(String stderr) {
    return Diagnosis.code(failed(stderr), 12);
  }

  @Test
  void everyCodeThatAScriptReportsIsKnown() throws IOException {
    Set<String> reported = new TreeSet<>();
    for (Path script : Sources.SCRIPTS.values()) {
      REPORTED
          .matcher(Files.readString(script))
          .results()
          .forEach(call -> reported.add(call.group(1) == null ? call.group(2) : call.group(1)));
    }
    assertThat(reported)
        .contains("host-busy", "etcd-version-incompatible", "settings-rollback-unhealthy")
        .isSubsetOf(Stream.of(ScriptError.values()).map(ScriptError::id).toList());
  }

  @Test
  void theMarkerChoosesTheCodeAndIsNotShown() {
    Output output = failed("earlier\nmainstay-error: host-busy\nthe lock is held\n");
    assertThat(Diagnosis.code(output, 12)).isEqualTo(ScriptError.HOST_BUSY);
    assertThat(Diagnosis.message(output, 12)).isEqualTo("earlier\nthe lock is held");
  }

  @Test
  void theMarkerIsFoundBeforeALongMessageAndAfterAnUnfinishedLine() {
    assertThat(code("mainstay-error: upgrade-rolled-back\n" + "line\n".repeat(30)))
        .isEqualTo(ScriptError.UPGRADE_ROLLED_BACK);
    assertThat(code("no line breakmainstay-error: host-busy\nheld\n"))
        .isEqualTo(ScriptError.HOST_BUSY);
  }

  @Test
  void aPlainFailureGetsTheGeneralCode() {
    assertThat(code("the container runtime does not respond\n"))
        .isEqualTo(ScriptError.SCRIPT_FAILED);
    assertThat(code("mainstay-error: no-such-code\nx\n")).isEqualTo(ScriptError.SCRIPT_FAILED);
  }

  @Test
  void errorsOfOtherProgramsRefineOnlyGeneralCodes() {
    String unhealthy = "etcdserver: unhealthy cluster\n";
    assertThat(code("mainstay-error: kubeadm-failed\n" + unhealthy))
        .isEqualTo(ScriptError.ETCD_MEMBER_DISCONNECTED);
    assertThat(code("mainstay-error: component-settings-rejected\n" + unhealthy))
        .isEqualTo(ScriptError.COMPONENT_SETTINGS_REJECTED);
  }

  @Test
  void aFullDiskExplainsAnyFailure() {
    assertThat(code("dd: No space left on device\nmainstay-error: transfer-incomplete\nx\n"))
        .isEqualTo(ScriptError.HOST_OUT_OF_SPACE);
  }

  @Test
  void everyCodeHasAdviceInFullSentences() {
    for (ScriptError code : ScriptError.values()) {
      Message advice = code.advice(new NodeName("m1"));
      assertThat(advice.toString()).as(code.id()).matches("[A-Z].*[.]");
    }
  }
}
