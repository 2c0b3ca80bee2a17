package dev.mainstay.cluster.remote;

import dev.mainstay.ssh.Output;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the error code and the message from the output of a failed script.
 *
 * <p>A script reports a code with {@code fail CODE MESSAGE}, which prints a marker line before the
 * message. Text is matched only where no marker is possible: in the output of other programs, and
 * in the messages of {@code prelude-snapshot.sh}. That file is installed on masters as part of the
 * backup script, so changing it would make the next {@code apply} rewrite a file on every master.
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

  /** A message of {@code prelude-snapshot.sh}, and the text that the user sees instead. */
  record Installed(String printed, String shown, ScriptError code) {}

  static final List<Installed> INSTALLED =
      List.of(
          invalid(
              "the snapshot is damaged: it does not have the checksum that etcd gave it",
              "the snapshot is damaged: its content does not match its checksum"),
          invalid(
              "the snapshot is torn: the checksum that etcd puts at its end is missing",
              "the snapshot is truncated: the checksum at its end is missing"),
          invalid(
              "etcd does not serve the restored snapshot",
              "etcd does not start on the restored snapshot"),
          invalid(
              "the restored snapshot cannot be understood",
              "etcd returned an unexpected response for the restored snapshot"),
          invalid(
              "the snapshot is not what the living member holds",
              "the snapshot differs from the data of the running member"),
          invalid(
              "members disagree at revision", "the etcd members have different data at revision"),
          general(
              "the living member cannot be compared",
              "the snapshot cannot be compared with the running member"),
          general(
              "etcd does not run on this host, so that no restored data can be served",
              "etcd must be running on this host to verify a snapshot"),
          general("etcd does not answer on this host", "etcd does not respond on this host"));

  private Diagnosis() {}

  private static Installed invalid(String printed, String shown) {
    return new Installed(printed, shown, ScriptError.SNAPSHOT_VERIFICATION_FAILED);
  }

  private static Installed general(String printed, String shown) {
    return new Installed(printed, shown, ScriptError.SCRIPT_FAILED);
  }

  /** The last {@code lines} lines of the error output, without markers. */
  static String message(Output output, int lines) {
    String message = withoutMarkers(output).tail(lines);
    for (Installed installed : INSTALLED) {
      message = message.replace(installed.printed(), installed.shown());
    }
    return message;
  }

  /** The most specific code, judged by the marker and the last {@code lines} lines. */
  static ScriptError code(Output output, int lines) {
    String text = withoutMarkers(output).tail(lines);
    if (text.contains(NO_SPACE)) {
      return ScriptError.HOST_OUT_OF_SPACE;
    }
    ScriptError code =
        reported(output)
            .or(() ->
                INSTALLED.stream()
                    .filter(one -> text.contains(one.printed()))
                    .map(Installed::code)
                    .findFirst())
            .orElse(ScriptError.SCRIPT_FAILED);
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
