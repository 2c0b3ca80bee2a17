package dev.mainstay.cluster.remote;

import dev.mainstay.ssh.Output;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the error code and the message from the output of a failed script.
 *
 * <p>A script reports a code with {@code fail CODE MESSAGE}, which prints a marker line before the
 * message. Text is matched only where no marker is possible: in the output of other programs.
 */
final class Diagnosis {
  private static final Pattern MARKER =
      Pattern.compile("mainstay-error: ([a-z-]+)(?:\n|$)", Pattern.MULTILINE);

  private static final String NO_SPACE = "No space left on device";

  /** Codes that say less than a recognized error of another program does. */
  private static final Set<ScriptError> GENERAL =
      Set.of(
          ScriptError.SCRIPT_FAILED, ScriptError.KUBEADM_FAILED, ScriptError.UPGRADE_ROLLED_BACK);

  private static final List<Map.Entry<String, ScriptError>> OF_OTHER_PROGRAMS =
      List.of(
          Map.entry("unhealthy cluster", ScriptError.ETCD_MEMBER_DISCONNECTED),
          Map.entry("kubelet is not healthy", ScriptError.KUBELET_UNHEALTHY),
          Map.entry(
              "x509: certificate has expired or is not yet valid",
              ScriptError.CERTIFICATE_NOT_VALID));

  private Diagnosis() {}

  /** The last {@code lines} lines of the error output, without markers. */
  static String message(Output output, int lines) {
    // Scripts quote the kubelet's log.
    return withoutMarkers(output)
        .tail(lines)
        .lines()
        .map(PodCommands::mask)
        .collect(Collectors.joining("\n"));
  }

  /** The most specific code, judged by the marker and the last {@code lines} lines. */
  static ScriptError code(Output output, int lines) {
    String text = withoutMarkers(output).tail(lines);
    if (text.contains(NO_SPACE)) {
      return ScriptError.HOST_OUT_OF_SPACE;
    }
    ScriptError code = reported(output).orElse(ScriptError.SCRIPT_FAILED);
    if (!GENERAL.contains(code)) {
      return code;
    }
    return OF_OTHER_PROGRAMS.stream()
        .filter(symptom -> text.contains(symptom.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(code);
  }

  /** The code in the last marker; empty if the script printed none. */
  static Optional<ScriptError> reported(Output output) {
    return MARKER
        .matcher(output.stderr())
        .results()
        .reduce((_, later) -> later)
        .flatMap(marker ->
            Arrays.stream(ScriptError.values())
                .filter(code -> code.id().equals(marker.group(1)))
                .findFirst());
  }

  private static Output withoutMarkers(Output output) {
    return new Output(
        output.exit(), output.stdout(), MARKER.matcher(output.stderr()).replaceAll(""));
  }
}
