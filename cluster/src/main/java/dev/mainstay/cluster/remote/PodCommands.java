package dev.mainstay.cluster.remote;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Mutable: removes the parts of pod specs that the kubelet and containerd quote in logs and Events:
 * the commands of probes, lifecycle hooks and containers, HTTP headers and variables. A password
 * among the arguments looks like any other word, so all of them are removed.
 *
 * <p>A command can contain any delimiter, and its line may be truncated. A removal therefore
 * reaches to the last end marker in the line, or else to the end of the line.
 */
public final class PodCommands {
  private static final String MASK = "***";

  /** The text between {@code start} and {@code end} is from a pod's spec. */
  private record Quote(Pattern start, Pattern end) {
    static Quote between(String start, String end) {
      return new Quote(Pattern.compile(start), Pattern.compile("(?s)^.*(?=" + end + ")"));
    }
  }

  private static final String EXITED = " exited with -?\\d";
  private static final String START_FAILED = "\\} start failed in pod ";

  private static final List<Quote> QUOTES =
      List.of(
          // The Go syntax of a whole container, or of a part of one.
          Quote.between(
              "&(?:Ephemeral)?Container\\{(?:Name:[\\w-]*+,)?+(?:Image:[^,]*+,)?+(?!\\*{3})",
              START_FAILED),
          Quote.between("&(?:Probe|Lifecycle|ExecAction|HTTPGetAction)\\w*+\\{", START_FAILED),
          // The errors of the CRI client, which also become Events.
          Quote.between("\\bcommand (?=')", EXITED),
          Quote.between("\\bcommand (?=\\\\*+\".*(?: timed out|\\.\\.\\.$))", " timed out"),
          Quote.between("\\bcommand timed out: (?=\\\\*+\")", " timed out"),
          Quote.between("(?<=lifecycle hook \\()(?!\\*{3})", "\\) for Container "),
          // runc, if the whole command line was given as the name of the program.
          Quote.between(
              "\\bexec: (?=\\\\*+\"[^\" ]*+ )", ": (?:executable file not found|no such file)"),
          // The fields of structured logs, in text and in JSON, and containerd's debug log.
          Quote.between(
              "(?:\\b(?:cmd|command|execCommand|headers|httpHeaders)(?:\\\\*+\")?+[=:]|\\bwith"
                  + " command )(?=\\[|\\{|map\\[)",
              " containerName=\"|,\"containerName\":"));

  /**
   * klog indents the lines of a value that has line breaks. journalctl turns its tab into spaces.
   */
  private static final Pattern CONTINUATION =
      Pattern.compile("(?:\\S+\\[\\d+\\]: )?+(?:\\t| {2})\\s*+");

  private static final Quote REST = Quote.between("^", "'" + EXITED + "|" + START_FAILED);

  /** Whether the previous line ended within a quote. A log can begin within one. */
  private boolean isInQuote = true;

  /** Masks text without regard to the lines around it. */
  public static String mask(String line) {
    String masked = line;
    for (Quote quote : QUOTES) {
      masked = mask(masked, quote);
    }
    return masked;
  }

  private static String mask(String line, Quote quote) {
    Matcher start = quote.start().matcher(line);
    if (!start.find()) {
      return line;
    }
    String rest = line.substring(start.end());
    Matcher end = quote.end().matcher(rest);
    return line.substring(0, start.end()) + MASK + (end.find() ? rest.substring(end.end()) : "");
  }

  /** Masks the next line of a kubelet's log, in which a quote can span several lines. */
  public String maskNext(String line) {
    Matcher indent = CONTINUATION.matcher(line);
    boolean isContinued = indent.lookingAt();
    if (!isContinued && line.stripTrailing().matches("(?:\\S+\\[\\d+\\]:)?")) {
      return line; // an empty line of a script
    }
    String masked =
        mask(
            isContinued && isInQuote
                ? indent.group() + mask(line.substring(indent.end()), REST)
                : line);
    isInQuote = isContinued && masked.endsWith(MASK);
    return masked;
  }
}
